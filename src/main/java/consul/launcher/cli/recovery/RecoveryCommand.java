package consul.launcher.cli.recovery;

import consul.launcher.cli.terminal.Confirmation;
import consul.launcher.common.settings.RecoverySettings;
import consul.launcher.operator.recovery.ApplyOrder;
import consul.launcher.start.context.LauncherContext;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.TypeConversionException;

/// The options and help of `recovery`. [RecoveryConsole] does the work.
@Command(
        name = "recovery",
        customSynopsis = "consul-launcher recovery status, plan, or apply [--yes] [--accept-loss TIME] [HASH]",
        description = "Examine a lost quorum, and recover from it.")
public record RecoveryCommand(LauncherContext context) {

    @Command(
            name = "status",
            customSynopsis = "consul-launcher recovery status",
            description = "Print the state of recovery and snapshots on this server.")
    int status() {
        return new RecoveryConsole(context).status();
    }

    @Command(
            name = "plan",
            customSynopsis = "consul-launcher recovery plan",
            description = "Print the recovery plan and its hash. Exits with 1 if there is none.")
    int plan() {
        return new RecoveryConsole(context).plan();
    }

    @Command(
            name = "apply",
            customSynopsis = "consul-launcher recovery apply [--yes] [--accept-loss TIME] [HASH]",
            description = "Apply the plan on this server. Writes that only the lost servers had are lost.")
    int apply(
            @Option(
                            names = {"--yes", "-yes"},
                            description = "Don't ask for confirmation.")
                    boolean yes,
            @Option(
                            names = {"--accept-loss", "-accept-loss"},
                            paramLabel = "TIME",
                            defaultValue = "0s",
                            converter = LossConverter.class,
                            description = "Accept the loss of this time of writes, such as 150s, or any, although it"
                                    + " is above CONSUL_QUORUM_RECOVERY_MAX_LOSS.")
                    Duration acceptedLoss,
            @Parameters(
                            arity = "0..1",
                            paramLabel = "HASH",
                            defaultValue = "",
                            description = "Apply the plan only if it still has this hash.")
                    String hash) {
        return new RecoveryConsole(context)
                .apply(new ApplyOrder(hash, acceptedLoss), yes ? Confirmation.GIVEN : Confirmation.ASK);
    }

    static final class LossConverter implements ITypeConverter<Duration> {

        @Override
        public Duration convert(String text) {
            return RecoverySettings.parseLoss(text)
                    .orElseThrow(() -> new TypeConversionException("'" + text + "': give a time such as 150s, or any"));
        }
    }
}

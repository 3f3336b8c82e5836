package consul.launcher.cli;

import consul.launcher.cli.RecoveryConsole.Confirmation;
import consul.launcher.launch.LauncherContext;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The options and help of `recovery`. [RecoveryConsole] does the work.
@Command(
        name = "recovery",
        customSynopsis = "consul-launcher recovery status, plan, or apply [--yes] [HASH]",
        description = "Show what this server knows about a lost quorum, and recover from it.")
final class RecoveryCommand {

    private final LauncherContext context;

    RecoveryCommand(LauncherContext context) {
        this.context = context;
    }

    int run(List<String> words) {
        return CommandParser.run(context, this, words);
    }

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
            customSynopsis = "consul-launcher recovery apply [--yes] [HASH]",
            description = "Apply the plan on this server. Writes that only the lost servers had are lost.")
    int apply(
            @Option(
                            names = {"--yes", "-yes"},
                            description = "Don't ask for confirmation.")
                    boolean yes,
            @Parameters(
                            arity = "0..1",
                            paramLabel = "HASH",
                            defaultValue = "",
                            description = "Apply the plan only if it still has this hash.")
                    String hash) {
        return new RecoveryConsole(context).apply(hash, yes ? Confirmation.GIVEN : Confirmation.ASK);
    }
}

package consul.launcher.cli.status;

import consul.launcher.cli.health.WaitCommand;
import consul.launcher.cli.terminal.Terminal;
import consul.launcher.common.tls.TlsException;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.watch.status.ClusterStatus;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `status`: the whole cluster on one screen.
@Command(
        name = "status",
        customSynopsis = "consul-launcher status [--json] [--timeout TIME]",
        description = {
            "Show the cluster from this server, and what to do.",
            "Exits with 0 if all is well, 1 for a warning, 2 if critical."
        })
public final class StatusCommand implements Callable<Integer> {

    private final LauncherContext context;

    @Option(
            names = {"--json", "-json"},
            description = "Print JSON.")
    boolean json;

    @Option(
            names = {"--timeout", "-timeout"},
            paramLabel = "TIME",
            defaultValue = "30s",
            converter = WaitCommand.TimeoutConverter.class,
            description = "Show as unknown what hasn't answered after this time. Default: ${DEFAULT-VALUE}.")
    Duration timeout = Duration.ZERO;

    public StatusCommand(LauncherContext context) {
        this.context = context;
    }

    @Override
    public Integer call() throws TlsException {
        var survey = new StatusSurvey(context, timeout);
        ClusterStatus status = survey.take();
        if (json) {
            context.printLaidOut(StatusJson.of(status));
        } else {
            context.printLaidOut(new StatusText(status, survey.certificateFaults(), Terminal.of(context)).text());
        }
        return switch (status.level()) {
            case OK -> 0;
            case WARNING -> 1;
            case CRITICAL -> 2;
        };
    }
}

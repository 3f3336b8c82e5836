package consul.launcher.cli;

import consul.launcher.context.LauncherContext;
import consul.launcher.status.ClusterStatus;
import consul.launcher.tls.TlsException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// `status`: the whole cluster on one screen.
@Command(
        name = "status",
        customSynopsis = "consul-launcher status [--json]",
        description =
                "Show the cluster from this server, and what to do. Exits with 0, 1 for a warning, 2 if critical.")
final class StatusCommand implements Callable<Integer> {

    private final LauncherContext context;

    @Option(
            names = {"--json", "-json"},
            description = "Print JSON.")
    boolean json;

    StatusCommand(LauncherContext context) {
        this.context = context;
    }

    int run(List<String> words) {
        return CommandParser.run(context, this, words);
    }

    @Override
    public Integer call() throws TlsException {
        ClusterStatus status = new StatusSurvey(context).take();
        context.print(json ? StatusText.json(status) : StatusText.text(status));
        return switch (status.level()) {
            case OK -> 0;
            case WARNING -> 1;
            case CRITICAL -> 2;
        };
    }
}

package consul.launcher.cli;

import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.context.Product;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

/// `version`. Further words are ignored.
@Command(
        name = "version",
        customSynopsis = "consul-launcher version",
        description = "Print the launcher's version and Consul's.")
final class VersionCommand implements Callable<Integer> {

    private final LauncherContext context;

    @Unmatched
    List<String> ignored = new ArrayList<>();

    VersionCommand(LauncherContext context) {
        this.context = context;
    }

    @Override
    public Integer call() {
        return context.print("consul-launcher " + Product.version(), consulVersion());
    }

    private String consulVersion() {
        try {
            String output = context.runner().run(List.of("consul", "version")).output();
            return output.lines().findFirst().orElse("");
        } catch (IOException e) {
            return "Consul: can't be run (" + e.getMessage() + ")";
        }
    }
}

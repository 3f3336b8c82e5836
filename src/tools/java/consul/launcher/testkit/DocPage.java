package consul.launcher.testkit;

import java.nio.file.Path;

/// A page of the docs whose commands are run as they are written.
public record DocPage(Path file) {

    /// The first block of code below a heading, as a command that ends at its first failure.
    public Command commands(String heading) {
        String page = Unchecked.read(file);
        int start = page.indexOf("# " + heading + "\n");
        if (start < 0) {
            throw new AssertionError(file + " has no heading '" + heading + "'");
        }
        String block = page.substring(start).split("```(sh)?\n", 3)[1];
        return Command.of("bash", "-euo", "pipefail", "-c", block).without("CONSUL_");
    }
}

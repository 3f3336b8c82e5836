package consul.launcher.testkit;

import java.nio.file.Path;

/// A page of the docs whose commands are run as they are written.
public record DocPage(Path file) {

    /// The [#block] as a command that ends at its first failure.
    public Command commands(String heading) {
        return Command.of("bash", "-euo", "pipefail", "-c", block(heading)).without("CONSUL_");
    }

    /// The first block of code below a heading.
    public String block(String heading) {
        String page = Unchecked.read(file);
        int start = page.indexOf("# " + heading + "\n");
        if (start < 0) {
            throw new AssertionError(file + " has no heading '" + heading + "'");
        }
        return page.substring(start).split("```\\w*\n", 3)[1];
    }
}

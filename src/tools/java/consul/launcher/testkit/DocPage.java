package consul.launcher.testkit;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// A page of the docs whose commands are run as they are written.
public record DocPage(Path file) {

    private static final Pattern BLOCK = Pattern.compile("```\\w*\n(.*?)```", Pattern.DOTALL);

    /// The [#block] as a command that ends at its first failure.
    public Command commands(String heading) {
        return Command.of("bash", "-euo", "pipefail", "-c", block(heading)).without("CONSUL_");
    }

    /// The first block of code below a heading.
    public String block(String heading) {
        return from(heading).split("```\\w*\n", 3)[1];
    }

    /// The blocks of code from a heading to the next one of any level, without the indentation of a list.
    public List<String> blocks(String heading) {
        String section = from(heading).split("\n#+ ", 2)[0];
        return BLOCK.matcher(section)
                .results()
                .map(block -> block.group(1).stripTrailing().stripIndent())
                .toList();
    }

    private String from(String heading) {
        String page = Unchecked.read(file);
        int start = page.indexOf("# " + heading + "\n");
        if (start < 0) {
            throw new AssertionError(file + " has no heading '" + heading + "'");
        }
        return page.substring(start);
    }
}

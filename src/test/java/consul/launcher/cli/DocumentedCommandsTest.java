package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.Unchecked;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Each `consul-launcher` command in the docs is one that the launcher's help has, with its options.
final class DocumentedCommandsTest {

    /// In a code span, at the start of a line of code, or behind the name of a container or an image.
    private static final Pattern COMMAND =
            Pattern.compile("(?m)(?:`|^|\\$ |CONTAINER |IMAGE |client )consul-launcher ([a-z]+[^`#|\n]*)");

    @TempDir
    Path home;

    static Stream<String> commands() {
        return Stream.concat(Stream.of(Path.of("README.md")), Unchecked.tree(Path.of("docs")).stream())
                .filter(page -> page.toString().endsWith(".md"))
                .flatMap(page -> COMMAND.matcher(Unchecked.read(page)).results())
                .map(found -> found.group(1).strip())
                .map(command -> command.replaceFirst("^help ", ""))
                // The launcher starts that one itself, and the help leaves it out.
                .filter(command -> !command.equals("operate"))
                .distinct();
    }

    @ParameterizedTest
    @MethodSource("commands")
    void isExplainedByTheHelp(String command) {
        // What follows `agent` is Consul's, and what follows `--` another program's.
        List<String> words = Stream.of(command.split(" +"))
                .takeWhile(word -> !word.equals("agent") && !word.equals("--"))
                .filter(word -> word.matches("-*[a-z]+"))
                .toList();
        CommandLine launcher = new CommandLine();
        assertEquals(0, launcher.run(home, "", "help", words.getFirst()), launcher.err::toString);
        for (String word : words) {
            assertTrue(launcher.out.toString().contains(word), () -> word + " is not in\n" + launcher.out);
        }
    }
}

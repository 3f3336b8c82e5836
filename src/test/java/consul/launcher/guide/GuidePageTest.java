package consul.launcher.guide;

import static consul.launcher.testkit.Unchecked.list;
import static consul.launcher.testkit.Unchecked.tree;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.bench.ReadmeFigures;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The links, commands and figures on the pages of the documentation.
final class GuidePageTest {

    /// Up to the end of the code, a comment or another command.
    private static final Pattern SCRIPT = Pattern.compile("(?<![\\w/.])(bin/[\\w/-]+(?:\\.py)?)([^`#|;\n]*)");

    private static final Pattern IMAGE_TAG = Pattern.compile("(?:hashicorp/consul|/consul-\\w+):(\\d[\\d.]*)");

    private static final Pattern OPTION = Pattern.compile("--[a-z][a-z-]+");

    @Test
    void linksToPagesAndHeadingsThatExist() {
        assertEquals(List.of(), Links.dead(pages()));
    }

    @Test
    void listsEachPageInTheIndex() {
        Path index = Path.of("docs/README.md");
        List<Path> unlisted = new ArrayList<>(pages());
        unlisted.removeIf(page -> !page.startsWith("docs"));
        Links.of(index).map(index::resolveSibling).forEach(unlisted::remove);

        assertEquals(List.of(index), unlisted);
    }

    @Test
    void usesOneVersionOfConsulInTheBaseImageAndAllExamples() {
        Set<String> versions = Stream.of(List.of(Path.of("Dockerfile.base")), pages(), list(Path.of("docs/examples")))
                .flatMap(List::stream)
                .flatMap(file -> IMAGE_TAG.matcher(Unchecked.read(file)).results())
                .map(tag -> tag.group(1))
                .collect(Collectors.toSet());

        assertEquals(1, versions.size(), versions::toString);
    }

    private static List<Path> pages() {
        return Stream.of(list(Path.of(".")), list(Path.of("terraform")), tree(Path.of("docs")))
                .flatMap(List::stream)
                .filter(file -> file.toString().endsWith(".md"))
                .toList();
    }

    /// The scripts of this repository, and their long options.
    @Test
    void namesCommandsThatExist() throws IOException {
        List<String> missing = new ArrayList<>();
        int options = 0;
        for (Path page : pages()) {
            Matcher command = SCRIPT.matcher(Files.readString(page));
            while (command.find()) {
                Path script = Path.of(command.group(1));
                if (!Files.exists(script)) {
                    missing.add(page + " " + command.group());
                    continue;
                }
                Path program = Path.of(
                        "src/tools/java/consul/launcher", script.getFileName().toString(), "Main.java");
                String source = Files.readString(script) + (Files.exists(program) ? Files.readString(program) : "");
                for (MatchResult option :
                        OPTION.matcher(command.group(2)).results().toList()) {
                    options++;
                    if (!source.contains(option.group())) {
                        missing.add(page + " " + command.group());
                    }
                }
            }
        }
        assertEquals(List.of(), missing);
        assertTrue(options > 10, "options named: " + options);
    }

    /// `bin/bench` writes them.
    @Test
    void hasTheFiguresOfTheDrillsInTheReadme() throws IOException {
        String readme = Files.readString(Path.of("README.md"));
        assertTrue(readme.contains("<!-- figures -->"), readme);
        assertEquals(ReadmeFigures.update(readme, Files.readString(Path.of("docs/internals/figures.md"))), readme);
    }
}

package consul.launcher.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.guide.Links;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Messages point only to pages that are installed with the launcher.
final class ShippedDocsProcessIT {

    private static final Pattern PAGE = Pattern.compile("Docs\\.page\\(\"([^\"]+)\"\\)");
    private static final Pattern PATH_IN_CHECKOUT = Pattern.compile("\".*\\bdocs/\\w+\\.md.*\"");

    @Test
    void noMessageNamesAPageOfTheCheckout() {
        assertEquals(
                List.of(),
                inSources(PATH_IN_CHECKOUT).stream().map(MatchResult::group).toList());
    }

    @Test
    void everyNamedPageIsInstalled() {
        List<MatchResult> pages = inSources(PAGE);

        assertFalse(pages.isEmpty());
        for (MatchResult page : pages) {
            assertTrue(Files.isRegularFile(Command.LAUNCHER.resolve("docs/" + page.group(1))), page.group());
        }
    }

    @Test
    void installedPagesHaveNoDeadLink() {
        assertEquals(List.of(), Links.dead(Unchecked.tree(Command.LAUNCHER.resolve("docs"))));
    }

    private static List<MatchResult> inSources(Pattern pattern) {
        return Unchecked.tree(Path.of("src/main/java")).stream()
                .filter(Files::isRegularFile)
                .flatMap(source -> pattern.matcher(Unchecked.read(source)).results())
                .toList();
    }
}

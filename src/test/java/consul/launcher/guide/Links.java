package consul.launcher.guide;

import consul.launcher.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The relative links of Markdown pages.
public final class Links {

    private static final Pattern RELATIVE_LINK = Pattern.compile("]\\(([^):]*)\\)");

    private Links() {}

    /// The links to a missing file or heading, each behind its page. Files that aren't Markdown are ignored.
    public static List<String> dead(List<Path> files) {
        return files.stream()
                .filter(file -> file.toString().endsWith(".md"))
                .flatMap(page -> of(page).filter(link -> !holds(page, link)).map(link -> page + " " + link))
                .toList();
    }

    static Stream<String> of(Path page) {
        return RELATIVE_LINK.matcher(Unchecked.read(page)).results().map(link -> link.group(1));
    }

    /// @param link such as `runbook.md#disk`, as it would stand on that page
    static boolean holds(Path page, String link) {
        String[] parts = link.split("#", 2);
        Path target = parts[0].isEmpty() ? page : page.resolveSibling(parts[0]);
        return Files.exists(target) && (parts.length == 1 || anchors(target).contains(parts[1]));
    }

    /// As GitHub makes them.
    private static List<String> anchors(Path page) {
        return Unchecked.read(page)
                .lines()
                .filter(line -> line.startsWith("#"))
                .map(line -> line.replaceFirst("#+ ", "")
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\w\\- ]", "")
                        .replace(' ', '-'))
                .toList();
    }
}

package consul.launcher.bench;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The figures in README.md, which are medians of docs/internals/figures.md. Of the script's three settings, each
/// figure shows the best.
public final class ReadmeFigures {

    private static final Pattern PLACE =
            Pattern.compile("(?<=<!-- figures -->).*?(?=<!-- end of figures -->)", Pattern.DOTALL);

    private static final String PAUSE = "seconds without a write";
    private static final String LOCKS = "locks lost, of 8";

    private ReadmeFigures() {}

    /// The README with the figures of that page.
    public static String update(String readme, String page) {
        String servers = behind(page, "the servers are deployed");
        String stall = behind(page, "the leader's disk stalls for a minute");
        String table = """


                | event | the script at its best | the launcher |
                |---|---|---|
                | the servers are deployed | %s |
                | the clients are deployed | %s |
                | the leader freezes | %s |
                | the leader's network vanishes | %s |
                | the leader's disk stalls for a minute | %s |
                | two of three servers are lost | no leader until you act | a leader after %s s |
                | all servers are lost | an empty cluster until you act | the data after %s s |

                """.formatted(
                compared(servers, "%s s without writes; failed writes: %s", PAUSE, "failed writes"),
                compared(page, "%s s without the local API", "seconds without the local API"),
                compared(behind(page, "the leader freezes"), "%s s without writes", PAUSE),
                compared(behind(page, "the leader's network vanishes"), "locks lost: %s of 8", LOCKS),
                compared(stall, "%s s without writes; locks lost: %s of 8", PAUSE, LOCKS),
                row(page, "seconds from the loss to a leader").getFirst(),
                row(page, "seconds from the new servers' start to the data").getFirst());
        return PLACE.matcher(readme).replaceFirst(Matcher.quoteReplacement(table));
    }

    /// The cells of the script and of the launcher, whose column is the page's last. Less is better in every row.
    private static String compared(String event, String format, String... figures) {
        List<List<String>> rows =
                Stream.of(figures).map(figure -> row(event, figure)).toList();
        Object[] script = rows.stream().map(ReadmeFigures::bestOfScript).toArray();
        Object[] launcher = rows.stream().map(List::getLast).toArray();
        return format.formatted(script) + " | " + format.formatted(launcher);
    }

    private static String bestOfScript(List<String> row) {
        return Collections.min(row.subList(0, row.size() - 1), Comparator.comparing(Double::valueOf));
    }

    /// The page from the end of the first cell with this text.
    private static String behind(String page, String cell) {
        int start = page.indexOf("| " + cell + " |");
        if (start < 0) {
            throw new IllegalStateException("the page with the figures has no cell '" + cell + "'");
        }
        return page.substring(page.indexOf('|', start + 1));
    }

    /// The cells behind the first one with this text, without their ranges.
    private static List<String> row(String page, String cell) {
        String rest = behind(page, cell).lines().findFirst().orElseThrow();
        return Stream.of(rest.split("\\|"))
                .skip(1)
                .map(text -> text.replaceFirst("\\(.*\\)", "").strip())
                .toList();
    }
}

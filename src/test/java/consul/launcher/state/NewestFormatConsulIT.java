package consul.launcher.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.contract.Needs;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.RecordedFormat;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Today's code writes no kind of file, line or JSON key that the newest recorded format lacks. It may write fewer.
///
/// A kind is a file's name and a line of it, without their values: `launcher/ledger: name #`.
@Needs(Needs.NAMESPACES)
final class NewestFormatConsulIT {

    /// These aren't new, but [ClusterLife] leaves them only by chance, or never.
    private static final Pattern UNRECORDED = Pattern.compile("""
            launcher/(complete|cut-off|diverged|fatal-.?|faults|order|other-cluster|unasked-cluster)(:.*)?
            | launcher/restore-(incident|order|trial)
            | launcher/report:.(decidesAt|excessLoss)
            | store/replaced-.*
            """, Pattern.COMMENTS);

    /// Their lines are sentences for people, or compressed.
    private static final Pattern WITHOUT_LINES = Pattern.compile(".*/(audit\\.log|bootstrap|snapshots|.*\\.snap)");

    /// An id, a hash, or a word that begins with a digit, such as a time or a snapshot's name without `.snap`.
    private static final Pattern VALUE = Pattern.compile("\\b(i-)?(\\d|[0-9a-f]{8})\\S*?(?=\\.[a-z]+$| |$)");

    /// Not a key within a string, whose quotes are escaped.
    private static final Pattern JSON_KEY = Pattern.compile("\"(\\w+)\":");

    private static final Pattern FILE_IN_SOURCE = Pattern.compile("\"(launcher/[^\"]+)\"");

    @Test
    @Tag("slow")
    void hasAllThatAClusterWrites(@TempDir Path work) {
        Path launcher = Command.LAUNCHER.resolve("consul-launcher");
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        List<String> program = List.of("-cp", System.getProperty("java.class.path"), Main.class.getName());

        Command.of("bin/lib/apart", java, program, launcher, RealConsul.find().binary(), work)
                .run(Duration.ofMinutes(15))
                .exits(0);

        assertRecorded(kindsIn(work.resolve("state")).stream());
    }

    /// This finds the files of events that the cluster above doesn't have.
    @Test
    void hasEachFileThatTheSourcesName() {
        assertRecorded(Unchecked.tree(Path.of("src/main/java")).stream()
                .filter(Files::isRegularFile)
                .flatMap(
                        source -> FILE_IN_SOURCE.matcher(Unchecked.read(source)).results())
                .map(found -> found.group(1)));
    }

    private static void assertRecorded(Stream<String> written) {
        Set<String> recorded =
                kindsIn(RecordedFormat.path(RecordedFormat.since4().getLast()));

        List<String> added = written.filter(kind -> !recorded.contains(kind))
                .filter(UNRECORDED.asMatchPredicate().negate())
                .toList();

        assertEquals(List.of(), added, "this is a new format: see \"How to add\" in CONTRIBUTING.md");
    }

    private static Set<String> kindsIn(Path state) {
        Set<String> kinds = new TreeSet<>();
        for (Path file : Unchecked.tree(state)) {
            if (Files.isRegularFile(file)) {
                // The moment at which a data directory was copied doesn't count.
                String name = state.relativize(file).toString().replaceFirst("^(?!store/)[^/]+/", "");
                String kind = withoutValues(name);
                kinds.add(kind);
                linesOf(file).forEach(line -> kinds.add(kind + ": " + line));
            }
        }
        return kinds;
    }

    private static Stream<String> linesOf(Path file) {
        if (WITHOUT_LINES.matcher(file.toString()).matches()) {
            return Stream.empty();
        }
        String text = Unchecked.read(file);
        return isJson(text) ? keysOf(text) : text.lines().flatMap(NewestFormatConsulIT::kindsOf);
    }

    private static Stream<String> kindsOf(String line) {
        return isJson(line) ? keysOf(line) : Stream.of(withoutValues(line.replaceFirst("=.*", "=")));
    }

    private static boolean isJson(String text) {
        return text.startsWith("{") || text.startsWith("[");
    }

    private static Stream<String> keysOf(String json) {
        return JSON_KEY.matcher(json).results().map(key -> key.group(1));
    }

    /// Several values in a row count as one, since a list of servers can have any length.
    private static String withoutValues(String text) {
        return VALUE.matcher(text).replaceAll("#").replaceAll("#( #)+", "#");
    }
}

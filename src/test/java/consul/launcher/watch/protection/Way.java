package consul.launcher.watch.protection;

import consul.launcher.testkit.LocalCluster.Entrypoint;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// A way to start a server: a column of the reference's table of protections.
enum Way {
    AGENT("`agent`", Entrypoint.LAUNCHER),
    CONSUL_AGENT("`consul agent`", Entrypoint.CONSUL_AGENT),
    EXEC("exec mode", Entrypoint.LAUNCHER),
    FOREIGN("another entry point", Entrypoint.SHELL),
    FARGATE("Fargate", Entrypoint.LAUNCHER),
    NO_TAG("no tag", Entrypoint.LAUNCHER),
    SECONDARY("a secondary", Entrypoint.LAUNCHER);

    private final String heading;
    final Entrypoint entrypoint;

    Way(String heading, Entrypoint entrypoint) {
        this.heading = heading;
        this.entrypoint = entrypoint;
    }

    /// Its cells: `on`, `off` or `not working`.
    Map<Protection, String> column() {
        List<List<String>> rows = Unchecked.read(Path.of("docs/reference.md"))
                .lines()
                .dropWhile(line -> !line.startsWith("| protection | `agent` |"))
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> Stream.of(line.split("\\|")).map(String::strip).toList())
                .toList();
        int column = rows.getFirst().indexOf(heading);
        Map<Protection, String> cells = new EnumMap<>(Protection.class);
        for (Protection protection : Protection.values()) {
            List<String> row = rows.stream()
                    .filter(each -> each.get(1).equals(protection.label()))
                    .findFirst()
                    .orElseThrow();
            cells.put(protection, row.get(column).replace("*", ""));
        }
        return cells;
    }
}

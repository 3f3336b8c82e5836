package consul.launcher.cli.snapshot;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import consul.launcher.cli.terminal.JsonText;
import consul.launcher.operator.archive.SnapshotArchive;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.StoredSnapshot;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;

/// The output of `snapshot list --json` and `snapshot inspect --json`. Scripts rely on the records' component names.
final class SnapshotJson {

    record Summary(String name, String time, String datacenter, String consulVersion, long index, long archiveSize) {}

    record Details(
            @JsonUnwrapped Summary summary,
            String sha256,
            String id,
            long term,
            long version,
            long size,
            Map<String, Long> entries) {}

    private SnapshotJson() {}

    static void printList(List<StoredSnapshot> snapshots, PrintStream out) throws IOException {
        JsonText.print(snapshots.stream().map(SnapshotJson::summary).toList(), out);
    }

    static String details(StoredSnapshot snapshot, SnapshotArchive archive) {
        return JsonText.of(new Details(
                summary(snapshot),
                archive.sha256(),
                archive.id(),
                archive.term(),
                archive.version(),
                archive.size(),
                archive.entries()));
    }

    private static Summary summary(StoredSnapshot snapshot) {
        SnapshotName name = snapshot.name();
        return new Summary(
                name.toString(),
                name.time().toString(),
                name.datacenter(),
                name.version(),
                name.index(),
                snapshot.size());
    }
}

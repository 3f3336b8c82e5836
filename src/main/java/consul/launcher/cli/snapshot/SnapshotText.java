package consul.launcher.cli.snapshot;

import consul.launcher.common.log.ScreenText;
import consul.launcher.operator.archive.SnapshotArchive;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.StoredSnapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Describes snapshots in human-readable text.
final class SnapshotText {

    private SnapshotText() {}

    static String list(List<StoredSnapshot> snapshots, Instant now) {
        StringBuilder text = new StringBuilder();
        for (StoredSnapshot each : snapshots) {
            String age = age(Duration.between(each.name().time(), now));
            text.append("%s  %9s  %s ago\n".formatted(each.name(), bytes(each.size()), age));
        }
        return text.toString();
    }

    static String details(StoredSnapshot snapshot, SnapshotArchive archive, Instant now) {
        SnapshotName name = snapshot.name();
        List<String> lines = new ArrayList<>();
        lines.add("snapshot    " + name);
        lines.add("taken       " + name.time() + ", " + age(Duration.between(name.time(), now)) + " ago");
        lines.add("datacenter  " + name.datacenter() + ", Consul " + name.version());
        lines.add("archive     " + bytes(snapshot.size()) + ", its checksums are correct");
        lines.add("state       %s, index %d, term %d, version %d, id %s"
                .formatted(bytes(archive.size()), archive.index(), archive.term(), archive.version(), archive.id()));
        lines.add("");
        lines.add("entries");
        archive.entries().forEach((kind, count) -> lines.add("%9d  %s".formatted(count, kind)));
        return ScreenText.lines(lines);
    }

    /// An age in the largest unit of which it has at least two.
    static String age(Duration age) {
        if (age.toDays() > 1) {
            return age.toDays() + " days";
        }
        if (age.toHours() > 1) {
            return age.toHours() + " h";
        }
        if (age.toMinutes() > 1) {
            return age.toMinutes() + " min";
        }
        return age.toSeconds() + " s";
    }

    static String bytes(long size) {
        if (size < 1_000_000) {
            return String.format(Locale.ROOT, "%.1f kB", size / 1e3);
        }
        return String.format(Locale.ROOT, "%.1f MB", size / 1e6);
    }
}

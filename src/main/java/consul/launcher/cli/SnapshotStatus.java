package consul.launcher.cli;

import consul.launcher.datadir.RecoveryFiles;
import consul.launcher.operator.snapshot.SnapshotException;
import consul.launcher.operator.snapshot.SnapshotReport;
import consul.launcher.operator.snapshot.SnapshotStore;
import consul.launcher.operator.snapshot.StoredSnapshot;
import consul.launcher.settings.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// Whether the newest snapshot is as young as the schedule promises.
///
/// @param text names the newest snapshot, or says what is wrong
/// @param remedy the trouble of this server's last round, or where to look; empty if there is nothing to add
record SnapshotStatus(boolean good, String text, String remedy) {

    /// Asks the store.
    ///
    /// @param data the data directory
    static SnapshotStatus of(Settings settings, Path data, Instant now) {
        List<StoredSnapshot> all;
        try {
            all = SnapshotStore.open(settings).list();
        } catch (SnapshotException e) {
            return new SnapshotStatus(false, String.valueOf(e.getMessage()), "");
        }
        String place = settings.snapshot().location().map(Object::toString).orElse("");
        String trouble = trouble(data);
        String remedy = trouble.isEmpty()
                ? "look at the log of the leader's launcher, which takes them, or try consul-launcher snapshot save"
                : trouble;
        if (all.isEmpty()) {
            return new SnapshotStatus(false, "there is none in " + place, remedy);
        }
        StoredSnapshot newest = all.getFirst();
        Duration age = Duration.between(newest.name().time(), now);
        Duration oldestAllowed = settings.snapshot().interval().multipliedBy(2).plusMinutes(1);
        String text = "the newest is " + SnapshotText.age(age) + " old: " + newest.name() + " in " + place;
        if (age.compareTo(oldestAllowed) > 0) {
            return new SnapshotStatus(false, text, remedy);
        }
        return new SnapshotStatus(true, text, trouble);
    }

    private static String trouble(Path data) {
        try {
            return SnapshotReport.read(new RecoveryFiles(data)).trouble();
        } catch (IOException e) {
            return "the outcome of the last scheduled snapshot can't be read: " + e;
        }
    }
}

package consul.launcher.cli.snapshot;

import static consul.launcher.common.protocol.Prerequisite.SNAPSHOT_ROUND;

import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.common.protocol.Prerequisite.Observation;
import consul.launcher.common.settings.FailSafe;
import consul.launcher.common.settings.Settings;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.schedule.SnapshotReport;
import consul.launcher.operator.snapshot.SnapshotPolicy;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.SnapshotStore;
import consul.launcher.operator.store.StoredSnapshot;
import consul.launcher.watch.protection.ProtectionSetup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/// Checks in the store that the datacenter's newest snapshot is no older than the schedule allows.
///
/// @param data the data directory
public record SnapshotAge(ProtectionSetup agent, Path data, Instant now) {

    /// Empty if no snapshot store is configured, or its settings are invalid.
    public Optional<Observation> observe() {
        return observe(all -> Optional.of(observe(all, agent.settings())));
    }

    /// For a store to which no launcher has written yet. Empty unless it can't be read.
    public Optional<Observation> observeAccess() {
        return observe(_ -> Optional.empty());
    }

    private Optional<Observation> observe(Function<List<StoredSnapshot>, Optional<Observation>> judge) {
        Settings settings = agent.settings();
        if (!new FailSafe(settings).takesSnapshots()) {
            return Optional.empty();
        }
        try {
            return judge.apply(SnapshotStore.openWithTimeLimit(settings).list());
        } catch (SnapshotException e) {
            return Optional.of(SNAPSHOT_ROUND.fails(String.valueOf(e.getMessage())));
        }
    }

    private Observation observe(List<StoredSnapshot> all, Settings settings) {
        String place = settings.snapshot().location().orElseThrow().toString();
        Optional<SnapshotName> newest = SnapshotPolicy.newest(all, this::isOwnDatacenter, now);
        if (newest.isEmpty()) {
            String exception = all.isEmpty() ? "" : ", except from another datacenter or with a future date";
            return SNAPSHOT_ROUND.fails("there is none in " + place + exception + ": " + remedy());
        }
        Duration age = Duration.between(newest.get().time(), now);
        Instant overdue = settings.snapshot().overdueAfter(newest.get().time());
        String text = "the newest is " + SnapshotText.age(age) + " old: " + newest.get() + " in " + place;
        return now.isAfter(overdue.plus(SnapshotPolicy.CLOCK_SKEW))
                ? SNAPSHOT_ROUND.fails(text + ": " + remedy())
                : SNAPSHOT_ROUND.holds(text);
    }

    /// True for any datacenter, unless this is a server whose configuration can be read.
    private boolean isOwnDatacenter(String datacenter) {
        return agent.configuration()
                .filter(configuration -> agent.isServer() && configuration.isComplete())
                .map(ExplicitSettings::datacenter)
                .map(datacenter::equalsIgnoreCase)
                .orElse(true);
    }

    private String remedy() {
        String trouble = trouble();
        return trouble.isEmpty()
                ? "look at the log of the leader's launcher, which takes them, or try 'consul-launcher snapshot save'"
                : trouble;
    }

    /// The problem of this server's last snapshot round; an empty string if there was none.
    public String trouble() {
        try {
            return SnapshotReport.read(new LauncherFiles(data)).trouble();
        } catch (IOException e) {
            return "the outcome of the last scheduled snapshot can't be read: " + e;
        }
    }
}

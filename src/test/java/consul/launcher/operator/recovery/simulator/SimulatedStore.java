package consul.launcher.operator.recovery.simulator;

import consul.launcher.common.json.JsonException;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.restore.RestoreNote;
import consul.launcher.operator.restore.RestorePlan;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.SnapshotStore;
import consul.launcher.operator.store.StoredSnapshot;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The snapshot store, as one server reaches it. It has no conditional writes, and a write that fails may have taken
/// effect.
record SimulatedStore(SimulatedServer server, SimulatedRestore restore) implements SnapshotStore {

    /// The same as the default, without parsing each name at each poll.
    @Override
    public List<StoredSnapshot> list() throws SnapshotException {
        if (restore.weakness == RestoreWeakness.FAILURE_IS_EMPTY && restore.storeFails(server)) {
            return List.of();
        }
        reach();
        return List.copyOf(restore.snapshots);
    }

    @Override
    public void visitFiles(Visitor visitor) throws SnapshotException {
        reach();
        for (Map.Entry<String, String> file : restore.files.entrySet()) {
            if (!visitor.visit(file.getKey(), file.getValue().length())) {
                return;
            }
        }
    }

    @Override
    public StoredSnapshot put(SnapshotName name, Path archive) {
        throw new UnsupportedOperationException("a restore adds no snapshot");
    }

    @Override
    public void copy(String name, Path to) {
        throw new UnsupportedOperationException("the simulated seed reads no archive");
    }

    @Override
    public void delete(String name) throws SnapshotException {
        change(() -> restore.files.remove(name));
    }

    @Override
    public Optional<String> readText(String name) throws SnapshotException {
        reach();
        return Optional.ofNullable(restore.files.get(name)).filter(text -> !isOverlooked(name, text));
    }

    private boolean isOverlooked(String name, String text) {
        if (restore.weakness != RestoreWeakness.OVERLOOKS_DISSENT || !name.startsWith(SimulatedRestore.NOTES)) {
            return false;
        }
        Optional<RestorePlan> own = restore.planOf(server);
        try {
            Optional<RestorePlan> other = RestoreNote.parse(text).plan();
            return own.isPresent() && other.isPresent() && !own.equals(other);
        } catch (JsonException e) {
            throw new AssertionError(name, e);
        }
    }

    @Override
    public void writeText(String name, String text) throws SnapshotException {
        change(() -> restore.files.put(name, text));
        if (name.startsWith(SimulatedRestore.NOTES)) {
            restore.oracle.notesChanged();
        }
    }

    private void change(Runnable change) throws SnapshotException {
        reach();
        change.run();
        // The answer may get lost too.
        reach();
    }

    void reach() throws SnapshotException {
        if (restore.storeFails(server)) {
            throw new SnapshotException("the store doesn't answer");
        }
    }
}

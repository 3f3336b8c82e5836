package consul.launcher.operator.restore;

import consul.launcher.agent.api.StateClient;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.snapshot.ConsulAnswers;
import java.util.Optional;
import java.util.UUID;

/// The cluster's ids in Consul's KV store. If two ids are created at the same time, the first one wins.
public record ClusterIds(StateClient state) {

    public Optional<String> read(String key) throws SnapshotException {
        return ConsulAnswers.value(state.key(key, false), "for the cluster's id");
    }

    /// Returns false if the key exists already.
    boolean create(String key, String id) throws SnapshotException {
        return ConsulAnswers.value(state.create(key, id), "to keep the cluster's id");
    }

    public void write(String key, String id) throws SnapshotException {
        var _ = ConsulAnswers.value(state.write(key, id), "to keep the cluster's id");
    }

    public String readOrCreate(String key) throws SnapshotException {
        Optional<String> known = read(key);
        if (known.isPresent()) {
            return known.get();
        }
        String id = UUID.randomUUID().toString();
        if (create(key, id)) {
            return id;
        }
        return read(key).orElseThrow(() -> new SnapshotException("the key " + key + " was just deleted: try again"));
    }
}

package consul.launcher.operator.snapshot;

import consul.launcher.consul.AclClient;
import consul.launcher.consul.ConsulClient;
import consul.launcher.consul.Member;
import consul.launcher.consul.StateClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Finds the data that somebody has put into a cluster.
record OwnData(ConsulClient agent) {

    /// The kinds of entries in the snapshot of any new cluster. Nodes, keys, tokens and policies are checked singly.
    private static final Set<String> OF_EVERY_CLUSTER = Set.of("""
        Register Session Tombstone CoordinateBatchUpdate Autopilot Index ConnectCA ConnectCAProviderState
        ConnectCAConfig ChunkingState FederationState SystemMetadata ServiceVirtualIP FreeVirtualIP KindServiceName
        ACLBootstrap KVS ACLToken ACLPolicy\
        """.split("\\s+"));

    private static final String LAUNCHER_KEYS = "consul-launcher/";

    /// Describes each find for people.
    List<String> find(ScratchDirectory scratch) throws IOException {
        StateClient state = new StateClient(agent);
        List<String> found = new ArrayList<>();
        for (String key : SnapshotSaver.value(state.keys(), "for its keys")) {
            if (!key.equals(LAUNCHER_KEYS)) {
                found.add("key " + key);
            }
        }
        for (String node : nodesWithoutAgent()) {
            found.add("node " + node);
        }

        Map<String, Long> entries = countEntries(scratch);
        if (entries.isEmpty()) {
            found.add("entries that can't be counted");
        }
        entries.forEach((kind, count) -> {
            if (!OF_EVERY_CLUSTER.contains(kind)) {
                found.add(count + " " + kind);
            }
        });
        if (entries.containsKey("ACLToken")) {
            found.addAll(SnapshotSaver.value(new AclClient(agent).addedByUsers(), "for its tokens"));
        }
        return found;
    }

    /// An agent registers itself and its services again after a restore. The catalog is read before the members, so
    /// that an agent that joins in between isn't taken for a node without one.
    Set<String> nodesWithoutAgent() throws SnapshotException {
        List<String> registered = SnapshotSaver.value(new StateClient(agent).nodes(), "for its nodes");
        List<Member> members = SnapshotSaver.value(agent.members(), "for its members");
        Set<String> nodes = new HashSet<>(registered);
        members.forEach(member -> nodes.remove(member.name()));
        return nodes;
    }

    /// Counts in a snapshot, which also shows the kinds of entries that the launcher doesn't know.
    private Map<String, Long> countEntries(ScratchDirectory scratch) throws IOException {
        Path file = scratch.newFile();
        try {
            var _ = SnapshotSaver.value(agent.saveSnapshot(file, _ -> {}), "for a snapshot");
            return SnapshotArchive.read(file).entries();
        } finally {
            Files.deleteIfExists(file);
        }
    }
}

package consul.launcher.operator.restore;

import consul.launcher.agent.api.AclClient;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.DatacenterClient;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.StateClient;
import consul.launcher.common.log.ScreenText;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.archive.StateReader;
import consul.launcher.operator.snapshot.ConsulAnswers;
import consul.launcher.operator.snapshot.ScratchDirectory;
import consul.launcher.operator.snapshot.SnapshotDownload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Finds the data that somebody has put into a cluster.
public record ExistingData(ConsulClient agent) {

    /// The kinds of entries that Consul writes into a new cluster by itself: `Census` for its usage reports, and
    /// `FeatureGate` since 2.1. Nodes, keys, tokens, policies and config entries are checked one by one.
    private static final Set<String> OF_EVERY_CLUSTER = Set.of("""
        Register Session Tombstone CoordinateBatchUpdate Autopilot Index ConnectCA ConnectCAProviderState
        ConnectCAConfig ChunkingState FederationState SystemMetadata ServiceVirtualIP FreeVirtualIP KindServiceName
        Census FeatureGate ACLBootstrap KVS ACLToken ACLPolicy ConfigEntry\
        """.split("\\s+"));

    /// The kinds of entries that a secondary datacenter only replicates. Consul forwards their writes to the primary.
    private static final Set<String> REPLICATED = Set.of("ACLPolicy", "ACLRole", "ConfigEntry", "Intention");

    /// Returns a description of each piece of data, for messages.
    public List<String> find(ScratchDirectory scratch) throws IOException {
        StateClient state = new StateClient(agent);
        List<String> found = new ArrayList<>();
        for (String key : ConsulAnswers.value(state.keys(), "for its keys")) {
            if (!key.equals(StateClient.KEY_PREFIX)) {
                found.add("key " + ScreenText.beginning(key));
            }
        }
        for (String node : nodesWithoutAgent()) {
            found.add("node " + ScreenText.beginning(node));
        }

        Map<String, Long> entries = countEntries(scratch);
        boolean isSecondary = ConsulAnswers.value(new DatacenterClient(agent).remotePrimary(), "who it is")
                .isPresent();
        found.addAll(isSecondary ? ofSecondary(entries) : ofPrimary(entries));
        return found;
    }

    private List<String> ofPrimary(Map<String, Long> entries) throws SnapshotException {
        List<String> found = new ArrayList<>(ofOtherKinds(entries));
        if (entries.containsKey("ConfigEntry")) {
            int bootstrapped =
                    ConsulAnswers.value(new StateClient(agent).countBootstrappedEntries(), "for its config entries");
            long others = entries.get("ConfigEntry") - bootstrapped;
            if (others > 0) {
                found.add(others + " ConfigEntry");
            }
        }
        if (entries.containsKey("ACLToken")) {
            found.addAll(ConsulAnswers.value(new AclClient(agent).addedByUsers(), "for its tokens"));
        }
        return found;
    }

    private List<String> ofSecondary(Map<String, Long> entries) throws SnapshotException {
        Map<String, Long> unreplicated = new LinkedHashMap<>(entries);
        unreplicated.keySet().removeAll(REPLICATED);
        List<String> found = new ArrayList<>(ofOtherKinds(unreplicated));
        if (entries.containsKey("ACLToken")) {
            found.addAll(ConsulAnswers.value(new AclClient(agent).localTokens(), "for its tokens"));
        }
        return found;
    }

    /// The entries of kinds that no new cluster has. A kind that the launcher doesn't know may be somebody's data.
    static List<String> ofOtherKinds(Map<String, Long> entries) {
        if (entries.isEmpty()) {
            return List.of("entries that can't be counted");
        }
        List<String> found = new ArrayList<>();
        entries.forEach((kind, count) -> {
            if (kind.startsWith(StateReader.UNKNOWN)) {
                found.add(count + " " + kind + " (a kind of entry that this launcher doesn't know, so update it)");
            } else if (!OF_EVERY_CLUSTER.contains(kind)) {
                found.add(count + " " + kind);
            }
        });
        return List.copyOf(found);
    }

    /// An agent registers itself and its services again after a restore. The catalog is read before the members, so
    /// that the node of an agent that joins in between isn't mistaken for a node without an agent.
    Set<String> nodesWithoutAgent() throws SnapshotException {
        List<String> registered = ConsulAnswers.value(new StateClient(agent).nodes(), "for its nodes");
        List<Member> members = ConsulAnswers.value(agent.members(), "for its members");
        Set<String> nodes = new HashSet<>(registered);
        members.forEach(member -> nodes.remove(member.name()));
        return nodes;
    }

    /// Counts in a snapshot, which also shows the kinds of entries that the launcher doesn't know.
    private Map<String, Long> countEntries(ScratchDirectory scratch) throws IOException {
        Path file = scratch.newFile();
        try {
            return new SnapshotDownload(agent).into(file).entries();
        } finally {
            Files.deleteIfExists(file);
        }
    }
}

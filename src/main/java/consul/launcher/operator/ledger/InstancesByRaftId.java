package consul.launcher.operator.ledger;

import consul.launcher.common.text.InstanceId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// For each server's raft id, the EC2 instances that it has run on, as [Whereabouts#entry] texts. Where an instance
/// isn't known, the entry has the server's node name or address instead.
///
/// This is a changeable copy of [RecoveryLedger#names], so that a round of changes copies them only once.
public final class InstancesByRaftId {

    private final Map<String, Set<String>> byRaftId = new HashMap<>();

    public InstancesByRaftId(RecoveryLedger ledger) {
        ledger.names().forEach((raftId, names) -> byRaftId.put(raftId, new HashSet<>(names)));
    }

    /// Whether all entries are instance ids, so that EC2 could prove the server dead.
    static boolean areInstances(Set<String> names) {
        return !names.isEmpty() && names.stream().allMatch(InstanceId::isOne);
    }

    Set<String> of(String raftId) {
        return byRaftId.getOrDefault(raftId, Set.of());
    }

    /// Adds a place, and keeps the server's earlier ones.
    public void add(String raftId, Whereabouts place) {
        if (!raftId.isEmpty() && !place.entry().isEmpty()) {
            byRaftId.computeIfAbsent(raftId, _ -> new HashSet<>()).add(place.entry());
        }
    }

    /// Records the instance that a server runs on now, which replaces any entry for an unknown instance.
    void locate(String raftId, String name) {
        removeIf(raftId, earlier -> !InstanceId.isOne(earlier));
        add(raftId, Whereabouts.of(name));
    }

    void removeIf(String raftId, Predicate<String> condition) {
        Set<String> names = byRaftId.get(raftId);
        if (names != null) {
            names.removeIf(condition);
        }
    }

    public RecoveryLedger putInto(RecoveryLedger ledger) {
        return new RecoveryLedger(ledger.proofs(), ledger.seen(), byRaftId, ledger.listed(), ledger.completeAt());
    }
}

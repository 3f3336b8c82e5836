package consul.launcher.operator.ledger;

import consul.launcher.common.text.InstanceId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// A changeable copy of the ledger's [RecoveryLedger#names], so that a round of changes copies them only once.
public final class InstanceNames {

    private final Map<String, Set<String>> byRaftId = new HashMap<>();

    public InstanceNames(RecoveryLedger ledger) {
        ledger.names().forEach((raftId, names) -> byRaftId.put(raftId, new HashSet<>(names)));
    }

    /// Whether EC2 could prove a server with these names dead.
    static boolean areInstances(Set<String> names) {
        return !names.isEmpty() && names.stream().allMatch(InstanceId::isOne);
    }

    Set<String> of(String raftId) {
        return byRaftId.getOrDefault(raftId, Set.of());
    }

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

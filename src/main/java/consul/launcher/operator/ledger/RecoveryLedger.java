package consul.launcher.operator.ledger;

import consul.launcher.common.text.InstanceId;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.cluster.Ec2Answers;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// What must be remembered to prove a death, since EC2 forgets a terminated instance after about an hour, and
/// gossip a failed member after three days. Immutable. [LedgerFile] keeps it in the data directory.
///
/// @param proofs by instance id
/// @param seen instances that were seen terminated once so far, and when
/// @param names by raft id, every instance that the server was ever seen on: more than one if its disk has moved. An
///     entry that is not an instance id, such as a node name, stands for an unknown instance. Never derived from an
///     address
/// @param listed the latest period in which the tagged instances were listed without a long gap
/// @param completeAt until when this server's log is known to be complete: by [RaftLogCompleteness], or at least until
///     this server's raft id was generated
public record RecoveryLedger(
        Map<String, DeathProof> proofs,
        Map<String, Instant> seen,
        Map<String, Set<String>> names,
        Optional<ObservationSpan> listed,
        Optional<Instant> completeAt) {

    /// A number of terminated instances. Each takes about 90 bytes of the file. The file may have 1 MiB, which is
    /// enough for 5,000 servers and their proofs of death.
    private static final int PRUNED_ABOVE = 1000;

    public RecoveryLedger {
        proofs = Collections.unmodifiableMap(new TreeMap<>(proofs));
        seen = Collections.unmodifiableMap(new TreeMap<>(seen));
        Map<String, Set<String>> sorted = new TreeMap<>(names);
        sorted.replaceAll((_, instances) -> Set.copyOf(instances));
        names = Collections.unmodifiableMap(sorted);
    }

    public static final RecoveryLedger EMPTY =
            new RecoveryLedger(Map.of(), Map.of(), Map.of(), Optional.empty(), Optional.empty());

    /// A period in which the tagged instances were listed so often that no instance can have been launched, terminated
    /// and forgotten by EC2 without being seen.
    public record ObservationSpan(Instant from, Instant to) {

        /// Half of the hour for which EC2 keeps a terminated instance visible.
        static final Duration MAX_GAP = Duration.ofMinutes(30);

        ObservationSpan until(Instant at) {
            return new ObservationSpan(isNear(at) ? from : at, at);
        }

        /// Whether every instance that died between the two times was listed as terminated at least once.
        public boolean covers(Instant since, Instant now) {
            return !from.isAfter(since.plus(MAX_GAP)) && isNear(now);
        }

        private boolean isNear(Instant at) {
            return !at.isAfter(to.plus(MAX_GAP));
        }
    }

    /// Drops the times that lie in the future. They come from a wrong clock, and would make the loss look smaller.
    /// Proofs of death are kept.
    public RecoveryLedger asOf(Instant now) {
        TreeMap<String, Instant> past = new TreeMap<>(seen);
        past.values().removeIf(at -> at.isAfter(now));
        return new RecoveryLedger(
                proofs,
                past,
                names,
                listed.filter(span -> !span.to().isAfter(now)),
                completeAt.filter(at -> !at.isAfter(now)));
    }

    /// Adds EC2's answers of one poll. A second `terminated`, long enough after the first, proves a death. Any other
    /// state cancels the first `terminated`. An instance that isn't listed stays as it is.
    public RecoveryLedger observe(Ec2Answers round, String ownId) {
        RecoveryLedger ledger = this;
        Optional<Instances> found = Ec2Answers.trusted(round.byId(), ownId);
        if (found.isPresent()) {
            ledger = withStates(found.get(), round.at()).pruned(found.get());
        }
        if (Ec2Answers.trusted(round.tagged(), ownId).isPresent()) {
            ledger = ledger.listedAt(round.at());
        }
        return ledger;
    }

    private RecoveryLedger withStates(Instances found, Instant at) {
        Map<String, DeathProof> newProofs = new HashMap<>(proofs);
        Map<String, Instant> newSeen = new HashMap<>(seen);
        for (Ec2Instance instance : found.all()) {
            String id = instance.id();
            if (newProofs.containsKey(id) || !InstanceId.isOne(id)) {
                continue;
            }
            if (instance.state() != State.TERMINATED) {
                newSeen.remove(id);
                continue;
            }
            Instant first = newSeen.computeIfAbsent(id, _ -> at);
            if (!at.isBefore(first.plus(DeathProof.SPACING))) {
                newProofs.put(id, new DeathProof(id, first, at));
                newSeen.remove(id);
            }
        }
        return new RecoveryLedger(newProofs, newSeen, names, listed, completeAt);
    }

    /// Keeps the file small where a whole fleet carries the tag. A large ledger drops the instances that no server
    /// was seen on and that EC2 no longer lists. The last of them to end stays, since it bounds the loss.
    private RecoveryLedger pruned(Instances found) {
        if (proofs.size() + seen.size() <= PRUNED_ABOVE) {
            return this;
        }
        Set<String> needed = new HashSet<>();
        names.values().forEach(needed::addAll);
        found.all().forEach(instance -> needed.add(instance.id()));
        terminations().entrySet().stream()
                .filter(termination -> !needed.contains(termination.getKey()))
                .max(Map.Entry.comparingByValue())
                .ifPresent(latest -> needed.add(latest.getKey()));

        Map<String, DeathProof> keptProofs = new HashMap<>(proofs);
        keptProofs.keySet().retainAll(needed);
        Map<String, Instant> keptSeen = new HashMap<>(seen);
        keptSeen.keySet().retainAll(needed);
        return new RecoveryLedger(keptProofs, keptSeen, names, listed, completeAt);
    }

    private RecoveryLedger listedAt(Instant at) {
        ObservationSpan span = listed.orElse(new ObservationSpan(at, at));
        return new RecoveryLedger(proofs, seen, names, Optional.of(span.until(at)), completeAt);
    }

    /// When each instance was first seen terminated, whether or not its death is proven.
    private Map<String, Instant> terminations() {
        Map<String, Instant> times = new TreeMap<>(seen);
        proofs.forEach((id, proof) -> times.put(id, proof.first()));
        return times;
    }

    public Optional<Instant> latestTermination() {
        return terminations().values().stream().max(Comparator.naturalOrder());
    }

    /// Whether EC2 could prove this server dead.
    public boolean knowsInstance(String raftId) {
        return InstancesByRaftId.areInstances(namesOf(raftId));
    }

    /// Whether EC2 has reported the instance as terminated, once or twice.
    public boolean wasTerminated(String instanceId) {
        return proofs.containsKey(instanceId) || seen.containsKey(instanceId);
    }

    public RecoveryLedger complete(Instant at) {
        if (completeAt.isPresent() && !at.isAfter(completeAt.get())) {
            return this;
        }
        return withCompleteAt(Optional.of(at));
    }

    RecoveryLedger withCompleteAt(Optional<Instant> at) {
        return new RecoveryLedger(proofs, seen, names, listed, at);
    }

    public Set<String> namesOf(String raftId) {
        return names.getOrDefault(raftId, Set.of());
    }

    public Optional<DeathProof> proof(String instanceId) {
        return Optional.ofNullable(proofs.get(instanceId));
    }

    public String text() {
        return LedgerFormat.write(this);
    }
}

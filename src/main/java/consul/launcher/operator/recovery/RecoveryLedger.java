package consul.launcher.operator.recovery;

import consul.launcher.config.InstanceId;
import consul.launcher.datadir.DataFiles.DamagedFileException;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.cluster.Ec2Round;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// What must be remembered to prove a death, since EC2 forgets a terminated instance after about an hour and gossip
/// a failed member after three days. A value: every observation gives a new one. Kept as text in the data
/// directory, with the raft state that it is about.
///
/// @param proofs by instance id, permanent
/// @param seen instances that were seen terminated once so far, and when
/// @param names by raft id, every instance that it was ever seen on: more than one where a disk moved. An entry that is
///     no instance id, such as a node name, stands for an unknown instance. Never learnt from an address
/// @param listed the latest time during which the tag was listed without a long gap
/// @param completeAt until when the own log is known to be complete: by [LogCompleteness], or at least until the own
///     raft id was made up
record RecoveryLedger(
        Map<String, DeathProof> proofs,
        Map<String, Instant> seen,
        Map<String, Set<String>> names,
        Optional<ObservationSpan> listed,
        Optional<Instant> completeAt) {

    private static final String HEAD = "consul-launcher proof ledger 1";

    RecoveryLedger {
        proofs = Collections.unmodifiableMap(new TreeMap<>(proofs));
        seen = Collections.unmodifiableMap(new TreeMap<>(seen));
        TreeMap<String, Set<String>> copy = new TreeMap<>();
        names.forEach((id, its) -> copy.put(id, Collections.unmodifiableSet(new TreeSet<>(its))));
        names = Collections.unmodifiableMap(copy);
    }

    static final RecoveryLedger EMPTY =
            new RecoveryLedger(Map.of(), Map.of(), Map.of(), Optional.empty(), Optional.empty());

    /// A time during which EC2 was listed again and again, so that no instance can have come, died and been
    /// forgotten unseen.
    record ObservationSpan(Instant from, Instant to) {

        /// Half of the hour for which EC2 keeps a terminated instance visible.
        static final Duration MAX_GAP = Duration.ofMinutes(30);

        ObservationSpan until(Instant at) {
            return new ObservationSpan(isNear(at) ? from : at, at);
        }

        /// Whether everything that died between the two was listed as terminated at least once.
        boolean covers(Instant since, Instant now) {
            return !from.isAfter(since.plus(MAX_GAP)) && isNear(now);
        }

        private boolean isNear(Instant at) {
            return !at.isAfter(to.plus(MAX_GAP));
        }
    }

    /// What is still to be believed when it is read again: a time that is yet to come was taken from a clock that
    /// went wrong, and would make the loss look smaller than it is. A death stays a death.
    RecoveryLedger asOf(Instant now) {
        TreeMap<String, Instant> past = new TreeMap<>(seen);
        past.values().removeIf(at -> at.isAfter(now));
        return new RecoveryLedger(
                proofs,
                past,
                names,
                listed.filter(span -> !span.to().isAfter(now)),
                completeAt.filter(at -> !at.isAfter(now)));
    }

    /// Adds what EC2 answered in one poll. Only `terminated`, exactly, counts, and the second time only if it is far
    /// enough from the first. An instance that isn't listed keeps what was seen; one that is listed otherwise
    /// loses it.
    RecoveryLedger observe(Ec2Round round, String ownId) {
        TreeMap<String, DeathProof> newProofs = new TreeMap<>(proofs);
        TreeMap<String, Instant> newSeen = new TreeMap<>(seen);
        Optional<Instances> found = Ec2Round.trusted(round.byId(), ownId);
        for (Ec2Instance instance : found.map(Instances::all).orElse(List.of())) {
            String id = instance.id();
            if (newProofs.containsKey(id) || !InstanceId.isOne(id)) {
                continue;
            }
            if (instance.state() != State.TERMINATED) {
                newSeen.remove(id);
                continue;
            }
            Instant first = newSeen.computeIfAbsent(id, unseen -> round.at());
            if (Duration.between(first, round.at()).compareTo(DeathProof.SPACING) >= 0) {
                newProofs.put(id, new DeathProof(id, first, round.at()));
                newSeen.remove(id);
            }
        }
        Optional<ObservationSpan> newListed =
                Ec2Round.trusted(round.tagged(), ownId).isPresent()
                        ? Optional.of(listed.orElse(new ObservationSpan(round.at(), round.at()))
                                .until(round.at()))
                        : listed;
        return new RecoveryLedger(newProofs, newSeen, names, newListed, completeAt);
    }

    RecoveryLedger learn(String raftId, String name) {
        if (raftId.isEmpty() || name.isEmpty() || namesOf(raftId).contains(name)) {
            return this;
        }
        Map<String, Set<String>> learnt = new TreeMap<>(names);
        Set<String> its = new TreeSet<>(namesOf(raftId));
        its.add(name);
        learnt.put(raftId, its);
        return new RecoveryLedger(proofs, seen, learnt, listed, completeAt);
    }

    /// Adds where a server runs now, in the place of any unknown instance.
    RecoveryLedger locate(String raftId, String name) {
        RecoveryLedger located = learn(raftId, name);
        for (String earlier : namesOf(raftId)) {
            if (!earlier.equals(name) && !InstanceId.isOne(earlier)) {
                located = located.forget(raftId, earlier);
            }
        }
        return located;
    }

    RecoveryLedger forget(String raftId, String name) {
        if (!namesOf(raftId).contains(name)) {
            return this;
        }
        Set<String> its = new TreeSet<>(namesOf(raftId));
        its.remove(name);
        Map<String, Set<String>> left = new TreeMap<>(names);
        left.put(raftId, its);
        return new RecoveryLedger(proofs, seen, left, listed, completeAt);
    }

    /// Whether EC2 could prove this server dead.
    boolean knowsInstance(String raftId) {
        Set<String> its = namesOf(raftId);
        return !its.isEmpty() && its.stream().allMatch(InstanceId::isOne);
    }

    /// Whether EC2 has said so, once or twice.
    boolean wasTerminated(String instanceId) {
        return proofs.containsKey(instanceId) || seen.containsKey(instanceId);
    }

    RecoveryLedger complete(Instant at) {
        return completeAt.filter(known -> !known.isBefore(at)).isPresent()
                ? this
                : new RecoveryLedger(proofs, seen, names, listed, Optional.of(at));
    }

    Set<String> namesOf(String raftId) {
        return names.getOrDefault(raftId, Set.of());
    }

    Optional<DeathProof> proof(String instanceId) {
        return Optional.ofNullable(proofs.get(instanceId));
    }

    /// One fact a line, readable for people, closed by the number of lines.
    String text() {
        List<String> lines = new ArrayList<>(List.of(HEAD));
        proofs.forEach((id, proof) -> lines.add("dead " + id + " " + proof.first() + " " + proof.second()));
        seen.forEach((id, at) -> lines.add("seen " + id + " " + at));
        names.forEach((id, its) -> its.forEach(name -> lines.add("name " + encoded(id) + " " + encoded(name))));
        listed.ifPresent(span -> lines.add("listed " + span.from() + " " + span.to()));
        completeAt.ifPresent(at -> lines.add("complete " + at));
        lines.add("end " + lines.size());
        return String.join("\n", lines) + "\n";
    }

    /// All or nothing: a forgotten name could make an instance look like the only one that a raft id was seen on.
    /// What is lost is proven again while EC2 still knows it.
    ///
    /// @throws DamagedFileException with the line and what is wrong with it
    static RecoveryLedger read(String text) throws DamagedFileException {
        String[] lines = text.split("\n");
        if (lines.length == 0 || !lines[0].equals(HEAD)) {
            throw new DamagedFileException("line 1 is not '" + HEAD + "'");
        }
        if (!text.endsWith("\nend " + (lines.length - 1) + "\n")) {
            throw new DamagedFileException("its end is missing: it was cut off, or lines were added or taken out");
        }
        Map<String, DeathProof> proofs = new TreeMap<>();
        Map<String, Instant> seen = new TreeMap<>();
        Map<String, Set<String>> names = new TreeMap<>();
        Optional<ObservationSpan> listed = Optional.empty();
        Optional<Instant> complete = Optional.empty();
        for (int i = 1; i < lines.length - 1; i++) {
            String[] words = lines[i].split(" ");
            try {
                switch (words[0] + " " + words.length) {
                    case "dead 4" ->
                        proofs.put(
                                words[1], new DeathProof(words[1], Instant.parse(words[2]), Instant.parse(words[3])));
                    case "seen 3" -> seen.put(words[1], Instant.parse(words[2]));
                    case "name 3" ->
                        names.computeIfAbsent(decoded(words[1]), id -> new TreeSet<>())
                                .add(decoded(words[2]));
                    case "listed 3" ->
                        listed = Optional.of(new ObservationSpan(Instant.parse(words[1]), Instant.parse(words[2])));
                    case "complete 2" -> complete = Optional.of(Instant.parse(words[1]));
                    default -> throw new IllegalArgumentException("unknown");
                }
            } catch (DateTimeException | IllegalArgumentException e) {
                throw new DamagedFileException("line " + (i + 1) + " '" + lines[i] + "': " + e.getMessage());
            }
        }
        return new RecoveryLedger(proofs, seen, names, listed, complete);
    }

    /// Gossip lets a node name hold anything.
    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    private static String decoded(String text) {
        return URLDecoder.decode(text, StandardCharsets.UTF_8);
    }
}

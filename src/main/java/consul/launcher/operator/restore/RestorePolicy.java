package consul.launcher.operator.restore;

import consul.launcher.agent.servers.AgentReport;
import consul.launcher.agent.version.ConsulVersion;
import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.common.settings.SnapshotSettings;
import consul.launcher.operator.bootstrap.BootstrapFindings;
import consul.launcher.operator.bootstrap.BootstrapPolicy.Permit;
import consul.launcher.operator.evidence.RecoveryFacts;
import consul.launcher.operator.restore.RaftSeed.Inspection;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.StoreOwner;
import consul.launcher.operator.task.Decision;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/// Decides whether a lost cluster is restored without a person, which happens only if a person would have no reason to
/// refuse. Pure. A bootstrap would be allowed, and the store [is this cluster's to write](StoreContent#checkOwner).
///
/// @param voters the notes of the servers that would restore
record RestorePolicy(
        SnapshotSettings settings,
        String datacenter,
        BootstrapFindings findings,
        StoreContent store,
        List<RestoreNote> voters,
        Instant now) {

    /// The newest snapshot that could be verified.
    ///
    /// @param index the raft index from which the cluster would go on
    record Candidate(SnapshotName name, Inspection content, long index) {}

    /// @param found empty if no snapshot could be verified
    Decision<RestoreOrder> decide(Optional<Candidate> found) {
        Optional<Decision<RestoreOrder>> objection =
                checkDatacenter().or(this::checkEarlierCluster).or(this::checkJoined);
        if (objection.isPresent()) {
            return objection.get();
        }
        if (found.isEmpty()) {
            return blocked(RestoreObstacle.DAMAGED, store.newest().toString(), "");
        }
        Candidate candidate = found.get();
        return checkVersion(candidate)
                .or(() -> checkLoadable(candidate))
                .or(() ->
                        ifAny(RestoreObstacle.FORMER_TOKENS, candidate.content().changedSecrets()))
                .or(() -> checkIndex(candidate))
                .or(this::checkUnknownOwner)
                .orElseGet(() -> restoreOrAdvise(candidate));
    }

    private Optional<Decision<RestoreOrder>> checkDatacenter() {
        List<String> others = store.names().stream()
                .map(SnapshotName::datacenter)
                .filter(name -> !name.equals(datacenter))
                .toList();
        return ifAny(RestoreObstacle.FOREIGN_DATACENTER, others);
    }

    /// A bootstrap gives up on some silent instances, and on EC2. A restore doesn't.
    private Optional<Decision<RestoreOrder>> checkEarlierCluster() {
        Permit permit = findings.permit().orElseThrow();
        return ifAny(RestoreObstacle.EARLIER_CLUSTER, permit.unknown());
    }

    /// Without a recorded tag, any number of new clusters would each take the snapshots for their own. Checked last,
    /// since it never passes, and whoever restores by hand must hear of the other obstacles.
    private Optional<Decision<RestoreOrder>> checkUnknownOwner() {
        return store.owner().filter(StoreOwner::hasTag).isPresent()
                ? Optional.empty()
                : Optional.of(new Decision.Blocked<>(RestoreObstacle.UNKNOWN_OWNER, List.of(), ""));
    }

    /// Of two new clusters with one tag neither restores, instead of the quicker one.
    private Optional<Decision<RestoreOrder>> checkJoined() {
        RecoveryFacts facts = findings.facts();
        List<String> strangers = facts.answers().stream()
                .filter(answer -> facts.self().isPresent() && answer.agent().server())
                .filter(answer -> facts.members().stream().noneMatch(answer::isFrom))
                .map(AgentReport::name)
                .toList();
        return ifAny(RestoreObstacle.NOT_JOINED, strangers);
    }

    /// An older Consul may die of a newer one's snapshot. And whoever goes back to it wants the older data too.
    private Optional<Decision<RestoreOrder>> checkVersion(Candidate candidate) {
        if (fits(candidate.name())) {
            return Optional.empty();
        }
        String newest = candidate.name().toString();
        return Optional.of(store.names().stream()
                .filter(this::fits)
                .findFirst()
                .map(older -> blocked(RestoreObstacle.NEWER_CONSUL, older.toString(), newest))
                .orElseGet(() -> new Decision.Blocked<>(RestoreObstacle.ONLY_NEWER_CONSUL, List.of(), newest)));
    }

    private boolean fits(SnapshotName snapshot) {
        Optional<ConsulVersion> writer = ConsulVersion.parse(snapshot.version());
        return writer.isEmpty()
                || voters.stream()
                        .flatMap(voter -> ConsulVersion.parse(voter.version()).stream())
                        .noneMatch(writer.get()::isOfNewerSeriesThan);
    }

    /// An older snapshot would lose more data, for a cause that may pass, such as a memory limit.
    private Optional<Decision<RestoreOrder>> checkLoadable(Candidate candidate) {
        for (RestoreNote voter : voters) {
            Optional<RestoreNote.Failure> failure = voter.failure()
                    .filter(last -> last.plan().order().snapshot().equals(candidate.name()));
            if (failure.isPresent()) {
                String detail =
                        "on " + voter.server().instance() + ", " + failure.get().cause();
                return Optional.of(
                        blocked(RestoreObstacle.NOT_LOADABLE, candidate.name().toString(), detail));
            }
        }
        return Optional.empty();
    }

    private Optional<Decision<RestoreOrder>> checkIndex(Candidate candidate) {
        boolean passes32Bits = candidate.name().index() <= Integer.MAX_VALUE && candidate.index() > Integer.MAX_VALUE;
        return passes32Bits
                ? Optional.of(blocked(RestoreObstacle.HIGH_INDEX, String.valueOf(candidate.index()), ""))
                : Optional.empty();
    }

    private Decision<RestoreOrder> restoreOrAdvise(Candidate candidate) {
        if (settings.restore() == RecoveryMode.AUTO) {
            return new Decision.Do<>(new RestoreOrder(candidate.name(), candidate.index(), /* keepsSessions= */ false));
        }
        String newest = "the newest is " + RestoreReporter.describe(candidate.name(), candidate.content(), now);
        return blocked(RestoreObstacle.ADVICE, candidate.name().toString(), newest);
    }

    private static Optional<Decision<RestoreOrder>> ifAny(RestoreObstacle obstacle, Collection<String> subjects) {
        return subjects.isEmpty()
                ? Optional.empty()
                : Optional.of(new Decision.Blocked<>(obstacle, List.copyOf(subjects), ""));
    }

    private static Decision<RestoreOrder> blocked(RestoreObstacle obstacle, String subject, String detail) {
        return new Decision.Blocked<>(obstacle, List.of(subject), detail);
    }
}

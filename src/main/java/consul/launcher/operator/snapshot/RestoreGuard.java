package consul.launcher.operator.snapshot;

import consul.launcher.config.RecoveryMode;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.snapshot.NewCluster.Server;
import consul.launcher.operator.snapshot.RestoreDecision.Blocked;
import consul.launcher.operator.snapshot.RestoreDecision.Reason;
import consul.launcher.operator.snapshot.RestoreDecision.Restore;
import consul.launcher.operator.snapshot.RestoreDecision.Settled;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// What must hold before a snapshot is restored into a new cluster, in the order in which it is checked. The first
/// guard that isn't satisfied is the decision.
enum RestoreGuard {
    /// S4: a cluster with an id never gets another one's data.
    UNSETTLED,

    /// S3: the snapshots are those of this datacenter.
    DATACENTER,

    /// S2: nothing is overwritten.
    NO_DATA,

    /// S1, closed world: every instance that could hold the lost data has answered or is terminated.
    ALL_ANSWER,

    /// S1: all servers are of this cluster, and none was of the lost one. That one was alive when it took its newest
    /// snapshot, so a server that is older may have its data, even if it began empty.
    ALL_BLANK,

    /// S3: no living cluster adds to the store. One that does has servers that aren't terminated.
    LOST,

    /// S3: no other new cluster is about to become the same lost one. Each writes its claim before it looks for
    /// others'.
    UNCONTESTED,

    /// S4: one launcher at a time.
    LOCK;

    /// What these facts allow. Pure: the same facts, the same decision.
    static RestoreDecision decide(RestoreFacts facts) {
        return decide(facts, EnumSet.allOf(RestoreGuard.class));
    }

    /// @param guards all but for tests, which show what happens without one
    static RestoreDecision decide(RestoreFacts facts, Set<RestoreGuard> guards) {
        for (RestoreGuard guard : guards) {
            // Without a snapshot all other guards have nothing to guard.
            if (guard != UNSETTLED && facts.snapshots().isEmpty()) {
                break;
            }
            Optional<RestoreDecision> objection = guard.objection(facts);
            if (objection.isPresent()) {
                return objection.get();
            }
        }
        return facts.snapshots().isEmpty() ? new RestoreDecision.NewCluster() : newestGood(facts);
    }

    /// What speaks against a restore; empty if nothing does.
    private Optional<RestoreDecision> objection(RestoreFacts facts) {
        return switch (this) {
            case UNSETTLED -> facts.clusterId().map(_ -> new Settled());
            case DATACENTER ->
                blocked(
                        Reason.FOREIGN_DATACENTER,
                        facts.snapshots().stream()
                                .map(snapshot -> snapshot.name().datacenter())
                                .filter(name -> !name.equals(facts.cluster().datacenter())));
            case NO_DATA -> blocked(Reason.OWN_DATA, facts.ownData().stream());
            case ALL_ANSWER -> silent(facts);
            case ALL_BLANK -> holders(facts);
            case LOST -> living(facts);
            case UNCONTESTED -> contested(facts);
            case LOCK ->
                facts.settings().restore() == RecoveryMode.AUTO && !facts.locked()
                        ? Optional.of(new Blocked(Reason.LOCKED, List.of()))
                        : Optional.empty();
        };
    }

    private static Optional<RestoreDecision> holders(RestoreFacts facts) {
        List<Server> holders = facts.cluster().servers().stream()
                .filter(server -> !server.raftId().isEmpty())
                .toList();
        return blocked(
                        Reason.OTHER_CLUSTER,
                        holders.stream()
                                .filter(server ->
                                        !facts.cluster().configuration().contains(server.raftId()))
                                .map(Server::name))
                .or(() -> blocked(
                        Reason.HELD_DATA,
                        holders.stream()
                                .filter(server -> !isYoung(server, facts))
                                .map(Server::name)));
    }

    private static Optional<RestoreDecision> living(RestoreFacts facts) {
        Instant young = facts.at().minus(facts.settings().interval().multipliedBy(2));
        return facts.snapshots().getFirst().name().time().isAfter(young)
                        && facts.owner().filter(facts::isGone).isEmpty()
                ? Optional.of(new Blocked(
                        Reason.LIVING_CLUSTER,
                        facts.owner().map(owner -> List.copyOf(owner.servers())).orElse(List.of())))
                : Optional.empty();
    }

    private static Optional<RestoreDecision> contested(RestoreFacts facts) {
        boolean claimed = facts.claims().stream().anyMatch(claim -> claim.id().equals(facts.blankId()));
        return facts.settings().restore() == RecoveryMode.AUTO && !claimed
                ? Optional.of(new Blocked(Reason.CONTESTED, List.of("its claim took the place of this cluster's")))
                : blocked(
                        Reason.CONTESTED,
                        facts.claims().stream()
                                .filter(claim -> !claim.id().equals(facts.blankId()) && facts.isLive(claim))
                                .map(claim -> "that of " + String.join(", ", new TreeSet<>(claim.servers()))));
    }

    /// The newest snapshot that isn't known to be damaged; only `auto` takes another one than the newest.
    private static RestoreDecision newestGood(RestoreFacts facts) {
        StoredSnapshot newest = facts.snapshots().getFirst();
        Optional<StoredSnapshot> good = facts.snapshots().stream()
                .filter(snapshot -> !facts.damaged().contains(snapshot.name()))
                .findFirst();
        return good.isPresent()
                        && (facts.settings().restore() == RecoveryMode.AUTO
                                || good.get().equals(newest))
                ? new Restore(good.get())
                : new Blocked(Reason.DAMAGED, List.of(newest.name().toString()));
    }

    private static boolean isYoung(Server server, RestoreFacts facts) {
        Instant newest = facts.snapshots().getFirst().name().time();
        return server.emptySince().filter(since -> since.isAfter(newest)).isPresent();
    }

    private static Optional<RestoreDecision> silent(RestoreFacts facts) {
        if (facts.cluster().tagged().isEmpty()) {
            return Optional.of(new Blocked(Reason.NO_TAG, List.of()));
        }
        DescribeInstancesResult tagged = facts.cluster().tagged().get();
        if (tagged instanceof AwsFailure failure) {
            return Optional.of(new Blocked(Reason.EC2, List.of(failure.message())));
        }
        if (!tagged.state(facts.cluster().instanceId()).equals(Optional.of(State.RUNNING))) {
            return Optional.of(new Blocked(
                    Reason.OWN_INSTANCE_UNSEEN, List.of(facts.cluster().instanceId())));
        }
        List<Ec2Instance> silent = ((Instances) tagged)
                .all().stream()
                        .filter(instance -> instance.state() != State.TERMINATED
                                && !facts.cluster().hasAnswerFrom(instance.id()))
                        .toList();
        Set<State> ending = EnumSet.of(State.STOPPED, State.STOPPING, State.SHUTTING_DOWN);
        Set<String> known =
                facts.cluster().servers().stream().map(Server::raftId).collect(Collectors.toSet());
        return blocked(
                        Reason.MAY_COME_BACK,
                        silent.stream()
                                .filter(instance -> ending.contains(instance.state()))
                                .map(Ec2Instance::id))
                .or(() -> blocked(
                        Reason.NO_ANSWER,
                        Stream.of(
                                        silent.stream().map(Ec2Instance::id),
                                        facts.cluster().members().stream()
                                                .filter(name -> !facts.cluster().hasAnswered(name)),
                                        facts.cluster().configuration().stream().filter(id -> !known.contains(id)))
                                .flatMap(each -> each)));
    }

    private static Optional<RestoreDecision> blocked(Reason reason, Stream<String> subjects) {
        List<String> all = subjects.toList();
        return all.isEmpty() ? Optional.empty() : Optional.of(new Blocked(reason, all));
    }
}

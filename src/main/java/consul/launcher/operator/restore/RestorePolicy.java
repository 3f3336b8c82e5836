package consul.launcher.operator.restore;

import consul.launcher.agent.servers.AgentReport;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.cluster.Ec2Answers;
import consul.launcher.operator.snapshot.SnapshotPolicy;
import consul.launcher.operator.store.ClusterMarker;
import consul.launcher.operator.store.StoreOwner;
import consul.launcher.operator.store.StoredSnapshot;
import consul.launcher.operator.task.Decision;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Decides whether a lost cluster's snapshot is restored into a new cluster. Pure.
final class RestorePolicy {

    /// A cluster renews its claim with each attempt, at least every minute.
    private static final Duration CLAIM_LIFE = Duration.ofHours(1);

    /// Few enough that the user's next step isn't cut off behind them.
    private static final int EXAMPLES_OF_DATA = 3;

    private static final Set<State> MAY_COME_BACK = Set.of(State.STOPPED, State.STOPPING, State.SHUTTING_DOWN);

    record Restore(StoredSnapshot snapshot) {}

    /// What must hold before a restore, in the order in which it is checked.
    enum Guard {
        /// The cluster has no id yet. A cluster with an id never gets another cluster's data.
        NO_ID,
        /// The snapshots are those of this datacenter.
        DATACENTER,
        /// The cluster has no data that would be overwritten, unless the user allows that.
        NO_DATA,
        /// Every instance that could hold the lost data has answered or is terminated.
        ALL_ANSWER,
        /// The cluster that took the snapshots is lost.
        LOST,
        /// All servers belong to this cluster, and none belonged to the lost one.
        ALL_NEW,
        /// No other new cluster is about to restore the same snapshots.
        UNCONTESTED,
        /// No other operator of this cluster is restoring.
        LOCK
    }

    private final RestoreFacts facts;
    private final Set<String> answering;
    private final Set<String> terminated;

    private RestorePolicy(RestoreFacts facts) {
        this.facts = facts;
        this.answering = facts.answeringInstances();
        this.terminated = facts.terminatedInstances();
    }

    static Decision<Restore> decide(RestoreFacts facts) {
        return decide(facts, EnumSet.allOf(Guard.class));
    }

    /// @param guards tests leave one out, to show that it is needed
    static Decision<Restore> decide(RestoreFacts facts, Set<Guard> guards) {
        RestorePolicy policy = new RestorePolicy(facts);
        for (Guard guard : guards) {
            Optional<Decision<Restore>> objection = policy.check(guard);
            if (objection.isPresent()) {
                return objection.get();
            }
        }
        return policy.chooseSnapshot();
    }

    /// Whether the cluster may write its claim into the store: only a rival or the lock could still keep it from
    /// restoring, so the store's owner is lost.
    static boolean mayClaim(Decision<Restore> decision) {
        return decision instanceof Decision.Do
                || decision.isBlockedBy(RestoreObstacle.CONTESTED)
                || decision.isBlockedBy(RestoreObstacle.LOCKED);
    }

    /// Empty if the guard holds.
    private Optional<Decision<Restore>> check(Guard guard) {
        return switch (guard) {
            case NO_ID -> checkNoId();
            case DATACENTER -> checkDatacenter();
            case NO_DATA -> checkNoData();
            case ALL_ANSWER -> checkAllAnswer();
            case LOST -> checkLost();
            case ALL_NEW -> checkAllNew();
            case UNCONTESTED -> checkUncontested();
            case LOCK -> checkLock();
        };
    }

    private Optional<Decision<Restore>> checkNoId() {
        if (facts.content().id().isPresent()) {
            return Optional.of(new Decision.Nothing<>("the cluster has an id"));
        }
        return Optional.empty();
    }

    private Optional<Decision<Restore>> checkDatacenter() {
        Set<String> datacenters = new HashSet<>();
        for (StoredSnapshot snapshot : facts.store().snapshots()) {
            datacenters.add(snapshot.name().datacenter());
        }
        datacenters.remove(facts.self().agent().datacenter());
        return blockedIfAny(RestoreObstacle.FOREIGN_DATACENTER, datacenters);
    }

    private Optional<Decision<Restore>> checkNoData() {
        if (facts.mayOverwrite()) {
            return Optional.empty();
        }
        List<String> data = facts.content().ownData();
        if (data.size() <= EXAMPLES_OF_DATA) {
            return blockedIfAny(RestoreObstacle.OWN_DATA, data);
        }
        String rest = (data.size() - EXAMPLES_OF_DATA) + " more aren't shown";
        return Optional.of(new Decision.Blocked<>(RestoreObstacle.OWN_DATA, data.subList(0, EXAMPLES_OF_DATA), rest));
    }

    private Optional<Decision<Restore>> checkAllAnswer() {
        if (!facts.hasTag()) {
            return blocked(RestoreObstacle.NO_TAG, List.of());
        }
        DescribeInstancesResult answer = facts.cluster().ec2().tagged();
        if (answer instanceof AwsFailure failure) {
            return blocked(RestoreObstacle.EC2, List.of(failure.message()));
        }
        String ownInstance = facts.cluster().instanceId();
        Optional<DescribeInstancesResult.Instances> tagged = Ec2Answers.trusted(answer, ownInstance);
        if (tagged.isEmpty()) {
            return blocked(RestoreObstacle.OWN_INSTANCE_UNSEEN, List.of(ownInstance));
        }

        List<String> stopped = new ArrayList<>();
        List<String> silent = new ArrayList<>(facts.silentServers());
        for (Ec2Instance instance : tagged.get().all()) {
            if (instance.state() == State.TERMINATED || answering.contains(instance.id())) {
                continue;
            }
            if (MAY_COME_BACK.contains(instance.state())) {
                stopped.add(instance.id());
            } else {
                silent.add(instance.id());
            }
        }
        if (!stopped.isEmpty()) {
            return blocked(RestoreObstacle.MAY_COME_BACK, stopped);
        }
        return blockedIfAny(RestoreObstacle.NO_ANSWER, silent);
    }

    private Optional<Decision<Restore>> checkAllNew() {
        Set<String> configuration = facts.self().serverIds();
        List<String> foreign = new ArrayList<>();
        List<String> old = new ArrayList<>();
        for (AgentReport server : facts.serversWithData()) {
            if (!configuration.contains(server.raftId())) {
                foreign.add(server.agent().nodeName());
            } else if (!beganEmptyAfterNewestSnapshot(server)) {
                old.add(server.agent().nodeName());
            }
        }
        if (!foreign.isEmpty()) {
            return blocked(RestoreObstacle.OTHER_CLUSTER, foreign);
        }
        return blockedIfAny(RestoreObstacle.HELD_DATA, old);
    }

    /// The lost cluster was still running when its newest snapshot was taken. A server that started before then may
    /// have that cluster's data, even if its raft directory began empty.
    private boolean beganEmptyAfterNewestSnapshot(AgentReport server) {
        Instant newest = facts.store().newest().time();
        return AliveServers.emptySince(server).filter(newest::isBefore).isPresent();
    }

    /// A store that records no owner can only be judged by its age.
    private Optional<Decision<Restore>> checkLost() {
        Optional<StoreOwner> owner = facts.store().owner();
        boolean isQuiet = SnapshotPolicy.isQuiet(owner, facts.store().newest().time(), facts.settings(), facts.at());
        if (owner.isEmpty()) {
            return isQuiet ? Optional.empty() : blocked(RestoreObstacle.RUNNING_CLUSTER, List.of("unknown"));
        }
        if (!owner.get().isWithin(facts.scope())) {
            return blocked(RestoreObstacle.OTHER_SCOPE, owner.get().marker().servers());
        }
        List<StoreOwner.Server> servers =
                facts.serversWithData().stream().map(AliveServers::describe).toList();
        if (owner.get().isLost(servers, facts.cluster().ec2().byId(), isQuiet)) {
            return Optional.empty();
        }
        return blocked(RestoreObstacle.RUNNING_CLUSTER, owner.get().marker().servers());
    }

    /// Each cluster writes its claim before it reads the others, so the later of two sees the earlier.
    private Optional<Decision<Restore>> checkUncontested() {
        List<String> rivals = new ArrayList<>();
        for (ClusterMarker claim : facts.store().claims()) {
            boolean isRecent = facts.at().isBefore(claim.at().plus(CLAIM_LIFE));
            boolean isOwn = claim.id().equals(facts.content().newClusterId());
            if (!isOwn && isRecent && !areGone(claim.servers())) {
                rivals.add("that of " + String.join(", ", new TreeSet<>(claim.servers())));
            }
        }
        return blockedIfAny(RestoreObstacle.CONTESTED, rivals);
    }

    private Optional<Decision<Restore>> checkLock() {
        if (facts.isAutomatic() && !facts.content().locked()) {
            return blocked(RestoreObstacle.LOCKED, List.of());
        }
        return Optional.empty();
    }

    /// Whether each instance of another cluster is terminated, or now runs an agent of this one.
    private boolean areGone(Set<String> instances) {
        if (instances.isEmpty()) {
            return false;
        }
        return instances.stream().allMatch(id -> terminated.contains(id) || answering.contains(id));
    }

    /// Chooses the newest snapshot. If that is damaged, only `auto` goes back to an older one.
    private Decision<Restore> chooseSnapshot() {
        RestoreFacts.Store store = facts.store();
        List<StoredSnapshot> candidates =
                facts.isAutomatic() ? store.snapshots() : store.snapshots().subList(0, 1);
        for (StoredSnapshot snapshot : candidates) {
            if (!store.damaged().contains(snapshot.name())) {
                return new Decision.Do<>(new Restore(snapshot));
            }
        }
        return new Decision.Blocked<>(
                RestoreObstacle.DAMAGED, List.of(store.newest().toString()), "");
    }

    private static Optional<Decision<Restore>> blockedIfAny(RestoreObstacle obstacle, Collection<String> subjects) {
        return subjects.isEmpty() ? Optional.empty() : blocked(obstacle, subjects);
    }

    private static Optional<Decision<Restore>> blocked(RestoreObstacle obstacle, Collection<String> subjects) {
        return Optional.of(new Decision.Blocked<>(obstacle, List.copyOf(subjects), ""));
    }
}

package consul.launcher.operator.schedule;

import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.StateClient;
import consul.launcher.agent.servers.ConsulAgents;
import consul.launcher.common.log.Log;
import consul.launcher.common.settings.FailSafe;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.text.InstanceId;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.aws.Ec2Client;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.aws.Ec2InstanceLookup;
import consul.launcher.operator.cluster.MemberIndex;
import consul.launcher.operator.restore.AliveServers;
import consul.launcher.operator.restore.ClusterIds;
import consul.launcher.operator.restore.RestoreObstacle;
import consul.launcher.operator.snapshot.ConsulAnswers;
import consul.launcher.operator.snapshot.SnapshotPolicy;
import consul.launcher.operator.store.ClusterMarker;
import consul.launcher.operator.store.HeldSnapshots;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.SnapshotStore;
import consul.launcher.operator.store.StoreOwner;
import consul.launcher.operator.store.StoredSnapshot;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Ties a store to one cluster, by the rules of [StoreOwner]. Whoever changes a store asks here first.
///
/// @param ec2 is asked only if the store records other servers than this cluster's, or no account
/// @param clock the system's, since its times are compared with those of other machines
public record StoreOwnership(
        ConsulClient agent,
        SnapshotStore store,
        Settings settings,
        Ec2InstanceLookup ec2,
        InstantSource clock,
        Log log) {

    /// Short, since a snapshot waits for it, and needs no account.
    private static final Duration ACCOUNT_TIMEOUT = Duration.ofSeconds(3);

    /// In data of format 9, this key marks an empty cluster that was elected in the place of a lost one.
    private static final String RESTORE_WAITS = StateClient.KEY_PREFIX + "restore-waits";

    /// Prepares the store for this cluster's snapshots, and records which servers the cluster has now.
    ///
    /// @param stored the store's snapshots, the newest first
    /// @throws SnapshotException if the store is another cluster's
    public void take(List<StoredSnapshot> stored) throws SnapshotException {
        Optional<StoreOwner> owner = StoreOwner.read(store);
        List<StoreOwner.Server> servers = servers();
        if (owner.isPresent() && owner.get().continuesIn(servers)) {
            keepId(owner.get().marker().id());
        } else if (owner.isPresent()) {
            takeOverFrom(owner.get(), servers, stored);
        } else if (!stored.isEmpty()) {
            holdUnlessOwn();
        }
        String id = ids().readOrCreate(StateClient.CLUSTER_ID);
        // A job that saves may lack the tag, which then stays recorded.
        Set<String> known = scope();
        Set<String> scope = owner.map(StoreOwner::scope)
                .filter(recorded -> recorded.containsAll(known))
                .orElse(known);
        StoreOwner described = StoreOwner.of(
                id, clock.instant(), servers, scope, settings.snapshot().interval());
        StoreOwner current = accountOf(described.marker().servers(), owner)
                .map(described::inAccount)
                .orElse(described);
        if (owner.filter(current::isSameAs).isEmpty()) {
            current.write(store);
        }
    }

    /// An instance never changes its account, but a cluster can move to instances of another.
    private Optional<String> accountOf(Set<String> instances, Optional<StoreOwner> owner) {
        Optional<String> recorded = owner.filter(each -> each.marker().servers().containsAll(instances))
                .flatMap(StoreOwner::account);
        if (recorded.isPresent()) {
            return recorded;
        }
        // Without a tag the account proves nothing, and such a cluster may have no access to EC2.
        boolean hasTag = settings.agent().tag().isPresent();
        boolean isOnEc2 = instances.stream().allMatch(InstanceId::isOne);
        if (!hasTag || !isOnEc2 || !new FailSafe(settings).allowsAws()) {
            return Optional.empty();
        }
        return switch (ec2.byIds(instances, ACCOUNT_TIMEOUT)) {
            case Instances found -> found.accountOf(instances);
            // The next round asks again. Without an account a restore waits longer.
            case AwsFailure _ -> Optional.empty();
        };
    }

    /// Whether the store's snapshots were taken of this very cluster, whatever id that has now.
    public boolean namesThisCluster() throws SnapshotException {
        Optional<StoreOwner> owner = StoreOwner.read(store);
        return owner.isPresent() && owner.get().continuesIn(servers());
    }

    /// Whether this cluster may add a file to the store without becoming its owner.
    public boolean mayWrite() throws SnapshotException {
        Optional<StoreOwner> owner = StoreOwner.read(store);
        if (owner.isEmpty()) {
            return true;
        }
        List<StoreOwner.Server> servers = servers();
        return owner.get().continuesIn(servers) || isGone(owner.get(), servers, store.list());
    }

    /// Changes the cluster's id and not the store's, so that each snapshot in the store contains the id of the store's
    /// marker.
    private void keepId(String id) throws SnapshotException {
        if (ids().read(StateClient.CLUSTER_ID).equals(Optional.of(id))) {
            return;
        }
        HeldSnapshots.hold(store, clock.instant());
        ids().write(StateClient.CLUSTER_ID, id);
        log.warn("the key " + StateClient.CLUSTER_ID + " was deleted or replaced, as by consul snapshot restore. The"
                + " store names this cluster's servers, so snapshots go on; the earlier ones are kept for "
                + HeldSnapshots.TIME.toDays() + " days");
    }

    /// A cluster gets its id before its first snapshot. So if it has none, the snapshots of a store without an owner
    /// may be all that is left of a lost cluster.
    private void holdUnlessOwn() throws SnapshotException {
        if (ids().read(StateClient.CLUSTER_ID).isPresent()) {
            return;
        }
        if (ids().read(RESTORE_WAITS).isPresent()) {
            throw new SnapshotException("no snapshot is taken, since this cluster began empty, and the store's"
                    + " snapshots weren't restored into it: " + RestoreObstacle.RESTORE_LATEST
                    + "; or delete the key " + RESTORE_WAITS + ", which gives this cluster the store");
        }
        HeldSnapshots.hold(store, clock.instant());
        log.warn("the store has snapshots that this cluster may not have taken, and no file '" + ClusterMarker.OWNER
                + "' names their cluster. This cluster takes the store, and keeps them for "
                + HeldSnapshots.TIME.toDays() + " days. If you need their data, find one with 'consul-launcher"
                + " snapshot list', and restore it by its name");
    }

    /// Throws unless the owner is gone, and this cluster has its state.
    ///
    /// A cluster that was restored from the owner's snapshot has the owner's id. While the owner may still run,
    /// that cluster changes its id to `OWNER@TIME`, with the time of the store's newest snapshot. It can take the
    /// store only as long as that snapshot is the newest. So a staging cluster that has run beside production
    /// doesn't take the store when production is lost.
    private void takeOverFrom(StoreOwner owner, List<StoreOwner.Server> servers, List<StoredSnapshot> stored)
            throws SnapshotException {
        String id = ids().read(StateClient.CLUSTER_ID).orElse("");
        String ownersId = owner.marker().id();
        String candidateId = ownersId + "@" + newestTime(stored);
        // An owner that got the store by hand has kept its `@TIME`, which the earlier snapshots lack.
        boolean hasOwnersId = id.equals(ownersId) || ownersId.startsWith(id + "@");
        if (!hasOwnersId && !id.equals(candidateId)) {
            throw refusal(owner, RestoreObstacle.RESTORE_LATEST + "; or " + handOver());
        }
        if (!isGone(owner, servers, stored)) {
            if (hasOwnersId) {
                ids().write(StateClient.CLUSTER_ID, candidateId);
            }
            throw refusal(owner, "which can't be proven here, " + handOver());
        }
        ids().write(StateClient.CLUSTER_ID, ownersId);
        log.info("this cluster takes the snapshot store over from the servers " + owner.describeServers());
    }

    private boolean isGone(StoreOwner owner, List<StoreOwner.Server> servers, List<StoredSnapshot> stored)
            throws SnapshotException {
        boolean isQuiet =
                SnapshotPolicy.isQuiet(Optional.of(owner), newestTime(stored), settings.snapshot(), clock.instant());
        Set<String> scope = scope();
        boolean isRecovered =
                isQuiet && owner.hasSurvivorIn(servers) && owner.scope().equals(scope);
        return isRecovered
                || owner.wasReplacedBy(servers, gossipOf(servers))
                || (owner.isWithin(scope) && isLost(owner, servers, isQuiet));
    }

    /// What this agent and each server that answers know. An agent doesn't know who left before it joined.
    private List<Member> gossipOf(List<StoreOwner.Server> servers) throws SnapshotException {
        List<Member> gossip = new ArrayList<>(ConsulAnswers.value(agent.servers(), "for its members"));
        for (StoreOwner.Server server : servers) {
            switch (agent.at(Member.host(server.address())).servers()) {
                case Ok(List<Member> known) -> gossip.addAll(known);
                // Only a server that is seen to have left counts, so less gossip proves less.
                case Failed<?> _ -> {}
            }
        }
        return gossip;
    }

    private Set<String> scope() throws SnapshotException {
        return StoreOwner.scopeOf(settings, ConsulAnswers.value(agent.self(), "who it is"));
    }

    private boolean isLost(StoreOwner owner, List<StoreOwner.Server> servers, boolean isQuiet)
            throws SnapshotException {
        List<String> instances = new ArrayList<>(servers.stream()
                .map(StoreOwner.Server::instance)
                .filter(InstanceId::isOne)
                .toList());
        boolean isOnEc2 = !instances.isEmpty();
        if (!isOnEc2 || !new FailSafe(settings).allowsAws()) {
            return false;
        }
        owner.marker().servers().stream().filter(InstanceId::isOne).forEach(instances::add);
        DescribeInstancesResult answer = ec2.byIds(instances, Ec2Client.TIMEOUT);
        if (owner.withoutAccount().isLost(servers, answer, isQuiet)) {
            return true;
        }
        return owner.isLost(servers, answer, isQuiet) && hasAllTaggedInstances();
    }

    /// Whether each instance with the tag is terminated, or runs an agent of this cluster.
    private boolean hasAllTaggedInstances() throws SnapshotException {
        MemberIndex members = MemberIndex.ofAlive(ConsulAnswers.value(agent.members(), "for its members"));
        return switch (ec2.tagged(Ec2Client.TIMEOUT)) {
            case Instances tagged ->
                tagged.all().stream().allMatch(each -> each.state() == State.TERMINATED || members.has(each));
            case AwsFailure _ -> false;
        };
    }

    private Instant newestTime(List<StoredSnapshot> stored) {
        return SnapshotPolicy.newest(stored, _ -> true, clock.instant())
                .map(SnapshotName::time)
                .orElse(Instant.EPOCH);
    }

    /// The servers of the raft configuration that are alive. Gossip may also show servers of another cluster.
    private List<StoreOwner.Server> servers() throws SnapshotException {
        List<String> peers = ConsulAnswers.value(agent.peers(), "for its servers");
        AliveServers alive = new AliveServers(new ConsulAgents(agent, agent::at));
        return alive.find(server -> peers.contains(server.raftAddress()));
    }

    private ClusterIds ids() {
        return new ClusterIds(new StateClient(agent));
    }

    private static SnapshotException refusal(StoreOwner owner, String ifLost) {
        return new SnapshotException("no snapshot is taken, since the store has those of another cluster, with the"
                + " servers " + owner.describeServers() + ": give this cluster a CONSUL_SNAPSHOT_URL of its own. Only"
                + " if that cluster is lost, " + ifLost);
    }

    /// The step by which a person gives the store to this cluster.
    public String handOver() {
        return "delete the file '" + ClusterMarker.OWNER + "' in "
                + settings.snapshot().location().orElseThrow() + ", which gives this cluster the store";
    }
}

package consul.launcher.operator.restore;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.api.RaftStats;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.common.settings.SnapshotSettings;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.aws.Ec2Instances;
import consul.launcher.operator.cluster.ClusterFacts;
import consul.launcher.operator.cluster.Ec2Answers;
import consul.launcher.operator.cluster.LocalAgentAnswers;
import consul.launcher.operator.restore.RestorePolicy.Restore;
import consul.launcher.operator.store.ClusterMarker;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.StoreOwner;
import consul.launcher.operator.store.StoredSnapshot;
import consul.launcher.testkit.AgentReports;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/// A new cluster of three servers, the store of a lost one, and the truth about both, of which the launcher sees a
/// part.
/// As it is made, the newest snapshot may be restored.
public final class LostClusterWorld {

    public static final Instant NOW = Instant.parse("2026-12-17T12:00:00Z");

    private static final String NEW_CLUSTER_ID = "new";

    /// An instance with the cluster's tag.
    ///
    /// @param answers whether its agent does
    /// @param age since its launcher found the raft directory empty; empty if it wasn't
    /// @param member whether it is a server of the new cluster
    record Instance(String id, State state, boolean answers, Optional<Duration> age, boolean member) {

        static Instance server(String id) {
            return new Instance(id, State.RUNNING, true, Optional.of(Duration.ofMinutes(1)), true);
        }

        static Instance silent(String id, State state) {
            return new Instance(id, state, false, Optional.empty(), false);
        }

        Instance bornBefore(Optional<Duration> now) {
            return new Instance(id, state, answers, now, member);
        }

        Instance ofOtherCluster() {
            return new Instance(id, state, answers, age, false);
        }

        /// Whether data of the lost cluster, or of another one, may be on its disk.
        boolean mayHoldData(Instant newest) {
            return state != State.TERMINATED
                    && !(answers
                            && member
                            && age.filter(since -> NOW.minus(since).isAfter(newest))
                                    .isPresent());
        }
    }

    Instant at = NOW;
    RecoveryMode mode = RecoveryMode.AUTO;
    Duration interval = Duration.ofHours(1);
    Optional<String> clusterId = Optional.empty();
    boolean locked = true;
    boolean overwrite;
    boolean neverReady = true;
    Optional<AwsFailure> failure = Optional.empty();
    boolean seesTagged = true;
    boolean hasTag = true;
    Set<String> scope = Set.of("tag:main", "region:eu-west-1");
    final List<Member> gossip = new ArrayList<>();

    /// The node name of the server on an instance.
    UnaryOperator<String> nameOf = id -> id;

    final List<Instance> instances = new ArrayList<>(
            List.of(Instance.server("i-00000001"), Instance.server("i-00000002"), Instance.server("i-00000003")));

    /// The instances of the store's cluster and of those with a claim.
    final Map<String, State> others =
            new TreeMap<>(Map.of("i-dead0001", State.TERMINATED, "i-dead0002", State.TERMINATED));

    final List<String> ownData = new ArrayList<>();
    final List<StoredSnapshot> snapshots =
            new ArrayList<>(List.of(snapshot("dc1", Duration.ofMinutes(30)), snapshot("dc1", Duration.ofMinutes(90))));
    final Set<SnapshotName> damaged = new HashSet<>();
    final List<ClusterMarker> claims = new ArrayList<>(
            List.of(new ClusterMarker(NEW_CLUSTER_ID, NOW, Set.of("i-00000001", "i-00000002", "i-00000003"))));

    public static StoredSnapshot snapshot(String datacenter, Duration age) {
        return new StoredSnapshot(new SnapshotName(NOW.minus(age), datacenter, 1000, "1.8.7", "0123456789abcdef"), 100);
    }

    /// Each doubt with a small probability, several at once sometimes.
    static LostClusterWorld random(Random random) {
        LostClusterWorld world = new LostClusterWorld();
        if (rarely(random)) {
            world.clusterId = Optional.of("settled");
        }
        world.locked = !rarely(random);
        if (rarely(random)) {
            world.ownData.add("key app/one");
        }
        if (rarely(random)) {
            world.snapshots.add(random.nextInt(3), snapshot("dc2", Duration.ofMinutes(60)));
        }
        if (rarely(random)) {
            world.damaged.add(world.snapshots.getFirst().name());
        }
        for (int i = 0; i < 5; i++) {
            if (rarely(random)) {
                Instance changed = new Instance(
                        "i-0000000" + (i + 1),
                        anyState(random),
                        random.nextBoolean(),
                        Optional.of(Duration.ofMinutes(random.nextInt(60))).filter(age -> random.nextInt(3) > 0),
                        random.nextInt(3) > 0);
                if (i == 0 || i >= world.instances.size()) {
                    // The own instance is as it is.
                    world.instances.add(
                            changed.id().equals("i-00000001")
                                    ? Instance.silent("i-00000009", changed.state())
                                    : changed);
                } else {
                    world.instances.set(i, changed);
                }
            }
        }
        if (rarely(random)) {
            world.others.put("i-dead0001", anyState(random));
        }
        if (rarely(random)) {
            world.claims.add(new ClusterMarker("other", NOW, Set.of("i-00000007")));
            world.others.put("i-00000007", random.nextBoolean() ? State.RUNNING : State.TERMINATED);
        }
        return world;
    }

    private static State anyState(Random random) {
        List<State> all = List.of(State.values());
        return all.get(random.nextInt(all.size()));
    }

    private static boolean rarely(Random random) {
        return random.nextInt(8) == 0;
    }

    /// What a restore would destroy, or double; empty if it does no harm.
    List<String> harm(Restore restore) {
        List<String> harm = new ArrayList<>();
        if (!ownData.isEmpty() || clusterId.isPresent()) {
            harm.add("overwrites " + ownData + clusterId);
        }
        if (!locked) {
            harm.add("two launchers restore at once");
        }
        if (snapshots.stream().anyMatch(snapshot -> snapshot.name().datacenter().equals("dc2"))) {
            harm.add("data of two datacenters are mixed");
        }
        if (damaged.contains(restore.snapshot().name())) {
            harm.add("restores what can't be verified");
        }
        Instant newest = snapshots.getFirst().name().time();
        instances.stream()
                .filter(instance -> instance.mayHoldData(newest))
                .forEach(instance -> harm.add("newer data may be on " + instance));
        others.forEach((id, state) -> {
            if (state != State.TERMINATED) {
                harm.add("another cluster may run on " + id);
            }
        });
        return harm;
    }

    /// As the first server's launcher sees it.
    RestoreFacts observed() {
        ClusterMarker marker = new ClusterMarker("lost", NOW, Set.of("i-dead0001", "i-dead0002"));
        StoreOwner owner = new StoreOwner(marker, Set.of(), Set.of(), Set.of("tag:main"), Optional.empty());
        return new RestoreFacts(
                at,
                new SnapshotSettings(Optional.empty(), interval, 30, mode, overwrite),
                hasTag,
                scope,
                clusterFacts(),
                new RestoreFacts.Content(clusterId, NEW_CLUSTER_ID, locked, ownData, neverReady),
                new RestoreFacts.Store(snapshots, damaged, Optional.of(owner), claims));
    }

    private ClusterFacts clusterFacts() {
        List<RaftServer> configuration = instances.stream()
                .filter(Instance::member)
                .map(instance -> new RaftServer(raftId(instance), "", true))
                .toList();
        RaftStats raft = new RaftStats("Follower", 2, 10, 10, 10, Optional.empty(), configuration);
        List<AgentReport> reports = instances.stream()
                .filter(instance -> instance.answers() && instance.state() == State.RUNNING)
                .map(instance -> report(instance, raft))
                .toList();
        LocalAgentAnswers own =
                new LocalAgentAnswers(new ApiAnswer.Ok<>(reports.getFirst()), new ApiAnswer.Ok<>(gossip));
        List<Ec2Instance> named = new ArrayList<>(List.of(listed("i-00000001", State.RUNNING)));
        others.forEach((id, state) -> named.add(listed(id, state)));
        Ec2Answers ec2 = new Ec2Answers(at, new Instances(named), tagged());
        return new ClusterFacts(at, "i-00000001", own, ec2, reports.subList(1, reports.size()), List.of());
    }

    private AgentReport report(Instance instance, RaftStats raft) {
        Map<String, String> meta = new TreeMap<>();
        instance.age()
                .ifPresent(age -> meta.put(AgentSelf.EMPTY_SINCE, NOW.minus(age).toString()));
        return AgentReports.of(instance.id(), raftId(instance), "", raft, "", nameOf.apply(instance.id()), "dc1", meta);
    }

    private DescribeInstancesResult tagged() {
        if (failure.isPresent()) {
            return failure.get();
        }
        if (!seesTagged) {
            return new Instances(List.of());
        }
        return new Instances(instances.stream()
                .map(instance -> listed(instance.id(), instance.state()))
                .toList());
    }

    private static String raftId(Instance instance) {
        return "raft-" + instance.id();
    }

    private static Ec2Instance listed(String id, State state) {
        return Ec2Instances.of(id, state, Optional.empty());
    }
}

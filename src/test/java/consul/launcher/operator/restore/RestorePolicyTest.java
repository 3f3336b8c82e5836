package consul.launcher.operator.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.Member;
import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.restore.LostClusterWorld.Instance;
import consul.launcher.operator.restore.RestorePolicy.Guard;
import consul.launcher.operator.restore.RestorePolicy.Restore;
import consul.launcher.operator.store.ClusterMarker;
import consul.launcher.operator.task.Decision;
import consul.launcher.operator.task.Decision.Blocked;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

final class RestorePolicyTest {

    private static final int WORLDS = 20_000;

    @Test
    void restoresTheNewestSnapshotOfALostCluster() {
        LostClusterWorld world = new LostClusterWorld();

        Decision<Restore> decision = RestorePolicy.decide(world.observed());

        assertEquals(new Decision.Do<>(new Restore(world.snapshots.getFirst())), decision);
    }

    @Test
    void overwritesDataOnlyAutomaticallyAndInAClusterThatWasNeverReady() {
        LostClusterWorld world = new LostClusterWorld();
        world.ownData.add("key a");
        world.overwrite = true;
        assertInstanceOf(Decision.Do.class, RestorePolicy.decide(world.observed()));

        world.mode = RecoveryMode.ADVISE;
        assertTrue(RestorePolicy.decide(world.observed()).isBlockedBy(RestoreObstacle.OWN_DATA));

        world.mode = RecoveryMode.AUTO;
        world.neverReady = false;
        assertTrue(RestorePolicy.decide(world.observed()).isBlockedBy(RestoreObstacle.OWN_DATA));
    }

    @Test
    void namesAFewOfManyKeysAndCountsTheOthers() {
        LostClusterWorld world = new LostClusterWorld();
        world.ownData.addAll(List.of("key a", "key b", "key c", "key d", "key e"));

        Blocked<?> blocked = assertInstanceOf(Blocked.class, RestorePolicy.decide(world.observed()));

        assertTrue(blocked.line("restore").contains("key a, key b, key c: 2 more aren't shown. Next: "));
    }

    @Test
    void restoresIntoServersWithNamesOfTheirOwn() {
        LostClusterWorld world = new LostClusterWorld();
        world.nameOf = id -> "stack-" + id;

        assertEquals(
                new Decision.Do<>(new Restore(world.snapshots.getFirst())), RestorePolicy.decide(world.observed()));
    }

    @Test
    void takesNoLivingClusterForLostBecauseANewServerHasOneOfItsNames() {
        LostClusterWorld world = new LostClusterWorld();
        world.others.put("i-dead0001", State.RUNNING);
        world.nameOf = id -> id.replace("i-0000", "i-dead");

        Decision<Restore> decision = RestorePolicy.decide(world.observed());

        assertEquals(
                RestoreObstacle.RUNNING_CLUSTER,
                assertInstanceOf(Blocked.class, decision).reason());
    }

    @Test
    void takesNoNodeNameInAMarkerForAnInstance() {
        LostClusterWorld world = new LostClusterWorld();
        world.claims.add(new ClusterMarker("other", world.at, Set.of("consul-1")));
        world.instances.add(Instance.server("consul-1"));

        Decision<Restore> decision = RestorePolicy.decide(world.observed(), EnumSet.of(Guard.UNCONTESTED));

        assertTrue(decision.isBlockedBy(RestoreObstacle.CONTESTED), decision::toString);
    }

    @Test
    void takesNoMarkerThatNamesNoServerForAClusterThatIsGone() {
        LostClusterWorld world = new LostClusterWorld();
        world.claims.add(new ClusterMarker("other", world.at, Set.of()));

        Decision<Restore> decision = RestorePolicy.decide(world.observed());

        assertTrue(decision.isBlockedBy(RestoreObstacle.CONTESTED), decision::toString);
    }

    @Test
    void findsTheOneSilentInstanceAmongThousands() {
        LostClusterWorld world = new LostClusterWorld();
        for (int i = 0; i < 5000; i++) {
            world.instances.add(Instance.server("i-%017x".formatted(i)));
        }
        world.instances.add(Instance.silent("i-00000009", State.RUNNING));

        assertEquals(
                new Blocked<Restore>(RestoreObstacle.NO_ANSWER, List.of("i-00000009"), ""),
                RestorePolicy.decide(world.observed()));
    }

    /// One change to a cluster that may be restored, what it leads to, and the only guard that sees it.
    static Stream<Arguments> doubts() {
        return Stream.of(
                doubt("it has an id", Guard.NO_ID, null, world -> world.clusterId = Optional.of("some")),
                doubt(
                        "snapshots of another datacenter",
                        Guard.DATACENTER,
                        RestoreObstacle.FOREIGN_DATACENTER,
                        world -> world.snapshots.add(LostClusterWorld.snapshot("dc2", Duration.ofDays(1)))),
                doubt("a key of its own", Guard.NO_DATA, RestoreObstacle.OWN_DATA, world -> world.ownData.add("key a")),
                doubt(
                        "an instance with the tag doesn't answer",
                        Guard.ALL_ANSWER,
                        RestoreObstacle.NO_ANSWER,
                        world -> world.instances.add(Instance.silent("i-00000009", State.RUNNING))),
                doubt(
                        "an instance with the tag is stopped",
                        Guard.ALL_ANSWER,
                        RestoreObstacle.MAY_COME_BACK,
                        world -> world.instances.add(Instance.silent("i-00000009", State.STOPPED))),
                doubt("no tag is configured", Guard.ALL_ANSWER, RestoreObstacle.NO_TAG, world -> world.hasTag = false),
                doubt(
                        "a server in gossip doesn't answer",
                        Guard.ALL_ANSWER,
                        RestoreObstacle.NO_ANSWER,
                        world -> world.gossip.add(new Member(
                                "untagged", "10.0.0.9", 8301, Member.Status.ALIVE, Map.of("role", "consul")))),
                doubt(
                        "EC2 is denied",
                        Guard.ALL_ANSWER,
                        RestoreObstacle.EC2,
                        world -> world.failure = Optional.of(new AwsFailure(AwsFailure.Kind.DENIED, "", "denied"))),
                doubt(
                        "EC2 of another account answers",
                        Guard.ALL_ANSWER,
                        RestoreObstacle.OWN_INSTANCE_UNSEEN,
                        world -> world.seesTagged = false),
                doubt(
                        "a server's raft directory wasn't empty",
                        Guard.ALL_NEW,
                        RestoreObstacle.HELD_DATA,
                        world -> world.instances.set(1, world.instances.get(1).bornBefore(Optional.empty()))),
                doubt(
                        "a server began empty before the newest snapshot",
                        Guard.ALL_NEW,
                        RestoreObstacle.HELD_DATA,
                        world -> world.instances.set(
                                1, world.instances.get(1).bornBefore(Optional.of(Duration.ofHours(5))))),
                doubt(
                        "a server has another raft configuration",
                        Guard.ALL_NEW,
                        RestoreObstacle.OTHER_CLUSTER,
                        world -> world.instances.add(
                                Instance.server("i-00000009").ofOtherCluster())),
                doubt(
                        "a server of the store's cluster runs",
                        Guard.LOST,
                        RestoreObstacle.RUNNING_CLUSTER,
                        world -> world.others.put("i-dead0001", State.RUNNING)),
                doubt(
                        "a server of a quiet store's cluster runs",
                        Guard.LOST,
                        RestoreObstacle.RUNNING_CLUSTER,
                        world -> {
                            world.others.put("i-dead0001", State.RUNNING);
                            world.interval = Duration.ofMinutes(1);
                        }),
                doubt(
                        "it has another tag",
                        Guard.LOST,
                        RestoreObstacle.OTHER_SCOPE,
                        world -> world.scope = Set.of("tag:staging")),
                doubt("another new cluster has a claim", Guard.UNCONTESTED, RestoreObstacle.CONTESTED, world -> {
                    world.others.put("i-00000007", State.RUNNING);
                    world.claims.add(new ClusterMarker("other", world.at, Set.of("i-00000007")));
                }),
                doubt(
                        "another launcher has the lock",
                        Guard.LOCK,
                        RestoreObstacle.LOCKED,
                        world -> world.locked = false));
    }

    private static Arguments doubt(
            String name, Guard guard, @Nullable RestoreObstacle reason, Consumer<LostClusterWorld> change) {
        return Arguments.of(name, guard, Optional.ofNullable(reason), change);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("doubts")
    void isHeldBackByOneGuardOnly(
            String name, Guard guard, Optional<RestoreObstacle> reason, Consumer<LostClusterWorld> change) {
        LostClusterWorld world = new LostClusterWorld();
        change.accept(world);

        Decision<Restore> decision = RestorePolicy.decide(world.observed());

        assertEquals(
                reason,
                decision instanceof Blocked<Restore> blocked ? Optional.of(blocked.reason()) : Optional.empty());
        assertEquals(reason.isEmpty(), decision instanceof Decision.Nothing);
        assertEquals(
                new Decision.Do<>(new Restore(world.snapshots.getFirst())),
                RestorePolicy.decide(world.observed(), EnumSet.complementOf(EnumSet.of(guard))),
                name + " without " + guard);
    }

    @Test
    void waitsForTwoIntervalsWhereTheFateOfTheStoresClusterIsUnknown() {
        LostClusterWorld world = new LostClusterWorld();
        world.others.clear();

        Decision<Restore> early = RestorePolicy.decide(world.observed());
        world.at = world.at.plus(world.interval.multipliedBy(2));

        assertEquals(
                RestoreObstacle.RUNNING_CLUSTER,
                assertInstanceOf(Blocked.class, early).reason());
        assertEquals(
                new Decision.Do<>(new Restore(world.snapshots.getFirst())), RestorePolicy.decide(world.observed()));
    }

    @Test
    void takesTheNextOlderSnapshotForADamagedOneOnlyByAuto() {
        LostClusterWorld world = new LostClusterWorld();
        world.damaged.add(world.snapshots.getFirst().name());

        assertEquals(new Decision.Do<>(new Restore(world.snapshots.get(1))), RestorePolicy.decide(world.observed()));
        world.mode = RecoveryMode.ADVISE;
        assertEquals(
                new Blocked<Restore>(
                        RestoreObstacle.DAMAGED,
                        List.of(world.snapshots.getFirst().name().toString()),
                        ""),
                RestorePolicy.decide(world.observed()));
    }

    @Test
    void restoresNothingThatCantBeVerified() {
        LostClusterWorld world = new LostClusterWorld();
        world.snapshots.forEach(snapshot -> world.damaged.add(snapshot.name()));

        assertEquals(
                RestoreObstacle.DAMAGED,
                assertInstanceOf(Blocked.class, RestorePolicy.decide(world.observed()))
                        .reason());
    }

    @Test
    void neverDoesHarmInAnyWorld() {
        int restored = 0;
        for (int seed = 0; seed < WORLDS; seed++) {
            LostClusterWorld world = LostClusterWorld.random(new Random(seed));
            if (RestorePolicy.decide(world.observed()) instanceof Decision.Do(Restore restore)) {
                restored++;
                assertEquals(List.of(), world.harm(restore), "seed " + seed);
            }
        }
        assertTrue(restored > WORLDS / 100, restored + " worlds are restored");
    }

    @ParameterizedTest
    @EnumSource
    void doesHarmInSomeWorldWithout(Guard guard) {
        Set<Guard> others = EnumSet.complementOf(EnumSet.of(guard));

        assertTrue(Stream.iterate(0, seed -> seed + 1)
                .limit(WORLDS)
                .map(seed -> LostClusterWorld.random(new Random(seed)))
                .anyMatch(
                        world -> RestorePolicy.decide(world.observed(), others) instanceof Decision.Do(Restore restore)
                                && !world.harm(restore).isEmpty()));
    }

    @Test
    void readsTheMarkersThatItWrites() {
        List<ClusterMarker> markers = List.of(
                new ClusterMarker("one", LostClusterWorld.NOW, Set.of("i-00000001", "i-00000002")),
                new ClusterMarker("two", LostClusterWorld.NOW, Set.of()));

        assertEquals(markers, ClusterMarker.read(Optional.of(ClusterMarker.text(markers))));
        assertEquals(List.of(), ClusterMarker.read(Optional.of("\n")));
    }
}

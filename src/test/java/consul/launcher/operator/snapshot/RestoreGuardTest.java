package consul.launcher.operator.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.config.RecoveryMode;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.snapshot.LostClusterWorld.Instance;
import consul.launcher.operator.snapshot.RestoreDecision.Blocked;
import consul.launcher.operator.snapshot.RestoreDecision.NewCluster;
import consul.launcher.operator.snapshot.RestoreDecision.Reason;
import consul.launcher.operator.snapshot.RestoreDecision.Restore;
import consul.launcher.operator.snapshot.RestoreDecision.Settled;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

final class RestoreGuardTest {

    private static final int WORLDS = 20_000;

    @Test
    void restoresTheNewestSnapshotOfALostCluster() {
        LostClusterWorld world = new LostClusterWorld();

        RestoreDecision decision = RestoreGuard.decide(world.observed());

        assertEquals(new Restore(world.snapshots.getFirst()), decision);
    }

    @Test
    void restoresIntoServersWithNamesOfTheirOwn() {
        LostClusterWorld world = new LostClusterWorld();
        world.nameOf = id -> "stack-" + id;

        assertInstanceOf(Restore.class, RestoreGuard.decide(world.observed()));
    }

    @Test
    void takesNoLivingClusterForLostBecauseANewServerHasOneOfItsNames() {
        LostClusterWorld world = new LostClusterWorld();
        world.others.put("i-old1", State.RUNNING);
        world.nameOf = id -> id.replace("i-", "i-old");

        RestoreDecision decision = RestoreGuard.decide(world.observed());

        assertEquals(
                Reason.LIVING_CLUSTER, assertInstanceOf(Blocked.class, decision).reason());
    }

    @Test
    void takesAnEmptyStoreForThatOfANewCluster() {
        LostClusterWorld world = new LostClusterWorld();
        world.snapshots.clear();
        world.ownData.add("key app/one");

        assertInstanceOf(NewCluster.class, RestoreGuard.decide(world.observed()));
    }

    /// One change to a cluster that may be restored, what it leads to, and the only guard that sees it.
    static Stream<Arguments> doubts() {
        return Stream.of(
                doubt("it has an id", RestoreGuard.UNSETTLED, null, world -> world.clusterId = Optional.of("some")),
                doubt(
                        "snapshots of another datacenter",
                        RestoreGuard.DATACENTER,
                        Reason.FOREIGN_DATACENTER,
                        world -> world.snapshots.add(LostClusterWorld.snapshot("dc2", Duration.ofDays(1)))),
                doubt("a key of its own", RestoreGuard.NO_DATA, Reason.OWN_DATA, world -> world.ownData.add("key a")),
                doubt(
                        "an instance with the tag doesn't answer",
                        RestoreGuard.ALL_ANSWER,
                        Reason.NO_ANSWER,
                        world -> world.instances.add(Instance.silent("i-9", State.RUNNING))),
                doubt(
                        "an instance with the tag is stopped",
                        RestoreGuard.ALL_ANSWER,
                        Reason.MAY_COME_BACK,
                        world -> world.instances.add(Instance.silent("i-9", State.STOPPED))),
                doubt(
                        "EC2 is denied",
                        RestoreGuard.ALL_ANSWER,
                        Reason.EC2,
                        world -> world.failure = Optional.of(new AwsFailure(AwsFailure.Kind.DENIED, "", "denied"))),
                doubt(
                        "EC2 of another account answers",
                        RestoreGuard.ALL_ANSWER,
                        Reason.OWN_INSTANCE_UNSEEN,
                        world -> world.seesTagged = false),
                doubt(
                        "a server's raft directory wasn't empty",
                        RestoreGuard.ALL_BLANK,
                        Reason.HELD_DATA,
                        world -> world.instances.set(1, world.instances.get(1).bornBefore(Optional.empty()))),
                doubt(
                        "a server began empty before the newest snapshot",
                        RestoreGuard.ALL_BLANK,
                        Reason.HELD_DATA,
                        world -> world.instances.set(
                                1, world.instances.get(1).bornBefore(Optional.of(Duration.ofHours(5))))),
                doubt(
                        "a server has another raft configuration",
                        RestoreGuard.ALL_BLANK,
                        Reason.OTHER_CLUSTER,
                        world -> world.instances.add(Instance.server("i-9").ofOtherCluster())),
                doubt(
                        "a server of the store's cluster runs",
                        RestoreGuard.LOST,
                        Reason.LIVING_CLUSTER,
                        world -> world.others.put("i-old1", State.RUNNING)),
                doubt("another new cluster has a claim", RestoreGuard.UNCONTESTED, Reason.CONTESTED, world -> {
                    world.others.put("i-7", State.RUNNING);
                    world.claims.add(new ClusterMarker("other", world.at, Set.of("i-7")));
                }),
                doubt(
                        "its own claim is gone",
                        RestoreGuard.UNCONTESTED,
                        Reason.CONTESTED,
                        world -> world.claims.clear()),
                doubt(
                        "another launcher has the lock",
                        RestoreGuard.LOCK,
                        Reason.LOCKED,
                        world -> world.locked = false));
    }

    private static Arguments doubt(
            String name,
            RestoreGuard guard,
            @org.jspecify.annotations.Nullable Reason reason,
            Consumer<LostClusterWorld> change) {
        return Arguments.of(name, guard, Optional.ofNullable(reason), change);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("doubts")
    void isHeldBackByOneGuardOnly(
            String name, RestoreGuard guard, Optional<Reason> reason, Consumer<LostClusterWorld> change) {
        LostClusterWorld world = new LostClusterWorld();
        change.accept(world);

        RestoreDecision decision = RestoreGuard.decide(world.observed());

        assertEquals(reason, decision instanceof Blocked blocked ? Optional.of(blocked.reason()) : Optional.empty());
        assertEquals(reason.isEmpty(), decision instanceof Settled);
        assertInstanceOf(
                Restore.class,
                RestoreGuard.decide(world.observed(), EnumSet.complementOf(EnumSet.of(guard))),
                name + " without " + guard);
    }

    @Test
    void waitsForTwoIntervalsWhereTheFateOfTheStoresClusterIsUnknown() {
        LostClusterWorld world = new LostClusterWorld();
        world.others.clear();

        RestoreDecision early = RestoreGuard.decide(world.observed());
        world.at = world.at.plus(world.interval.multipliedBy(2));

        assertEquals(
                Reason.LIVING_CLUSTER, assertInstanceOf(Blocked.class, early).reason());
        assertInstanceOf(Restore.class, RestoreGuard.decide(world.observed()));
    }

    @Test
    void takesTheNextOlderSnapshotForADamagedOneOnlyByAuto() {
        LostClusterWorld world = new LostClusterWorld();
        world.damaged.add(world.snapshots.getFirst().name());

        assertEquals(new Restore(world.snapshots.get(1)), RestoreGuard.decide(world.observed()));
        world.mode = RecoveryMode.ADVISE;
        assertEquals(
                new Blocked(
                        Reason.DAMAGED,
                        List.of(world.snapshots.getFirst().name().toString())),
                RestoreGuard.decide(world.observed()));
    }

    @Test
    void restoresNothingThatCantBeVerified() {
        LostClusterWorld world = new LostClusterWorld();
        world.snapshots.forEach(snapshot -> world.damaged.add(snapshot.name()));

        assertEquals(
                Reason.DAMAGED,
                assertInstanceOf(Blocked.class, RestoreGuard.decide(world.observed()))
                        .reason());
    }

    @Test
    void neverDoesHarmInAnyWorld() {
        int restored = 0;
        for (int seed = 0; seed < WORLDS; seed++) {
            LostClusterWorld world = LostClusterWorld.random(new Random(seed));
            if (RestoreGuard.decide(world.observed()) instanceof Restore restore) {
                restored++;
                assertEquals(List.of(), world.harm(restore), "seed " + seed);
            }
        }
        assertTrue(restored > WORLDS / 100, restored + " worlds are restored");
    }

    @ParameterizedTest
    @EnumSource
    void doesHarmInSomeWorldWithout(RestoreGuard guard) {
        Set<RestoreGuard> others = EnumSet.complementOf(EnumSet.of(guard));

        assertTrue(Stream.iterate(0, seed -> seed + 1)
                .limit(WORLDS)
                .map(seed -> LostClusterWorld.random(new Random(seed)))
                .anyMatch(world -> RestoreGuard.decide(world.observed(), others) instanceof Restore restore
                        && !world.harm(restore).isEmpty()));
    }

    @Test
    void readsTheMarkersThatItWrites() {
        List<ClusterMarker> markers = List.of(
                new ClusterMarker("one", LostClusterWorld.NOW, Set.of("i-1", "i-2")),
                new ClusterMarker("two", LostClusterWorld.NOW, Set.of()));

        assertEquals(markers, ClusterMarker.read(Optional.of(ClusterMarker.text(markers))));
        assertEquals(List.of(), ClusterMarker.read(Optional.of("\n")));
    }
}

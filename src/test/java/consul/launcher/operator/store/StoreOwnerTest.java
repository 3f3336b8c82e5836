package consul.launcher.operator.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Environment;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.aws.Ec2Instances;
import consul.launcher.operator.store.StoreOwner.Server;
import consul.launcher.testkit.AgentReports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which cluster may change a store.
final class StoreOwnerTest {
    private static final Instant NOW = Instant.parse("2026-12-17T12:00:00Z");
    private static final String ACCOUNT = "111122223333";

    @ParameterizedTest
    @CsvSource({
        "1 2 3, 1 2 3, true",
        "1 2 3, 2 3 4, true",
        "1 2 3, 3 4 5, false",
        "1 2 3, 4 5 6, false",
        "1 2, 2, true",
        "1 2 3 4 5 6, 4 5 6, true"
    })
    void continuesInAClusterWithHalfOfItsServers(String recorded, String alive, boolean continues) {
        assertEquals(continues, owner(servers(recorded)).continuesIn(servers(alive)));
    }

    @Test
    void takesNoServerThatLostItsDataForTheOwners() {
        StoreOwner owner = owner(servers("1"));

        assertTrue(owner.continuesIn(List.of(emptySince(NOW.minusSeconds(1)))));
        assertFalse(owner.continuesIn(List.of(emptySince(NOW.plusSeconds(1)))));
        assertFalse(owner.continuesIn(List.of(server("raft-new", "i-00000001", "10.0.0.1"))));
    }

    @ParameterizedTest
    @CsvSource({"i-00000001, i-00000009, false", "i-00000001, laptop, false", "server, renamed, true"})
    void takesNoCopyOfAnInstancesDiskForTheOwner(String recorded, String now, boolean continues) {
        StoreOwner owner = owner(List.of(server("raft-1", recorded, "10.0.0.1")));

        assertEquals(continues, owner.continuesIn(List.of(server("raft-1", now, "10.0.0.9"))));
    }

    @Test
    void goesByInstancesAndNotByNodeNamesInAMarkerWithoutRaftIds() {
        assertTrue(withoutRaftIds("i-00000001").continuesIn(servers("1")));
        assertFalse(withoutRaftIds("server").continuesIn(List.of(server("raft-1", "server", "10.0.0.1"))));
    }

    /// The owner has the servers 1 to 3, and this cluster 3 to 5. Gossip shows the servers from 1 on so.
    @ParameterizedTest
    @CsvSource({"LEFT, true", "LEFT LEFT ALIVE, true", "LEFT FAILED, false", "LEFT ALIVE, false", "FAILED, false"})
    void wasReplacedOnlyIfEachOfItsOtherServersInGossipHasLeft(String statuses, boolean wasReplaced) {
        List<Member> gossip = new ArrayList<>();
        for (String status : statuses.split(" ", -1)) {
            Map<String, String> tags = Map.of("id", "raft-" + (gossip.size() + 1));
            gossip.add(new Member("server", "10.0.0.1", 8301, Member.Status.valueOf(status), tags));
        }

        assertEquals(wasReplaced, owner(servers("1 2 3")).wasReplacedBy(servers("3 4 5"), gossip));
        assertFalse(owner(servers("7")).wasReplacedBy(servers("3 4 5"), gossip));
    }

    /// The owner has two servers. `-` is an instance that EC2 doesn't know.
    @ParameterizedTest
    @CsvSource({
        "TERMINATED TERMINATED, false, true",
        "TERMINATED -, false, true",
        "- -, false, false",
        "- -, true, true",
        "TERMINATED RUNNING, true, false",
        "TERMINATED STOPPED, true, false",
        "- SHUTTING_DOWN, true, false"
    })
    void isLostOnlyIfNoInstanceOfItIsLeft(String states, boolean isQuiet, boolean isLost) {
        List<Ec2Instance> known = new ArrayList<>(List.of(instance(4, State.RUNNING)));
        String[] words = states.split(" ", -1);
        for (int i = 0; i < words.length; i++) {
            if (!words[i].equals("-")) {
                known.add(instance(i + 1, State.valueOf(words[i])));
            }
        }

        assertEquals(isLost, owner(servers("1 2")).isLost(servers("4"), new Instances(known), isQuiet));
    }

    @ParameterizedTest
    @CsvSource({"tag:a region:b, true", "tag:a, false", "region:b, false"})
    void isLostAtOnceInItsOwnAccountOnlyIfItHasATagAndARegion(String scope, boolean isLost) {
        StoreOwner owner = StoreOwner.of("owner", NOW, servers("1"), Set.of(scope.split(" ")), Duration.ofHours(1));
        Instances ec2 = new Instances(List.of(instance(4, State.RUNNING).inAccount(ACCOUNT)));

        assertEquals(isLost, owner.inAccount(ACCOUNT).isLost(servers("4"), ec2, /* isQuiet= */ false));
    }

    @Test
    void isNotLostInItsOwnAccountWhileAnInstanceOfItIsLeft() {
        Instances ec2 =
                new Instances(List.of(instance(4, State.RUNNING).inAccount(ACCOUNT), instance(2, State.STOPPED)));

        assertFalse(owner(servers("1 2")).inAccount(ACCOUNT).isLost(servers("4"), ec2, /* isQuiet= */ false));
    }

    @Test
    void isNotLostByItsQuietIfEc2CannotTell() {
        StoreOwner owner = owner(servers("1"));
        Instances withoutOwner = new Instances(List.of(instance(4, State.RUNNING)));

        assertFalse(owner.isLost(servers("4"), AwsFailure.incomplete("denied"), true));
        assertFalse(owner.isLost(servers("4"), new Instances(List.of()), true), "an answer of another account");
        assertFalse(withoutRaftIds("server").isLost(servers("4"), withoutOwner, true), "an owner outside EC2");
    }

    @ParameterizedTest
    @CsvSource({"10.0.0.1, false, true", "10.0.0.9, false, false", "10.0.0.9, true, true"})
    void isLostAtOnceOnlyIfANewServerOnItsInstanceHasItsAddress(String address, boolean isQuiet, boolean isLost) {
        List<Server> servers = List.of(server("raft-new", "i-00000001", address));
        Instances ec2 = new Instances(List.of(instance(1, State.RUNNING)));

        assertEquals(isLost, owner(servers("1")).isLost(servers, ec2, isQuiet));
    }

    @Test
    void readsWhatItWritesInLinesThatAReaderOfMarkersSkips(@TempDir Path directory) throws IOException {
        var store = new FileSnapshotStore(directory);
        StoreOwner owner = owner(servers("1 2 3")).inAccount(ACCOUNT);

        owner.write(store);

        assertEquals(Optional.of(owner), StoreOwner.read(store));
        assertEquals(2, ClusterMarker.read(store.readText(ClusterMarker.OWNER)).size());
    }

    @ParameterizedTest
    @CsvSource({"garbage", "ÿþ", "some other text"})
    void takesNoDamagedMarkerForAStoreWithoutAnOwner(String text, @TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve(ClusterMarker.OWNER), text, ISO_8859_1);

        assertThrows(SnapshotException.class, () -> StoreOwner.read(new FileSnapshotStore(directory)));
    }

    @ParameterizedTest
    @CsvSource({
        "'a b,c', eu-west-1b, true",
        "'a b,c', eu-west-1-ham-1a, true",
        "'a b,c', eu-west-2a, false",
        "a, eu-west-1a, false"
    })
    void hasASuccessorOnlyWithItsTagAndInItsRegion(String tag, String zone, boolean maySucceed) {
        assertEquals(maySucceed, owner(servers("1")).isWithin(scope(tag, zone)));
        assertTrue(withoutRaftIds("i-00000001").isWithin(scope(tag, zone)), "a marker without a scope");
    }

    private static Set<String> scope(String tag, String zone) {
        Settings settings = Settings.read(new Environment(Map.of("TAG_KEY", "Role", "TAG_VALUE", tag)));
        AgentReport agent = AgentReports.of(
                "i-00000001",
                "raft-1",
                "",
                AgentReport.NO_RAFT_DATA,
                "",
                "server",
                "dc1",
                Map.of("availability-zone", zone));
        return StoreOwner.scopeOf(settings, agent.agent());
    }

    private static StoreOwner owner(List<Server> servers) {
        return StoreOwner.of("owner", NOW, servers, scope("a b,c", "eu-west-1a"), Duration.ofHours(1));
    }

    private static StoreOwner withoutRaftIds(String server) {
        return new StoreOwner(
                new ClusterMarker("owner", NOW, Set.of(server)), Set.of(), Set.of(), Set.of(), Optional.empty());
    }

    private static List<Server> servers(String numbers) {
        return Stream.of(numbers.split(" "))
                .map(number -> server("raft-" + number, "i-0000000" + number, "10.0.0." + number))
                .toList();
    }

    private static Server server(String raftId, String instance, String host) {
        return new Server(raftId, instance, host + ":8300", Optional.empty());
    }

    private static Server emptySince(Instant time) {
        return new Server("raft-1", "i-00000001", "10.0.0.1:8300", Optional.of(time));
    }

    private static Ec2Instance instance(int number, State state) {
        return Ec2Instances.of("i-0000000" + number, state, Optional.empty());
    }
}

package consul.launcher.operator.join;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.servers.ConsulAgents;
import consul.launcher.common.json.Json;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.protocol.Message;
import consul.launcher.common.protocol.Need;
import consul.launcher.common.protocol.Next;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.aws.Ec2Instances;
import consul.launcher.operator.cluster.ClusterObserver;
import consul.launcher.operator.task.Step;
import consul.launcher.testkit.DutyDriver;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.MockServers;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.testkit.TaggedInstances;
import consul.launcher.watch.duty.DutyProfile;
import consul.launcher.watch.duty.DutyProfiles;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RejoinTaskTest {

    @AutoClose
    private final FakeAgent own = new FakeAgent("9", 9);

    @AutoClose
    private final FakeAgent stranger = new FakeAgent("2", 2);

    private final RecordedLog log = new RecordedLog();
    private final ConsulClient agent = own.open();
    private volatile Instant now = Instant.EPOCH;
    private List<Ec2Instance> instances = List.of(
            instance("i-00000001", "10.0.0.1", Ec2Instance.State.RUNNING),
            instance("i-00000002", "10.0.0.2", Ec2Instance.State.RUNNING),
            instance("i-00000003", "10.0.0.3", Ec2Instance.State.STOPPED),
            instance("i-00000009", "10.0.0.9", Ec2Instance.State.RUNNING));
    private int asked;
    private DutyDriver rejoin = rejoin(AgentRole.SERVER, 0);

    private DutyDriver rejoin(AgentRole role, int servers) {

        own.members = List.of(own.as(Member.Status.ALIVE), member("i-00000001", "10.0.0.1", Member.Status.ALIVE, true));
        DutyProfile profile = DutyProfiles.of(role, Set.of(Duty.REJOIN), servers, own.name, 1);
        return new DutyDriver(profile, task(1), new ConsulAgents(agent, this::open), () -> now, log.log());
    }

    private RejoinTask task(double chance) {
        TaggedInstances ec2 = this::tagged;
        ClusterObserver observer =
                new ClusterObserver(Optional.of(own.name), new ConsulAgents(agent, this::open), ec2, () -> now);
        return new RejoinTask(new ServerJoiner(observer, agent, this::open), () -> chance);
    }

    private ConsulClient open(String host) {
        return host.equals(stranger.ip) ? stranger.open() : stranger.open().at("127.0.0.99");
    }

    private static Member member(String name, String address, Member.Status status, boolean server) {
        return new Member(name, address, 8301, status, Map.of("role", server ? "consul" : "node"));
    }

    private DescribeInstancesResult tagged() {
        asked++;
        return new DescribeInstancesResult.Instances(instances);
    }

    private static Ec2Instance instance(String id, String address, Ec2Instance.State state) {
        return Ec2Instances.of(id, state, Optional.of(address));
    }

    @Test
    void searchesForAClientOnlyIfItKnowsNoLivingServer() {
        own.isServer = false;
        rejoin = rejoin(AgentRole.CLIENT, 0);
        pollForAMinute(false);
        assertEquals(0, asked);

        own.members = List.of(own.as(Member.Status.ALIVE));
        pollForAMinute(false);
        assertEquals(2, own.asked("PUT /v1/agent/join/"));
    }

    @Test
    void asksNobodyWhileAClientHasALeader() {
        rejoin = rejoin(AgentRole.CLIENT, 0);
        for (int i = 0; i < 100; i++) {
            poll(true, Duration.ofMinutes(1));
        }
        assertEquals(List.of(), own.asked);
        assertEquals(0, asked);
        assertEquals("", log.toString());
    }

    @Test
    void asksNoEc2WhileAServerSeesOthers() {
        rejoin = rejoin(AgentRole.SERVER, 3);
        for (int i = 0; i < 100; i++) {
            poll(true, Duration.ofSeconds(30));
        }
        assertEquals(Set.of("/v1/agent/members"), own.askedOnce());
        assertEquals(0, asked);
        assertEquals("", log.toString());
    }

    @Test
    void asksNobodyForTheOnlyServerOfACluster() {
        rejoin = rejoin(AgentRole.SERVER, 1);
        own.members = List.of(own.as(Member.Status.ALIVE));
        for (int i = 0; i < 100; i++) {
            poll(true, Duration.ofMinutes(1));
        }
        assertEquals(List.of(), own.asked);
        assertEquals(0, asked);
    }

    @Test
    void leavesAnElectionTheTimeItNeeds() {
        poll(false, Duration.ZERO);
        poll(false, Duration.ofSeconds(15));
        assertEquals(0, asked);
    }

    @Test
    void joinsWhomItDoesNotKnowAndNeverItself() {
        pollForAMinute(false);

        assertEquals(1, own.asked("PUT"));
        assertEquals(1, own.asked("PUT /v1/agent/join/10.0.0.2%3A8301"));
        log.assertHas("no leader: joined i-00000002 at 10.0.0.2, found by tag\n");
    }

    /// EC2 shows the first private IPv4 address, and the agent advertises an IPv6 one, or that of a
    /// second interface. It may also have been given another name than its instance's.
    @Test
    void neverJoinsItselfByAnAddressThatItDoesNotAdvertise() {
        own.ip = "10.0.1.9";
        own.members = List.of(member("given", "10.0.1.9", Member.Status.ALIVE, true));
        pollForAMinute(false);

        assertEquals(0, own.asked("PUT /v1/agent/join/10.0.0.9"));
        assertEquals(1, own.asked("PUT /v1/agent/join/10.0.0.2"));
    }

    @Test
    void joinsAtThePortOfGossipThatItsOwnClusterHas() {
        own.gossipPort = 9301;
        pollForAMinute(false);

        assertEquals(1, own.asked("PUT /v1/agent/join/10.0.0.2%3A9301"));
    }

    @Test
    void joinsNewcomersToAServerThatLeadsAlone() {
        rejoin = rejoin(AgentRole.SERVER, 3);
        own.configuration = List.of(own.asVoter());
        own.members = List.of(
                own.as(Member.Status.ALIVE),
                member("i-00000001", "10.0.0.1", Member.Status.FAILED, true),
                member("i-0000000c", "10.0.0.12", Member.Status.ALIVE, false));
        pollForAMinute(true);

        assertEquals(1, own.asked("PUT /v1/agent/join/10.0.0.2%3A8301"));
        log.assertHas("no other server in sight: joined i-00000002 at 10.0.0.2, found by tag\n");
    }

    /// What the other one is in: `own` is the same cluster, `none` that of a newcomer, and `silent` tells nothing.
    @ParameterizedTest
    @CsvSource({"other, 10.0.0.2:8300, 0", "none, 10.0.0.77:8300, 0", "own, 10.0.0.2:8300, 1", "silent, '', 0"})
    void joinsAServerThatHoldsDataOnlyToItsOwnCluster(String cluster, String leader, int joins) {
        own.configuration = cluster.equals("own") ? List.of(own.asVoter(), stranger.asVoter()) : List.of(own.asVoter());
        stranger.configuration = switch (cluster) {
            case "own" -> own.configuration;
            case "other" -> List.of(stranger.asVoter());
            default -> List.of();
        };
        stranger.leader = leader;
        stranger.down = cluster.equals("silent");
        pollForAMinute(false);

        assertEquals(joins, own.asked("PUT"));
        assertEquals(joins == 0, log.has("i-00000002 at 10.0.0.2, is of another cluster or doesn't say"));
    }

    @ParameterizedTest
    @CsvSource({"id-2, 1", "id-of-an-earlier-server, 0"})
    void joinsARemovedServerByTheRaftIdsOfItsFormerPeersAndNotByTheirAddresses(String formerPeer, int joins) {
        own.configuration = List.of(new RaftServer(formerPeer, stranger.raftAddress(), true));
        stranger.configuration = List.of(stranger.asVoter());
        stranger.leader = stranger.raftAddress();

        pollForAMinute(false);

        assertEquals(joins, own.asked("PUT"));
    }

    @Test
    void saysWhichRuleTheTokenLacks() {
        own.denied.add("/v1/agent/members");
        pollForAMinute(false);

        assertEquals(0, asked);
        log.assertHas("the token needs node_prefix \"\" { policy = \"read\" }");
    }

    @Test
    void searchesAtLeastOnceAMinuteAndSaysTheSameOnce() {
        for (int minute = 0; minute < 60; minute++) {
            int before = asked;
            for (int second = 0; second < 60; second += 5) {
                poll(false, Duration.ofSeconds(5));
            }
            assertTrue(asked > before, "minute " + minute);
        }

        assertEquals(1, log.count("\n"));
    }

    /// The joins of these instances take Consul its whole timeout.
    @ParameterizedTest
    @ValueSource(ints = {1, 4, 7})
    void triesTheHealthyServerBehindInstancesThatHang(int hanging) {
        rejoin = rejoin(AgentRole.CLIENT, 0);
        own.members = List.of(member(own.name, own.ip, Member.Status.ALIVE, false));
        instances = IntStream.rangeClosed(0, hanging)
                .mapToObj(number -> instance("i-0000001" + number, "10.0.1." + number, Ec2Instance.State.RUNNING))
                .toList();
        String healthy = "PUT /v1/agent/join/10.0.1." + hanging;
        own.onAsked = question -> {
            if (question.startsWith("PUT") && !question.startsWith(healthy)) {
                pass(Duration.ofSeconds(10));
            }
        };

        for (int round = 0; round < hanging; round++) {
            pollForAMinute(false);
        }

        assertTrue(own.asked(healthy) > 0, own.asked::toString);
    }

    @Test
    void spreadsAFleetOverTheSecondHalfOfEachPause() {
        assertEquals(new Next.After(Duration.ofSeconds(10)), next(0, 0));
        assertEquals(new Next.After(Duration.ofSeconds(20)), next(0, 1));
        assertEquals(new Next.After(Duration.ofMillis(22_500)), next(50, 0));
        assertEquals(new Next.After(Duration.ofSeconds(45)), next(50, 1));
    }

    private Next next(int earlierCalls, double chance) {
        Need need = new Need(Need.Cause.NO_LEADER, now);
        Message.Call call = new Message.Call(Duty.REJOIN, need, earlierCalls, Optional.empty(), Json.newObject());
        return task(chance).run(new Step(call, log.log()));
    }

    @Test
    void takesAFailedMemberForAStrangerAndNoneBecauseOfItsOtherAddress() {
        own.members = List.of(
                own.as(Member.Status.ALIVE),
                member("i-00000001", "10.0.0.1", Member.Status.FAILED, true),
                member("i-00000002", "fd00::2", Member.Status.ALIVE, true));
        pollForAMinute(false);

        assertEquals(1, own.asked("PUT"));
        assertEquals(1, own.asked("PUT /v1/agent/join/10.0.0.1%3A8301"));
    }

    private void pollForAMinute(boolean leader) {
        poll(leader, Duration.ZERO);
        poll(leader, Duration.ofMinutes(1));
    }

    private void pass(Duration time) {
        Instant later = now.plus(time);
        now = later;
    }

    private void poll(boolean leader, Duration later) {
        pass(later);
        rejoin.poll(leader ? "10.0.0.1:8300" : "");
    }

    @Test
    void passesOnConsulsReasonOnce() {
        instances = IntStream.range(20, 27)
                .mapToObj(number -> instance("i-000000" + number, "10.0.0." + number, Ec2Instance.State.RUNNING))
                .toList();
        own.onAsked = question -> {
            String path = question.replace("PUT ", "");
            if (path.startsWith("/v1/agent/join/")) {
                own.next.put(path, MockServers.reply(500, "Failed to join " + path + ":\n\twrong datacenter 'shop'"));
            }
        };

        for (int minute = 0; minute < 4; minute++) {
            pollForAMinute(false);
        }

        log.assertHas("8301: wrong datacenter 'shop'");
        assertEquals(1, log.count("can't join yet"), log::toString);
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 7})
    void saysOnceThatNoServerCanBeJoined(int servers) {
        instances = IntStream.range(20, 20 + servers)
                .mapToObj(number -> instance("i-000000" + number, "10.0.0." + number, Ec2Instance.State.RUNNING))
                .toList();

        own.denied.add("/v1/agent/join");

        for (int minute = 0; minute < 4; minute++) {
            pollForAMinute(false);
        }

        assertEquals(1, log.count("can't join"), log::toString);
    }
}

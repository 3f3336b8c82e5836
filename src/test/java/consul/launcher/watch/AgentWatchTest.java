package consul.launcher.watch;

import static consul.launcher.testkit.MockServers.reply;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.command.AgentRole;
import consul.launcher.config.Environment;
import consul.launcher.config.LeaveMode;
import consul.launcher.config.MetadataSettings;
import consul.launcher.consul.ConsulClient;
import consul.launcher.consul.ExpectedNode;
import consul.launcher.consul.Member;
import consul.launcher.consul.RaftServer;
import consul.launcher.health.Feature;
import consul.launcher.metadata.TerminationNotices;
import consul.launcher.process.AgentControl;
import consul.launcher.process.SupervisorListener.Way;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.RecordedLog;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import mockwebserver3.MockResponse;
import mockwebserver3.SocketEffect;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The watch beside an agent and an EC2 that say what the test wants. Its pauses pass at once.
final class AgentWatchTest {

    private static final String LEADER = "/v1/status/leader";
    private static final String MEMBERS = "/v1/agent/members";
    private static final String AUTHORIZE = "/v1/internal/acl/authorize";
    private static final String LEADER_READ = "/v1/catalog/service/consul-launcher-none?leader";
    private static final String PEER = "/v1/operator/raft/peer";
    private static final String SPOT = "/latest/meta-data/spot/instance-action";
    private static final String LIFECYCLE = "/latest/meta-data/autoscaling/target-lifecycle-state";

    @TempDir
    Path directory;

    /// The agent, and the metadata service of its instance.
    @AutoClose
    private final FakeAgent agent = new FakeAgent("1", 1);

    private String ownNodeId = agent.id;
    private final Queue<AgentWatch> watches = new ConcurrentLinkedQueue<>();
    private final Queue<Duration> pauses = new ConcurrentLinkedQueue<>();
    private final RecordedLog log = new RecordedLog();
    private final AtomicInteger ends = new AtomicInteger();
    private final Queue<Way> ways = new ConcurrentLinkedQueue<>();
    private final Queue<Boolean> leaderSeenByQuorum = new ConcurrentLinkedQueue<>();
    private boolean watchesQuorum;
    private Set<Feature> features = Set.of();

    /// What the autoscaling group is told, where there is a hook.
    private final Queue<String> toldToGroup = new ConcurrentLinkedQueue<>();
    private boolean hasHooks;

    /// The number of polls after which the watch stands still.
    private volatile int maxPolls = Integer.MAX_VALUE;

    /// What goes wrong, and where.
    private volatile Runnable whenOpened = () -> {};
    private volatile Runnable whenPollingTheQuorum = () -> {};
    private volatile Runnable whenTheInstanceEnds = () -> {};
    private volatile Runnable whenAThreadStarts = () -> {};
    private volatile Runnable whenLogging = () -> {};

    @BeforeEach
    void start() {
        agent.keys.put("/latest/api/token", "AQAEAFakeTokenForTests==");
        agent.leader = "10.0.0.2:8300";
        agent.members = List.of(agent.as(Member.Status.ALIVE));
    }

    @AfterEach
    void stop() {
        watches.forEach(AgentWatch::stopped);
    }

    private AgentWatch watch(AgentRole role) {
        return watch(role, LeaveMode.AUTO);
    }

    private AgentWatch watch(AgentRole role, LeaveMode setting) {
        AgentWatch watch = new AgentWatch(
                role,
                setting,
                dependencies(),
                new ReadyFile(directory, "", InstantSource.system()),
                Duration.ofMinutes(1),
                pause -> {
                    pauses.add(pause);
                    if (pauses.size() == maxPolls) {
                        new CountDownLatch(1).await();
                    }
                    Thread.sleep(5);
                },
                (name, work) -> {
                    whenAThreadStarts.run();
                    Thread.ofPlatform().daemon().name(name).start(work);
                },
                log.log(() -> whenLogging.run()));
        watches.add(watch);
        AgentControl control = new AgentControl() {
            @Override
            public void stop() {
                throw new AssertionError("nobody stops it");
            }

            @Override
            public void start() {
                throw new AssertionError("nobody starts it");
            }
        };
        watch.started(
                () -> {
                    ends.incrementAndGet();
                    whenTheInstanceEnds.run();
                },
                control);
        return watch;
    }

    private AgentWatch.Dependencies dependencies() {
        return new AgentWatch.Dependencies() {
            @Override
            public ConsulClient agent() {
                whenOpened.run();
                return agent.own(new ExpectedNode(Optional.of(ownNodeId), directory));
            }

            @Override
            public Set<Feature> features() {
                return features;
            }

            @Override
            public Optional<TerminationNotices> notices() {
                Environment environment = new Environment(
                        Map.of("AWS_METADATA_SERVICE_TIMEOUT", "30", "AWS_EC2_METADATA_SERVICE_ENDPOINT", agent.url()));
                return Optional.of(new TerminationNotices(MetadataSettings.from(environment)));
            }

            @Override
            public Optional<LifecycleHooks> hooks(ConsulClient client) {
                LifecycleHooks hooks = new LifecycleHooks(
                        Optional.of("in"),
                        Optional.of("out"),
                        3,
                        client,
                        (operation, hook) -> {
                            toldToGroup.add(operation + " " + hook);
                            return true;
                        },
                        InstantSource.system(),
                        log.log());
                return Optional.of(hooks).filter(_ -> hasHooks);
            }

            @Override
            public Optional<AgentWatch.Quorum> quorum(ConsulClient client, AgentControl control) {
                AgentWatch.Quorum quorum = status -> {
                    leaderSeenByQuorum.add(status.hasLeader());
                    whenPollingTheQuorum.run();
                };
                return watchesQuorum ? Optional.of(quorum) : Optional.empty();
            }
        };
    }

    private Path ready() {
        return directory.resolve(ReadyFile.NAME);
    }

    /// By any method.
    private long asked(String path) {
        return agent.asked.stream().filter(question -> question.endsWith(path)).count();
    }

    /// Until the watch has polled that often again.
    private void awaitPolls(int count) {
        long before = asked(LEADER);
        Eventually.until(count + " polls", () -> asked(LEADER) >= before + count);
    }

    private void awaitNotice() {
        Eventually.until("the end to be told", () -> ends.get() > 0);
    }

    private void awaitLog(String text) {
        Eventually.until(() -> text + " in " + log, () -> log.has(text));
    }

    private void assertWays(Way... expected) {
        assertEquals(List.of(expected), List.copyOf(ways));
    }

    @Test
    void keepsTheAnswerToHealthChecks() {
        AgentWatch watch = watch(AgentRole.CLIENT);
        Eventually.until("the file", () -> Files.exists(ready()));

        agent.leader = "";
        Eventually.until("the file to go", () -> Files.notExists(ready()));

        agent.leader = "10.0.0.3:8300";
        Eventually.until("the file again", () -> Files.exists(ready()));

        watch.stopped();
        Eventually.until("no file without an agent", () -> Files.notExists(ready()));
        assertEquals(2, log.count("ready: the agent knows a leader"));
        assertEquals(1, log.count("not ready: "));
    }

    /// Two contacts with the leader may be 5 s apart, or a server's log is in doubt.
    @ParameterizedTest
    @CsvSource({"CLIENT, false, 5", "SERVER, true, 4"})
    void pollsLessOftenOnceTheAgentIsReady(AgentRole role, boolean quorum, long seconds) {
        agent.down = true;
        watchesQuorum = quorum;
        watch(role);
        awaitPolls(3);
        assertTrue(Files.notExists(ready()));
        assertEquals(Set.of(Duration.ofSeconds(1)), Set.copyOf(pauses));

        agent.down = false;
        Eventually.until("the file", () -> Files.exists(ready()));
        awaitPolls(1);
        pauses.clear();
        awaitPolls(3);
        assertEquals(Set.of(Duration.ofSeconds(seconds)), Set.copyOf(pauses));
        assertEquals(quorum, asked("/v1/health/service/consul-launcher-none?stale") > 0, "the last contact");
    }

    /// What can't leave at the notice may be able to later.
    @Test
    void keepsTellingThatTheInstanceEndsWithoutAskingAgain() {
        watch(AgentRole.SERVER);
        awaitPolls(2);
        assertEquals(0, ends.get());

        agent.keys.put(SPOT, "{\"action\": \"terminate\", \"time\": \"2026-11-22T21:19:28Z\"}");
        awaitNotice();
        long asked = asked(SPOT);
        int before = ends.get();
        Eventually.until("it to be told again", () -> ends.get() > before + 2);
        assertEquals(asked, asked(SPOT), "a notice is kept, and not asked for again");
        log.assertHas("EC2 announces: the Spot instance is to terminate at 2026-11-22T21:19:28Z");
    }

    /// It comes back as it was.
    @Test
    void doesNotTakeHibernationForTheEndAndSaysItOnce() {
        agent.keys.put(SPOT, "{\"action\": \"hibernate\"}");
        watch(AgentRole.SERVER);
        Eventually.until("some checks", () -> asked(SPOT) > 3);

        assertEquals(0, ends.get());
        assertEquals(1, log.count("the Spot instance is to hibernate"));
    }

    @Test
    void asksAnEc2ThatDoesNotAnswerLessAndLess() {
        agent.keys.put("/latest/api/token", "<html>");
        maxPolls = 30;
        watch(AgentRole.SERVER);
        Eventually.until("30 polls", () -> pauses.size() == 30);

        // In the end every half minute, so that a Spot notice, two minutes ahead, is seen in time.
        assertEquals(List.of(1, 2, 4, 7, 11, 16, 22, 29), pollsThatAskEc2());
        assertEquals(1, log.count("can't ask EC2 whether this instance goes away"));
    }

    /// Counted from 1.
    private List<Integer> pollsThatAskEc2() {
        Set<Integer> polls = new TreeSet<>();
        int poll = 0;
        for (String question : agent.asked) {
            if (question.equals(LEADER)) {
                poll++;
            } else if (question.contains("/latest/")) {
                polls.add(poll);
            }
        }
        return List.copyOf(polls);
    }

    @ParameterizedTest
    @EnumSource(AgentRole.class)
    void leavesAStopToConsulWhereTheInstanceStays(AgentRole role) {
        watch(role).decide(ways::add);

        assertWays(Way.SIGNAL);
    }

    /// A server among three healthy ones, whose instance is going away, and which may leave. The one fake agent
    /// answers for the other two as well.
    private void announceTheEndOfAServerThatMayLeave() {
        agent.configuration = List.of(
                agent.asVoter(),
                new RaftServer("id-2", "127.0.0.1:8302", true),
                new RaftServer("id-3", "127.0.0.1:8303", true));
        agent.keys.put(PEER, "");
        agent.keys.put(LIFECYCLE, "Terminated");
    }

    @Test
    void completesTheLaunchHookOfAServerInService() {
        announceTheEndOfAServerThatMayLeave();
        agent.keys.put(LIFECYCLE, "InService");
        hasHooks = true;
        watch(AgentRole.SERVER);
        Eventually.until("the group to be told", () -> !toldToGroup.isEmpty());
        awaitPolls(3);

        assertEquals(List.of("COMPLETE in"), List.copyOf(toldToGroup));
    }

    @Test
    void completesTheTerminationHookOnceTheServerHasLeft() {
        announceTheEndOfAServerThatMayLeave();
        hasHooks = true;
        AgentWatch watch = watch(AgentRole.SERVER);
        awaitNotice();
        log.assertHas("the autoscaling group takes this instance out");

        watch.decide(ways::add);
        Eventually.until("the agent to be told", () -> asked("/v1/agent/leave") == 1);
        Eventually.until("the group to be told to wait", () -> !toldToGroup.isEmpty());
        assertWays(Way.LEAVE);
        assertEquals(List.of("HEARTBEAT out"), List.copyOf(toldToGroup));

        agent.configuration = agent.configuration.subList(1, 3);
        watch.stopped();
        assertEquals(List.of("HEARTBEAT out", "COMPLETE out"), List.copyOf(toldToGroup));
    }

    @Test
    void keepsTheTerminationHookOpenWhileAnotherServerListsThisOne() {
        announceTheEndOfAServerThatMayLeave();
        agent.denied.add(PEER);
        hasHooks = true;
        AgentWatch watch = watch(AgentRole.SERVER);
        awaitNotice();
        watch.decide(ways::add);
        Eventually.until("the agent to be told", () -> asked("/v1/agent/leave") == 1);

        watch.stopped();
        assertFalse(toldToGroup.contains("COMPLETE out"), log::toString);
        awaitLog("is still in the raft configuration");

        agent.configuration = agent.configuration.subList(1, 3);
        Eventually.until("the hook to be completed", () -> toldToGroup.contains("COMPLETE out"));
    }

    @ParameterizedTest
    @CsvSource({"FAILED, 1", "LEFT, 1", "ALIVE, 0"})
    void saysOnceWhatToDoWhereADeadVoterCostsTheQuorum(Member.Status status, int warnings) {
        Member other = new Member("two", "10.0.0.2", 8301, status, Map.of("role", "consul", "id", "id-2"));
        agent.leader = "";
        agent.configuration = List.of(agent.asVoter(), new RaftServer("id-2", "10.0.0.2:8300", true));
        agent.members = List.of(agent.as(Member.Status.ALIVE), other);
        watch(AgentRole.SERVER);
        awaitPolls(45);

        assertEquals(warnings, log.count("only 1 of 2 voters alive; missing: 10.0.0.2:8300"), log::toString);
    }

    @Test
    void isNotReadyWhereTheLeaderIsOutOfReachButTellsTheRecoveryOfThatLeader() {
        agent.onAsked = _ -> agent.next.put(LEADER_READ, reply(500, "No cluster leader"));
        watchesQuorum = true;
        watch(AgentRole.SERVER);
        awaitPolls(3);
        assertTrue(Files.notExists(ready()));
        assertEquals(Set.of(true), Set.copyOf(leaderSeenByQuorum));
        assertEquals(1, log.count("can't reach it: HTTP 500 No cluster leader"), log::toString);

        agent.onAsked = _ -> {};
        Eventually.until("the file", () -> Files.exists(ready()));
    }

    /// Its task may be started again on the same instance.
    @Test
    void completesNoTerminationHookForAServerThatOnlyStops() {
        announceTheEndOfAServerThatMayLeave();
        hasHooks = true;
        AgentWatch watch = watch(AgentRole.SERVER);
        Eventually.until("the group to be told to wait", () -> !toldToGroup.isEmpty());

        watch.stopped();

        assertEquals(List.of("HEARTBEAT out"), List.copyOf(toldToGroup));
    }

    @Test
    void neverLeavesWhereThatIsSaid() {
        announceTheEndOfAServerThatMayLeave();
        AgentWatch watch = watch(AgentRole.SERVER, LeaveMode.NEVER);
        awaitNotice();
        watch.decide(ways::add);

        assertWays(Way.SIGNAL);
        assertEquals(0, asked("/v1/operator/autopilot/health"));
    }

    @ParameterizedTest
    @EnumSource(LeaveMode.class)
    void handsLeadershipOverBeforeEachStopSignal(LeaveMode setting) {
        agent.configuration = List.of(agent.asVoter(), new RaftServer("id-2", "10.0.0.2:8300", true));
        agent.state = "Leader";
        agent.leader = agent.raftAddress();
        agent.onAsked = question -> {
            if (question.endsWith("/transfer-leader")) {
                agent.leader = "10.0.0.2:8300";
            }
        };
        AgentWatch watch = watch(AgentRole.SERVER, setting);
        awaitPolls(1);

        watch.beforeStopSignal();

        log.assertHas("leadership handed over to 10.0.0.2:8300");
    }

    /// `CONSUL_HTTP_ADDR` leads to another agent.
    @ParameterizedTest
    @EnumSource(
            value = LeaveMode.class,
            names = {"AUTO", "ALWAYS"})
    void doesNothingToAnotherAgentThanItsOwnAndSaysItOnce(LeaveMode setting) {
        features = EnumSet.allOf(Feature.class);
        watchesQuorum = true;
        AtomicInteger quorumPolls = new AtomicInteger();
        whenPollingTheQuorum = quorumPolls::incrementAndGet;
        ownNodeId = "another";
        agent.state = "Leader";
        AgentWatch watch = watch(AgentRole.SERVER, setting);
        awaitPolls(30);
        assertTrue(Files.notExists(ready()), "ready by another agent's leader");
        announceTheEndOfAServerThatMayLeave();
        awaitNotice();
        watch.decide(ways::add);
        Eventually.until("the decision", () -> ways.contains(Way.SIGNAL));
        watch.beforeStopSignal();

        assertEquals(0, asked("/v1/agent/leave") + asked("/v1/operator/raft/transfer-leader"));
        assertEquals(0, quorumPolls.get());
        log.assertHas("is not the one that this launcher started: its node id is id-1");
        assertEquals(1, log.count("nothing is done to it"), log::toString);
    }

    /// HTTPS is wanted, or nobody listens.
    @Test
    void saysOnceWhyTheAgentCannotBeAsked() {
        agent.next.put(LEADER, reply(400, ""));
        agent.down = true;
        watch(AgentRole.SERVER);
        awaitPolls(30);

        assertEquals(1, log.count("the agent can't be asked"), log::toString);
        assertTrue(log.has("HTTP 503") && log.has("CONSUL_CACERT"), log::toString);
    }

    /// Learnt in the first polls, not in the incident.
    @Test
    void saysWhichFeatureLacksWhichRuleAndWhenItIsMended() {
        features = EnumSet.complementOf(EnumSet.of(Feature.SNAPSHOTS));
        agent.keys.put(AUTHORIZE, allowed(true, false, false, true));
        watch(AgentRole.SERVER);
        awaitLog("the launcher's token lacks rules: ");
        log.assertHas("leaving at the end of the instance needs agent = \"write\";"
                + " quorum recovery needs node = \"read\";"
                + " finding lost servers by their tag needs agent = \"write\", node = \"read\":"
                + " set CONSUL_HTTP_TOKEN or CONSUL_HTTP_TOKEN_FILE");

        agent.keys.put(AUTHORIZE, allowed(true, true, true, true));
        awaitLog("its token has the rules that are needed");
        long asked = asked(AUTHORIZE);
        awaitPolls(70);
        assertEquals(asked, asked(AUTHORIZE), "idle again");
        assertEquals(1, log.count("lacks rules"), log::toString);
    }

    @Test
    void saysThatConsulDoesNotKnowTheToken() {
        features = EnumSet.of(Feature.RECOVERY);
        agent.next.put(AUTHORIZE, reply(403, "ACL not found"));
        watch(AgentRole.SERVER);
        awaitLog("Consul doesn't know the launcher's token: quorum recovery");
    }

    @ParameterizedTest
    @CsvSource({"200, '[{\"Allow\": true}]'", "404, ''", "401, ACL support disabled", "500, oops"})
    void saysNothingOfRulesWhereNothingIsKnownOfThem(int status, String body) {
        features = EnumSet.of(Feature.RECOVERY);
        agent.next.put(AUTHORIZE, reply(status, body));
        watch(AgentRole.SERVER);
        awaitPolls(3);
        assertEquals(1, asked(AUTHORIZE));
        assertFalse(log.has("[WARN]"), log::toString);
    }

    private static String allowed(boolean agentRead, boolean agentWrite, boolean nodeRead, boolean operatorRead) {
        return Stream.of(agentRead, agentWrite, nodeRead, operatorRead)
                .map(allow -> "{\"Resource\":\"x\",\"Access\":\"y\",\"Allow\":" + allow + "}")
                .collect(Collectors.joining(",", "[", "]"));
    }

    /// Each question for a leader is an error in the log of a client that finds no server.
    @Test
    void doesNotAskAClientForItsLeaderBeforeItSeesAServer() {
        Member client = new Member("n", "10.0.0.9", 8301, Member.Status.ALIVE, Map.of("role", "node"));
        agent.members = List.of(client, agent.as(Member.Status.FAILED));
        watch(AgentRole.CLIENT);
        Eventually.until("some polls", () -> asked(MEMBERS) >= 3);
        assertEquals(0, asked(LEADER));

        agent.members = List.of(client, agent.as(Member.Status.ALIVE));
        Eventually.until("it to be ready", () -> Files.exists(ready()));
        long asked = asked(MEMBERS);
        awaitPolls(3);
        assertEquals(asked, asked(MEMBERS), "one that is ready is only asked for its leader");
    }

    /// The agent doesn't listen yet when it is asked for its members, and does a moment later.
    @Test
    void doesNotAskAClientForItsLeaderWhenItCouldNotAskForMembers() {
        agent.members = List.of(agent.as(Member.Status.FAILED));
        agent.next.put(
                MEMBERS,
                new MockResponse.Builder()
                        .onResponseStart(SocketEffect.ShutdownConnection.INSTANCE)
                        .build());
        watch(AgentRole.CLIENT);
        Eventually.until("some polls", () -> asked(MEMBERS) >= 3);
        assertEquals(0, asked(LEADER));
    }

    @Test
    void asksAClientWhoseMembersAreHiddenLessAndLess() {
        agent.members = List.of();
        agent.leader = "";
        maxPolls = 40;
        watch(AgentRole.CLIENT);
        Eventually.until("40 polls", () -> pauses.size() == 40);
        // At the polls 1, 2, 4, 7, 11, 16, 22, 29 and 37.
        assertEquals(9, asked(LEADER));
    }

    private static void fail(String kind) {
        switch (kind) {
            case "memory" -> throw new OutOfMemoryError("as if");
            case "stack" -> throw new StackOverflowError("as if");
            default -> throw new IllegalStateException("as if");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"memory", "stack", "bug"})
    void goesOnPollingAfterAnyError(String kind) {
        watchesQuorum = true;
        whenPollingTheQuorum = () -> fail(kind);
        whenTheInstanceEnds = () -> fail(kind);
        watch(AgentRole.SERVER);
        awaitPolls(3);
        agent.keys.put(LIFECYCLE, "Terminated");
        Eventually.until("the end to be told again and again", () -> ends.get() > 3);

        agent.leader = "";
        Eventually.until("the file to go", () -> Files.notExists(ready()));
        assertEquals(1, log.count("a bug in watching the agent, please report it: "), log::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"memory", "stack", "bug"})
    void leavesAStopToConsulThoughNothingCanBeWatched(String kind) {
        whenOpened = () -> fail(kind);
        AgentWatch watch = watch(AgentRole.SERVER);
        awaitLog("the agent isn't watched because of a bug");
        watch.decide(ways::add);
        assertWays(Way.SIGNAL);
    }

    @Test
    void leavesAStopToConsulThoughThereIsNoThreadToWatch() {
        whenAThreadStarts = () -> fail("memory");
        watch(AgentRole.SERVER).decide(ways::add);
        assertWays(Way.SIGNAL);
        log.assertHas("the agent isn't watched because of a bug");
    }

    @Test
    void leavesAStopToConsulThoughThereIsNoThreadToDecide() {
        announceTheEndOfAServerThatMayLeave();
        AgentWatch watch = watch(AgentRole.SERVER);
        awaitNotice();
        whenAThreadStarts = () -> fail("memory");
        watch.decide(ways::add);
        assertWays(Way.SIGNAL);
        log.assertHas("a bug in deciding whether to leave, please report it: ");
    }

    /// Not even a line about it can be logged.
    @ParameterizedTest
    @ValueSource(strings = {"memory", "stack", "bug"})
    void leavesAStopToConsulThoughDecidingFails(String kind) {
        announceTheEndOfAServerThatMayLeave();
        AgentWatch watch = watch(AgentRole.SERVER);
        awaitNotice();
        whenLogging = () -> {
            if (Thread.currentThread().getName().equals("leave")) {
                fail(kind);
            }
        };
        watch.decide(ways::add);
        Eventually.until("the decision", () -> !ways.isEmpty());
        assertWays(Way.SIGNAL);
        assertEquals(0, asked("/v1/agent/leave"));
    }
}

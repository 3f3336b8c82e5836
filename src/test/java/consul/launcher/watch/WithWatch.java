package consul.launcher.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.api.ExpectedNode;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.config.CertificateExpiry;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.config.LeaveSignals;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.NodeIdMark;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.settings.LeaveMode;
import consul.launcher.common.settings.MetadataSettings;
import consul.launcher.common.variable.Environment;
import consul.launcher.host.metadata.TerminationNotices;
import consul.launcher.host.process.AgentControl;
import consul.launcher.host.process.SupervisorListener.Way;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.watch.context.WatchedAgent;
import consul.launcher.watch.dispatch.ConsulPause;
import consul.launcher.watch.dispatch.ServerSearch;
import consul.launcher.watch.duty.ApiFeature;
import consul.launcher.watch.duty.DutyProfiles;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/// The watch beside an agent and an EC2 that say what the test wants. Its pauses pass at once.
abstract class WithWatch {

    static final String LEADER = "/v1/status/leader";
    static final String MEMBERS = "/v1/agent/members";
    static final String AUTHORIZE = "/v1/internal/acl/authorize";
    static final String LEADER_READ = "/v1/catalog/service/consul-launcher-none?leader";
    static final String PEER = "/v1/operator/raft/peer";
    static final String SPOT = "/latest/meta-data/spot/instance-action";
    static final String LIFECYCLE = "/latest/meta-data/autoscaling/target-lifecycle-state";

    @TempDir
    Path directory;

    /// The agent, and the metadata service of its instance.
    @AutoClose
    final FakeAgent agent = new FakeAgent("1", 1);

    String ownNodeId = agent.id;
    final Queue<AgentWatch> watches = new ConcurrentLinkedQueue<>();
    final Queue<Duration> pauses = new ConcurrentLinkedQueue<>();
    final RecordedLog log = new RecordedLog();
    final AtomicInteger ends = new AtomicInteger();
    final Queue<Way> ways = new ConcurrentLinkedQueue<>();
    final Set<Duty> duties = EnumSet.noneOf(Duty.class);
    final RecordedOperators operators = new RecordedOperators();
    Set<ApiFeature> features = Set.of();
    List<String> arguments = List.of();
    int expectedServers = 3;

    AgentControl control = new AgentControl() {
        @Override
        public void pause() {
            throw new AssertionError("nobody stops it");
        }

        @Override
        public void resume() {
            throw new AssertionError("nobody starts it");
        }

        @Override
        public void resumeWithout(Set<String> words) {
            resume();
        }
    };
    volatile Instant now = Instant.parse("2026-12-17T12:00:00Z");

    /// The number of polls after which the watch stands still. With such a number, each pause moves the clock on.
    volatile int maxPolls = Integer.MAX_VALUE;

    /// What goes wrong, and where.
    volatile Runnable whenOpened = () -> {};

    volatile Runnable whenTheInstanceEnds = () -> {};
    volatile Runnable whenAThreadStarts = () -> {};
    volatile Runnable whenLogging = () -> {};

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

    AgentWatch watch(AgentRole role) {
        return watch(role, LeaveMode.AUTO);
    }

    AgentWatch watch(AgentRole role, LeaveMode setting) {
        AgentWatch watch = new AgentWatch(
                supervisor -> open(role, supervisor),
                setting,
                Optional.of(new ReadyFile(directory, "", InstantSource.system())),
                new NodeIdMark(new LauncherFiles(directory), /* isNewNode= */ false),
                Duration.ofMinutes(1),
                pause -> {
                    if (maxPolls < Integer.MAX_VALUE) {
                        pass(pause);
                    }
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
        watch.started(
                () -> {
                    ends.incrementAndGet();
                    whenTheInstanceEnds.run();
                },
                control);
        return watch;
    }

    WatchedAgent open(AgentRole role, AgentControl supervisor) {
        whenOpened.run();
        Environment environment = new Environment(
                Map.of("AWS_METADATA_SERVICE_TIMEOUT", "30", "AWS_EC2_METADATA_SERVICE_ENDPOINT", agent.url()));
        LauncherFiles files = new LauncherFiles(directory);
        return new WatchedAgent(
                DutyProfiles.of(role, duties, expectedServers, agent.name, 0),
                agent.own(new ExpectedNode(Optional.of(ownNodeId), directory)),
                files,
                new WatchedAgent.Controls(
                        new ConsulPause(supervisor, files, () -> now, log.log()),
                        operators,
                        () -> new ServerSearch.Unanswered(List.of()),
                        Optional.empty()),
                new WatchedAgent.Reporting(
                        features,
                        _ -> {},
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        new CertificateExpiry(environment, ExplicitSettings.of(arguments))),
                new WatchedAgent.Stopping(
                        LeaveSignals.of(ExplicitSettings.of(arguments), role == AgentRole.SERVER),
                        Optional.of(new TerminationNotices(MetadataSettings.from(environment))),
                        directory),
                new WatchedAgent.ServerStart(
                        /* isNewNode= */ false, /* defersBootstrap= */ false, /* mayRestore= */ false),
                (_, _) -> {},
                () -> now);
    }

    void pass(Duration time) {
        Instant later = now.plus(time);
        now = later;
    }

    Path ready() {
        return directory.resolve(ReadyFile.NAME);
    }

    /// By any method.
    long asked(String path) {
        return agent.asked.stream().filter(question -> question.endsWith(path)).count();
    }

    /// Until the watch has polled that often again.
    void awaitPolls(int count) {
        int before = pauses.size();
        Eventually.until(count + " polls", () -> pauses.size() > before + count);
    }

    void awaitNotice() {
        Eventually.until("the end to be told", () -> ends.get() > 0);
    }

    void awaitLog(String text) {
        Eventually.until(() -> text + " in " + log, () -> log.has(text));
    }

    void assertWays(Way... expected) {
        assertEquals(List.of(expected), List.copyOf(ways));
    }

    /// A server among three healthy ones, whose instance is going away, and which may leave. The one fake agent
    /// answers for the other two as well.
    void announceTheEndOfAServerThatMayLeave() {
        agent.configuration = List.of(
                agent.asVoter(),
                new RaftServer("id-2", "127.0.0.1:8302", true),
                new RaftServer("id-3", "127.0.0.1:8303", true));
        agent.keys.put(PEER, "");
        agent.keys.put(LIFECYCLE, "Terminated");
    }

    static void fail(String kind) {
        switch (kind) {
            case "memory" -> throw new OutOfMemoryError("as if");
            case "stack" -> throw new StackOverflowError("as if");
            default -> throw new IllegalStateException("as if");
        }
    }
}

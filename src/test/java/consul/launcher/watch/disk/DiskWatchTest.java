package consul.launcher.watch.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import consul.launcher.agent.api.ExpectedNode;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.RaftServer;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.RecordedControl;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The leader of three voters, with a `/proc` in which one of its threads waits for the disk.
final class DiskWatchTest {

    private static final String WARNING = "this server's disk has stalled";

    @AutoClose
    private final FakeAgent agent = FakeAgent.at("1", "127.0.0.1", 0);

    @AutoClose
    private final FakeAgent second = FakeAgent.at("2", "127.0.0.1", 0);

    @AutoClose
    private final FakeAgent third = FakeAgent.at("3", "127.0.0.1", 0);

    @TempDir
    private Path proc;

    private final RecordedControl consul = new RecordedControl();
    private final RecordedLog log = new RecordedLog();
    private final CompletableFuture<Void> answers = new CompletableFuture<>();
    private final CompletableFuture<Void> logFlows = new CompletableFuture<>();
    private volatile Instant now = Instant.EPOCH;
    private volatile Runnable duringCheck = () -> {};
    private DiskWatch watch;

    @BeforeEach
    void lead() {
        agent.leader = agent.raftAddress();
        agent.configuration = List.of(agent.asVoter(), atItsPort(second, true), atItsPort(third, true));
        agent.onAsked = this::holdConsistentRead;
        watch = start(Optional.of(Duration.ofSeconds(20)));
    }

    @AfterEach
    void release() {
        answers.complete(null);
        logFlows.complete(null);
    }

    @Test
    void killsOnceAtTheTimeoutAlthoughTheLogHangs() {
        pollFor(17);
        assertEquals(List.of(), agent.asked);

        pollFor(120);

        assertEquals(List.of("kill"), consul.actions);
    }

    @Test
    void onlyWarnsWithoutATimeoutAndSaysWhenItIsOver() {
        watch = start(Optional.empty());
        watch.prepare();
        pollFor(120);
        setThread("S", 2);
        pollFor(5);

        awaitLog("Consul no longer waits");
        assertEquals(1, log.count(WARNING));
        assertEquals(List.of(), agent.asked);
    }

    @Test
    void killsNothingInItsRehearsalEvenIfWritesHang() {
        watch.prepare();

        assertEquals(1, agent.asked("/v1/catalog"));
        assertEquals(List.of(), consul.actions);
    }

    @Test
    void doesNotAddShortStallsUp() {
        for (int wait = 0; wait < 10; wait++) {
            setThread("D", wait);
            pollFor(8);
        }

        assertFalse(watch.hasStalledSince(Instant.EPOCH));
    }

    @Test
    void doesNotCountAPauseOfTheContainer() {
        pollFor(1);
        now = now.plusSeconds(60);
        pollFor(1);

        assertFalse(watch.hasStalledSince(Instant.EPOCH));
    }

    @Test
    void takesNoWaitForAStallWhileTheDiskCompletesWrites() throws IOException {
        long device = (Long) Files.getAttribute(proc, "unix:dev");
        long major = device / 256 % 4096;
        long minor = device % 256 + device / (256 * 4096) * 256;
        for (int sectors = 0; sectors < 10; sectors++) {
            String line = "%4d %7d nvme0n1p1 1 2 3 4 5 6 %d 8 9\n".formatted(major, minor, sectors);
            Files.writeString(proc.resolve("diskstats"), line);
            pollFor(8);
        }

        assertFalse(watch.hasStalledSince(Instant.EPOCH));
    }

    @Test
    void sparesALeaderWhoseStallEndsDuringTheCheck() {
        duringCheck = () -> setThread("S", 2);
        pollFor(30);

        assertEquals(1, agent.asked("/v1/catalog"));
        assertEquals(List.of(), consul.actions);
    }

    @Test
    void waitsUntilAFailedFollowerIsBack() {
        agent.members = List.of(third.as(Member.Status.FAILED));
        assertSparedForLackOfVoters();

        agent.members = List.of(third.as(Member.Status.ALIVE));
        pollFor(30);

        assertEquals(List.of("kill"), consul.actions);
    }

    @Test
    void countsNoFollowerWhosePortIsClosed() {
        var closed = new RaftServer(third.id, "127.0.0.1:1", true);
        agent.configuration = List.of(agent.asVoter(), atItsPort(second, true), closed);

        assertSparedForLackOfVoters();
    }

    @Test
    void countsNoServerWithoutAVote() {
        agent.configuration = List.of(agent.asVoter(), atItsPort(second, false), atItsPort(third, false));

        assertSparedForLackOfVoters();
    }

    @Test
    void sparesAFollower() {
        agent.leader = atItsPort(second, true).address();
        pollFor(120);

        awaitLog(WARNING);
        assertEquals(List.of(), consul.actions);
    }

    @Test
    void namesAMissingRuleAndAsksAgainAfterAMinute() {
        agent.denied.add("/v1/operator");
        pollFor(70);

        awaitLog("the token needs operator = \"read\"");
        assertEquals(1, agent.asked("/v1/operator"));
        assertEquals(List.of(), consul.actions);

        agent.denied.clear();
        pollFor(20);

        assertEquals(List.of("kill"), consul.actions);
    }

    @Test
    void killsALeaderWhoseLogBlocksAlthoughItsTokenWasDeniedAtFirst() {
        setThread("S", 2);
        agent.denied.add("/v1/operator");
        prepareFor(10);
        agent.denied.clear();
        prepareFor(120);

        agent.onAsked = path -> {
            holdConsistentRead(path);
            if (path.startsWith("/v1/operator")) {
                answers.join();
            }
        };
        setThread("D", 3);
        pollFor(21);

        assertEquals(List.of("kill"), consul.actions);
    }

    private void prepareFor(int seconds) {
        for (int i = 0; i < seconds; i += 2) {
            now = now.plusSeconds(2);
            watch.prepare();
        }
    }

    private void assertSparedForLackOfVoters() {
        pollFor(40);

        awaitLog("too few other voters run");
        assertEquals(List.of(), consul.actions);
        assertEquals(0, agent.asked("/v1/catalog"));
    }

    private static RaftServer atItsPort(FakeAgent server, boolean votes) {
        return new RaftServer(server.id, "127.0.0.1:" + server.port(), votes);
    }

    private DiskWatch start(Optional<Duration> timeout) {
        var node = new ExpectedNode(Optional.of(agent.id), proc);
        var server = new DiskWatch.Server(consul, agent.open(), node, Optional.empty());
        var started = new DiskWatch(server, timeout, proc, () -> now, log.log(logFlows::join));
        setThread("S", 0);
        started.poll();
        setThread("D", 1);
        return started;
    }

    private void holdConsistentRead(String path) {
        if (path.endsWith("?consistent")) {
            now = now.plus(DiskStallProbe.PATIENCE);
            duringCheck.run();
            answers.join();
        }
    }

    private void setThread(String state, int switches) {
        Path thread = Unchecked.io(() -> Files.createDirectories(proc.resolve(RecordedControl.PID + "/task/9")));
        String status = "State:\t" + state + "\nvoluntary_ctxt_switches:\t" + switches + "\n";
        Unchecked.io(() -> Files.writeString(thread.resolve("status"), status));
    }

    private void pollFor(int seconds) {
        for (int i = 0; i < seconds; i++) {
            now = now.plusSeconds(1);
            watch.poll();
        }
    }

    private void awaitLog(String text) {
        logFlows.complete(null);
        Eventually.until(text, () -> log.has(text));
    }
}

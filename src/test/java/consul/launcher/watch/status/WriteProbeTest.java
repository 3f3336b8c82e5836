package consul.launcher.watch.status;

import static consul.launcher.testkit.Requests.assertRepeatedAtMost;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.Deadline;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.MockServers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What the probe makes of an agent's answers to its write.
final class WriteProbeTest {
    private static final String TXN = "/v1/txn";
    private static final String WRITE = "PUT " + TXN;
    private static final String LEADER = "10.0.0.2:8300";

    @AutoClose
    private final FakeAgent agent = new FakeAgent("1", 1);

    private Instant now = Instant.EPOCH;
    private final WriteProbe probe = new WriteProbe(agent.open(), WriteProbe.PATIENCE, () -> now);
    private final WriteProbe impatient = new WriteProbe(agent.open(), Duration.ofMillis(400), () -> now);
    private final CompletableFuture<Boolean> release = new CompletableFuture<>();

    @BeforeEach
    void electLeader() {
        agent.leader = LEADER;
    }

    @AfterEach
    void releaseWrites() {
        release.complete(true);
    }

    @Test
    void sendsNoWriteWithoutALeader() {
        assertEquals(new WriteResult.NoLeader(), probe.ask(""));
        assertEquals(List.of(), agent.asked);
    }

    @ParameterizedTest
    @CsvSource({"500, leadership transfer in progress", "429, too many concurrent connections"})
    void repeatsAWriteThatHasFailed(int status, String text) {
        agent.next.put(TXN, MockServers.reply(status, text));

        assertEquals(new WriteResult.Committed(), probe.ask(LEADER));
        assertEquals(2, agent.asked(WRITE));
    }

    @ParameterizedTest
    @CsvSource({
        "429, rate limit exceeded",
        "503, rate limit exceeded",
        "409, Permission denied",
        "403, ACL not found",
        "500, unable to parse remote addr"
    })
    void takesARefusalForNoOutage(int status, String text) {
        agent.next.put(TXN, MockServers.reply(status, text));

        assertEquals(WriteResult.NotChecked.class, probe.ask(LEADER).getClass());
        assertEquals(1, agent.asked(WRITE));
    }

    @Test
    void asksLessAndLessOftenWhileConsulLogsItsRefusal() {
        agent.denied.add(TXN);

        for (int line = 0; line < 30; line++) {
            now = now.plusSeconds(60);
            assertTrue(probe.ask(LEADER).works());
        }

        assertRepeatedAtMost(10, agent.asked(WRITE));
    }

    @Test
    void reportsWritesThatKeepFailing() {
        onWrite(() -> agent.next.put(TXN, MockServers.reply(500, "timed out enqueuing operation")));

        assertEquals(new WriteResult.NoWrite(), impatient.ask(LEADER, new Deadline(Eventually.PATIENCE)));
    }

    @Test
    void keepsOneWriteOpenWhileWritesHang() {
        onWrite(release::join);

        for (int line = 0; line < 3; line++) {
            Eventually.until("an outage", () -> impatient.ask(LEADER) instanceof WriteResult.NoWrite);
        }
        assertEquals(1, agent.asked(WRITE));

        release.complete(true);
        Eventually.until("its end", () -> impatient.ask(LEADER).works());
    }

    @Test
    void asksANewLeaderWhileTheWriteToTheOldOneHangs() {
        onWrite(() -> {
            if (agent.leader.equals(LEADER)) {
                agent.leader = "10.0.0.3:8300";
                release.join();
            }
        });

        assertEquals(new WriteResult.Committed(), probe.ask(LEADER));
    }

    @ParameterizedTest
    @CsvSource({"0, 60", "39, 60", "40, 40", "59, 40"})
    void leavesAStatusLineTheTimeToWaitWithinItsMinute(int second, int interval) {
        assertEquals(Duration.ofSeconds(interval), StatusLine.intervalAfter(Instant.ofEpochSecond(600L + second)));
    }

    private void onWrite(Runnable action) {
        agent.onAsked = question -> {
            if (question.equals(WRITE)) {
                action.run();
            }
        };
    }
}

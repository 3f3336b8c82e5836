package consul.launcher.watch.raftlog;

import static consul.launcher.testkit.Requests.assertRepeatedAtMost;
import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.api.RaftServer;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.MockServers;
import consul.launcher.testkit.RecordedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A follower at index 100, whose leader is at 200.
final class RaftLogStallPollTest {

    private static final String WARNING = "stores none of the leader's writes: free its disk if it is full";
    private static final RaftServer LEADER = new RaftServer("id-2", "10.0.0.2:8300", true);

    @AutoClose
    private final FakeAgent agent = new FakeAgent("1", 1);

    @TempDir
    private Path data;

    private final RecordedLog log = new RecordedLog();
    private Instant now = Instant.EPOCH;
    private Instant diskStalledUntil = Instant.MIN;
    private RaftLogStallPoll stall;

    @BeforeEach
    void follow() {
        agent.leader = LEADER.address();
        agent.configuration = List.of(agent.asVoter(), LEADER);
        agent.lastIndexes.put(LEADER.id(), 200L);
        stall = new RaftLogStallPoll(
                new RaftLogStallProbe(agent.open(), data), time -> diskStalledUntil.isAfter(time), now, log.log());
    }

    private void pollFor(int seconds) {
        for (int i = 0; i < seconds / 5; i++) {
            now = now.plusSeconds(5);
            stall.poll(!agent.leader.isEmpty(), now);
        }
    }

    @Test
    void warnsOnceAndSaysWhenItIsOver() {
        pollFor(180);
        assertEquals(1, log.count(WARNING));

        agent.index = 200;
        pollFor(180);
        assertEquals(1, log.count("this server stores the leader's writes again"));
    }

    @Test
    void namesAStalledDiskAndAdvisesARestartOnlyLongAfterIt() {
        diskStalledUntil = now.plusSeconds(180);
        pollFor(200);
        assertEquals(1, log.count("stores none of the leader's writes, since its disk has stalled"));
        assertEquals(0, log.count("restart"));

        pollFor(60);

        assertEquals(1, log.count(WARNING));
    }

    @Test
    void saysNothingOfALogThatTrailsAndGrows() {
        for (int index = 101; index < 110; index++) {
            agent.index = index;
            pollFor(20);
        }

        assertEquals("", log.toString());
    }

    @Test
    void saysNothingIfOnlyAutopilotsFiguresOfItAreOld() {
        agent.index = 200;
        agent.lastIndexes.put(agent.id, 100L);

        pollFor(180);

        assertEquals("", log.toString());
    }

    @Test
    void saysNothingOfANewServer() {
        agent.configuration = List.of(LEADER);

        pollFor(180);

        assertEquals("", log.toString());
    }

    @ParameterizedTest
    @CsvSource({
        "2-190-1798222185000.tmp, part, 0, 0",
        "2-190-1798222185000, whole, 600, 0",
        "2-190-1798222185000.tmp, '', 0, 1",
        "2-190-1798222185000.tmp, part, 600, 1",
        "2-100-1798222185000.tmp, part, 0, 1"
    })
    void sparesAVoterOnlyWhileItReceivesOrLoadsTheLeadersSnapshot(String name, String content, int age, int warnings)
            throws IOException {
        Path snapshot = Files.createDirectories(data.resolve("raft/snapshots").resolve(name));
        Path state = Files.writeString(snapshot.resolve("state.bin"), content);
        Files.setLastModifiedTime(state, FileTime.from(Instant.now().minusSeconds(age)));

        pollFor(180);

        assertEquals(warnings, log.count(WARNING));
    }

    @Test
    void countsNoTimeWithoutALeader() {
        pollFor(20);
        agent.leader = "";
        pollFor(180);
        agent.leader = LEADER.address();
        pollFor(20);

        assertEquals("", log.toString());
    }

    @Test
    void stopsAskingWhileItsTokenLacksTheRule() {
        agent.denied.add("/v1/operator");
        agent.keys.put("/v1/internal/acl/authorize", "[{\"Allow\": false}]");

        pollFor(3 * 3600);

        assertEquals(1, agent.asked("/v1/operator"));
    }

    @Test
    void asksOnlyOnceForItsRuleIfTheAgentForbidsThatQuestion() {
        agent.denied.add("/v1/operator");
        agent.onAsked =
                _ -> agent.next.put("/v1/internal/acl/authorize", MockServers.reply(403, "Access is restricted"));

        pollFor(3600);

        assertEquals(1, agent.asked("POST /v1/internal/acl/authorize"));
    }

    @Test
    void repeatsADeniedRequestLessAndLessOftenIfConsulGivesNoReason() {
        agent.denied.add("/v1/operator");

        pollFor(3600);

        assertRepeatedAtMost(20, agent.asked("/v1/operator"));
    }
}

package consul.launcher.agent.servers;

import static consul.launcher.testkit.MockServers.reply;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.servers.Voters.State;
import consul.launcher.testkit.Answers;
import consul.launcher.testkit.FakeAgent;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A follower that is 10 entries behind its leader, on a clock that only the test and the rule's pauses move.
final class VoterProgressTest {

    private static final String HEALTH = "/v1/operator/autopilot/health";
    private static final String FOLLOWER = "id-2";

    @AutoClose
    private final FakeAgent agent = new FakeAgent("1", 1);

    private Duration now = Duration.ZERO;
    private Runnable afterPause = () -> {};

    private final VoterProgress progress = new VoterProgress(() -> now.toNanos(), pause -> {
        now = now.plus(pause);
        afterPause.run();
    });

    @BeforeEach
    void form() {
        agent.leader = agent.raftAddress();
        agent.configuration = List.of(agent.asVoter(), new RaftServer(FOLLOWER, "10.0.0.2:8300", true));
        agent.lastIndexes.put(FOLLOWER, 90L);
    }

    private State judge(boolean mayWait) {
        Voters voters = Answers.value(progress.judge(agent.open(), () -> mayWait));
        return voters.find(FOLLOWER).orElseThrow().state();
    }

    @Test
    void countsEachVoterOfAnIdleClusterAtTheFirstAnswer() {
        agent.lastIndexes.clear();
        judge(true);
        now = now.plusHours(1);

        assertEquals(State.WORKS, judge(true));
        assertEquals(2, agent.asked(HEALTH));
    }

    @ParameterizedTest
    @CsvSource({"2, WORKS", "7, WORKS", "9, SEEMS_STALLED"})
    void countsAVoterThatTrailsIfItsLogGrows(int afterSeconds, State state) {
        afterPause = () -> {
            agent.index = 100 + now.toMillis();
            agent.lastIndexes.put(FOLLOWER, now.toSeconds() < afterSeconds ? 90L : 91L);
        };

        assertEquals(state, judge(true));
    }

    @Test
    void countsAVoterThatAutopilotFindsSlowOnlyDuringTheWait() {
        afterPause = () -> {
            agent.lastIndexes.put(FOLLOWER, 91L);
            agent.unhealthy.add(FOLLOWER);
        };

        assertEquals(State.WORKS, judge(true));
    }

    @Test
    void neitherCountsNorAwaitsAVoterThatFailsDuringTheWait() {
        afterPause = () -> agent.next.put(HEALTH, reply(429, agent.health().replace("alive", "failed")));

        assertEquals(State.UNHEALTHY, judge(true));
        assertEquals(2, agent.asked(HEALTH));
    }

    @Test
    void countsAVoterThatItselfShowsTheLeadersEntriesWhileAutopilotsFiguresAreOld() {
        try (FakeAgent follower = FakeAgent.at("2", "127.0.0.2", agent.port())) {
            agent.configuration = List.of(agent.asVoter(), follower.asVoter());
            follower.configuration = agent.configuration;
            follower.index = 99;
            assertEquals(State.STALLED, judge(true));

            follower.index = 100;
            assertEquals(State.WORKS, judge(false));
        }
    }

    @Test
    void doesNotCountAVoterThatStallsWhileAnotherIsAwaited() {
        agent.configuration =
                List.of(agent.asVoter(), agent.configuration.getLast(), new RaftServer("id-3", "10.0.0.3:8300", true));
        agent.lastIndexes.put("id-3", 90L);
        agent.lastIndexes.put(FOLLOWER, 100L);
        afterPause = () -> agent.index = 101;

        assertEquals(State.SEEMS_STALLED, judge(true));
    }

    /// Otherwise servers that begin to leave one after the other decide together.
    @ParameterizedTest
    @CsvSource({"100", "1900"})
    void waitsEquallyLongWheneverAutopilotsNextRoundComes(int millis) {
        afterPause = () -> agent.lastIndexes.put(FOLLOWER, now.toMillis() < millis ? 90L : 100L);

        judge(true);

        assertEquals(Duration.ofMillis(2500), now);
    }

    @Test
    void awaitsNoServerWithoutAVote() {
        agent.configuration = List.of(agent.asVoter(), new RaftServer(FOLLOWER, "10.0.0.2:8300", false));

        progress.judge(agent.open(), () -> true);

        assertEquals(1, agent.asked(HEALTH));
    }

    @Test
    void givesNoVerdictIfTheLeaderIsLostDuringTheWait() {
        afterPause = () -> agent.next.put(HEALTH, reply(500, "No cluster leader"));

        assertTrue(progress.judge(agent.open(), () -> true).isRefusedWith(500));
    }

    @ParameterizedTest
    @CsvSource({"3, 90, WORKS", "4, 90, SEEMS_STALLED", "60, 91, WORKS"})
    void goesByAnEarlierObservationWhereItMayNotWait(int seconds, long index, State state) {
        progress.observe(agent.open());
        now = now.plusSeconds(seconds);
        agent.lastIndexes.put(FOLLOWER, index);

        assertEquals(state, judge(false));
    }

    @Test
    void takesNoEarlierGrowthForProofWhereItMayWait() {
        progress.observe(agent.open());
        agent.lastIndexes.put(FOLLOWER, 91L);

        assertEquals(State.SEEMS_STALLED, judge(true));
    }
}

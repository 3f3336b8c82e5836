package consul.launcher.watch.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.common.json.Json;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.protocol.Message;
import consul.launcher.common.protocol.Need;
import consul.launcher.common.protocol.Next;
import consul.launcher.common.time.Timed;
import consul.launcher.watch.duty.AgentState;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class DutyScheduleTest {

    private static final Need NEED = new Need(Need.Cause.LEADING, Instant.EPOCH);
    private static final Need NEW_NEED = new Need(Need.Cause.LEADING, Instant.EPOCH.plusSeconds(1));

    private final JsonNode notes = Json.newObject().put("a", "b");
    private final DutySchedule agenda = new DutySchedule();
    private final Map<Duty, Need> needs = new EnumMap<>(Map.of(Duty.SNAPSHOT, NEED));
    private Instant now = Instant.EPOCH;

    @BeforeEach
    void callOnce() {
        assertEquals(1, takeDue().size());
    }

    @Test
    void callsAgainWhenTheReplySaysSo() {
        reply(new Next.After(Duration.ofHours(1)));

        assertEquals(3600, secondsToNextCall());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void awaitsTheFirstTryUntilTheOperatorRepliesOrFails(boolean fails) {
        assertEquals(true, agenda.awaitsFirstTry(Duty.SNAPSHOT));
        assertEquals(false, agenda.awaitsFirstTry(Duty.TOKENS));

        if (fails) {
            agenda.operatorFailed(now);
        } else {
            reply(new Next.Retry());
        }

        assertEquals(false, agenda.awaitsFirstTry(Duty.SNAPSHOT));
    }

    @Test
    void neverOverlapsTwoStepsOfADuty() {
        needs.put(Duty.SNAPSHOT, NEW_NEED);
        assertEquals(List.of(), takeDue());

        reply(new Next.Done());

        assertEquals(List.of(new Message.Call(Duty.SNAPSHOT, NEW_NEED, 0, Optional.empty(), notes)), takeDue());
    }

    @Test
    void countsTheCallsForANeed() {
        reply(Next.NEXT_POLL);

        assertEquals(1, takeDue().getFirst().earlierCalls());
    }

    @Test
    void isDoneUntilThereIsANewNeed() {
        reply(new Next.Done());
        assertEquals(List.of(), takeDue());
        assertTrue(agenda.isDone(Duty.SNAPSHOT));

        needs.put(Duty.SNAPSHOT, NEW_NEED);
        assertEquals(1, takeDue().size());
        assertFalse(agenda.isDone(Duty.SNAPSHOT));
    }

    @Test
    void retriesWithGrowingPausesUntilAStepSucceeds() {
        for (int pause : List.of(5, 10, 20, 40, 60, 60)) {
            reply(new Next.Retry());
            assertEquals(pause, secondsToNextCall());
        }
        reply(Next.NEXT_POLL);
        takeDue();
        reply(new Next.Retry());
        assertEquals(5, secondsToNextCall());
    }

    @Test
    void restartsWithGrowingPausesThoughEachOperatorAnswersOnce() {
        for (int pause : List.of(2, 4, 8, 16, 32, 60, 60)) {
            reply(Next.NEXT_POLL);
            agenda.operatorFailed(now);
            assertEquals(pause, secondsToNextCall());
        }
    }

    @Test
    void doesNotDelayARecoveryForASnapshotThatCrashed() {
        agenda.operatorFailed(now);
        needs.put(Duty.QUORUM, NEED);

        assertEquals(
                List.of(Duty.QUORUM), takeDue().stream().map(Message.Call::duty).toList());
    }

    @ParameterizedTest
    @CsvSource({"25, false", "26, true"})
    void isIdleIfNothingIsDueSoon(int seconds, boolean idle) {
        reply(new Next.After(Duration.ofSeconds(seconds)));

        assertEquals(idle, agenda.isIdle(now));
    }

    @Test
    void letsAStepFinishWhoseNeedHasPassed() {
        needs.clear();
        takeDue();
        assertFalse(agenda.isIdle(now));

        reply(Next.NEXT_POLL);
        assertTrue(agenda.isIdle(now));
    }

    private List<Message.Call> takeDue() {
        return agenda.takeDue(needs, AgentState.withoutAgent(now, new Timed<>(AgentState.Instance.RUNNING, now)));
    }

    private void reply(Next next) {
        agenda.replied(new Message.Reply(Duty.SNAPSHOT, next, notes), now);
    }

    private int secondsToNextCall() {
        for (int seconds = 0; seconds <= 3600; seconds++) {
            if (!takeDue().isEmpty()) {
                return seconds;
            }
            now = now.plusSeconds(1);
        }
        throw new AssertionError("no call within an hour");
    }
}

package consul.launcher.watch.stop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.testkit.TestVoters;
import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The tables have the own server first, in the letters of [TestVoters#of].
class LeavePolicyTest {

    @ParameterizedTest
    @CsvSource({
        "+++, true",
        "++-, false",
        "++, true",
        "+-, false",
        "+, false",
        "+o, false",
        "-++, true",
        "++++-, true",
        "+++--, false",
        "++s, false",
        "s++, true",
        "++++s, true",
        "+++ss, false",
        "o+++, true",
        "'', false"
    })
    void leavesOnlyWhereTheOthersKeepAQuorum(String servers, boolean leaves) {
        assertEquals(leaves, LeavePolicy.decide(TestVoters.of(servers), "0").leaves());
    }

    @ParameterizedTest
    @CsvSource({"0, true", "14, true", "15, false", "60, false"})
    void letsTheLeaderLeaveLast(long seconds, boolean waits) {
        assertEquals(
                waits,
                LeavePolicy.waitsForItsTurn(
                        /* mayLead= */ true, /* mayHaveNonVoter= */ false, Duration.ofSeconds(seconds)));
    }

    @ParameterizedTest
    @CsvSource({"false, 0, false", "false, 15, false", "true, 59, true", "true, 60, false"})
    void waitsAMinuteForTheReplacementToBecomeAVoter(boolean hasNonVoter, long seconds, boolean waits) {
        assertEquals(
                waits, LeavePolicy.waitsForItsTurn(/* mayLead= */ false, hasNonVoter, Duration.ofSeconds(seconds)));
    }
}

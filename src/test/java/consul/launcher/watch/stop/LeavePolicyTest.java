package consul.launcher.watch.stop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.api.AutopilotServer;
import consul.launcher.testkit.TestVoters;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The tables have the own server first, in the letters of [TestVoters#of].
class LeavePolicyTest {

    private static List<AutopilotServer> servers(String states) {
        return states.chars()
                .mapToObj(state -> new AutopilotServer("", "", "", "alive", false, state != 'o', true, 0))
                .toList();
    }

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
        assertEquals(waits, LeavePolicy.leaderWaits(Duration.ofSeconds(seconds)));
    }

    @ParameterizedTest
    @CsvSource({"+++, 0, false", "+++, 15, false", "+++o, 59, true", "+++o, 60, false"})
    void waitsAMinuteForTheReplacementToBecomeAVoter(String servers, long seconds, boolean waits) {
        assertEquals(waits, LeavePolicy.waitsForReplacement(servers(servers), Duration.ofSeconds(seconds)));
    }
}

package consul.launcher.watch.stop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.api.AutopilotServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeavePolicyTest {

    /// The own server comes first. `+` is a healthy voter, `-` an unhealthy one, `o` a server without a vote.
    private static List<AutopilotServer> servers(String states) {
        List<AutopilotServer> servers = new ArrayList<>();
        for (int i = 0; i < states.length(); i++) {
            char state = states.charAt(i);
            servers.add(new AutopilotServer(Integer.toString(i), "alive", state != 'o', state != '-'));
        }
        return servers;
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
        "o+++, true",
        "'', false"
    })
    void leavesOnlyWhereTheOthersKeepAQuorum(String servers, boolean leaves) {
        assertEquals(leaves, LeavePolicy.decide(servers(servers), "0").leaves());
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

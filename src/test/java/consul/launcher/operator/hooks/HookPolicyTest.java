package consul.launcher.operator.hooks;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.common.protocol.Need;
import consul.launcher.operator.aws.LifecycleActions.Operation;
import consul.launcher.operator.task.Decision;
import consul.launcher.testkit.TestVoters;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The tables have the own server first, in the letters of [TestVoters#of].
final class HookPolicyTest {

    private static Decision<HookPolicy.Answer> decision(String operation, String reason) {
        if (operation.equals("NOTHING")) {
            return new Decision.Nothing<>(reason);
        }
        return new Decision.Do<>(new HookPolicy.Answer(Operation.valueOf(operation), reason));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            +++   | 3 | 0  | COMPLETE  | this server is a healthy voter of 3
            ++++  | 3 | 0  | COMPLETE  | this server is a healthy voter of 4
            +++++ | 5 | 0  | COMPLETE  | this server is a healthy voter of 5
            ++++- | 5 | 0  | COMPLETE  | this server is a healthy voter of 5
            +++o  | 5 | 0  | COMPLETE  | this server is a healthy voter of 3
            +++   | 3 | 90 | COMPLETE  | this server is a healthy voter of 3
            +++   | 0 | 0  | COMPLETE  | this server is a healthy voter of 3
            ''    | 3 | 0  | HEARTBEAT | this server is no voter yet
            o+++  | 3 | 0  | HEARTBEAT | this server is no voter yet
            -+++  | 3 | 0  | HEARTBEAT | this server isn't healthy yet
            ++    | 3 | 0  | HEARTBEAT | with 2 healthy voters of 2 the cluster can't survive the loss of one
            ++    | 0 | 0  | HEARTBEAT | with 2 healthy voters of 2 the cluster can't survive the loss of one
            ++-   | 3 | 0  | HEARTBEAT | with 2 healthy voters of 3 the cluster can't survive the loss of one;\
             i-2 isn't healthy
            +++s  | 3 | 0  | HEARTBEAT | with 3 healthy voters of 4 the cluster can't survive the loss of one;\
             i-3 stores none of the leader's writes
            +++-- | 5 | 59 | HEARTBEAT | with 3 healthy voters of 5 the cluster can't survive the loss of one;\
             i-3 isn't healthy; i-4 isn't healthy
            +++-- | 5 | 60 | NOTHING   | with 3 healthy voters of 5 the cluster can't survive the loss of one;\
             i-3 isn't healthy; i-4 isn't healthy, after 60 minutes
            +     | 1 | 0  | COMPLETE  | this server is a healthy voter of 1
            ++    | 2 | 0  | COMPLETE  | this server is a healthy voter of 2
            """)
    void letsAnInstanceIntoServiceOnceTheClusterCanSurviveTheNextLoss(
            String servers, int expected, long minutes, String operation, String reason) {
        assertEquals(
                decision(operation, reason),
                HookPolicy.launching(
                        TestVoters.of(servers.replace("'", "")), "0", expected, Duration.ofMinutes(minutes)));
    }

    @ParameterizedTest
    @CsvSource({
        "LEFT, 0, COMPLETE, this server has left the cluster",
        "LEFT, 90, COMPLETE, this server has left the cluster",
        "TERMINATING, 59, HEARTBEAT, this server hasn't left the cluster yet",
        "TERMINATING, 60, NOTHING, 'this server hasn''t left the cluster yet, after 60 minutes'",
    })
    void letsAnInstanceEndOnceItsServerHasLeft(Need.Cause cause, long minutes, String operation, String reason) {
        assertEquals(decision(operation, reason), HookPolicy.terminating(cause, false, Duration.ofMinutes(minutes)));
    }

    @Test
    void letsAnInstanceEndWhoseServerOnlyWaitsForABlockedRestore() {
        assertEquals(
                decision("COMPLETE", "this server has no cluster to leave, since its restore is blocked"),
                HookPolicy.terminating(Need.Cause.TERMINATING, true, Duration.ZERO));
    }
}

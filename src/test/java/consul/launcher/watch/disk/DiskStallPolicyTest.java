package consul.launcher.watch.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.watch.disk.DiskStallPolicy.Position;
import consul.launcher.watch.disk.DiskStallPolicy.Ruling;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// When a Consul whose disk stalls is killed. A timeout of 0 stands for none.
final class DiskStallPolicyTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', useHeadersInDisplayName = true, textBlock = """
            timeout | stall | hook  | leads | voters | others | hang  | ruling
            20      | 20    | false | true  | 3      | 2      | true  | KILL
            20      | 19    | false | true  | 3      | 2      | true  | TOO_EARLY
            0       | 3600  | false | true  | 3      | 2      | true  | TOO_EARLY
            20      | 3600  | false | false | 3      | 2      | true  | NOT_LEADER
            20      | 3600  | false | true  | 3      | 2      | false | WRITES_WORK
            20      | 20    | false | true  | 1      | 0      | true  | NO_MAJORITY
            20      | 20    | false | true  | 2      | 1      | true  | NO_MAJORITY
            20      | 20    | false | true  | 3      | 1      | true  | NO_MAJORITY
            20      | 20    | false | true  | 4      | 2      | true  | NO_MAJORITY
            20      | 20    | false | true  | 5      | 2      | true  | NO_MAJORITY
            20      | 20    | false | true  | 5      | 3      | true  | KILL
            0       | 15    | true  | true  | 3      | 2      | true  | KILL
            600     | 15    | true  | true  | 3      | 2      | true  | KILL
            0       | 14    | true  | true  | 3      | 2      | true  | TOO_EARLY
            0       | 3600  | true  | false | 3      | 2      | true  | NOT_LEADER
            0       | 3600  | true  | true  | 3      | 0      | true  | NO_MAJORITY
            0       | 3600  | true  | true  | 3      | 2      | false | WRITES_WORK
            """)
    void killsOnlyALeaderThatBlocksAMajority(
            int timeout, int stall, boolean hook, boolean leads, int voters, int others, boolean hang, Ruling ruling) {
        var policy =
                new DiskStallPolicy(Optional.of(Duration.ofSeconds(timeout)).filter(Duration::isPositive));

        assertEquals(ruling, policy.decide(Duration.ofSeconds(stall), hook, new Position(leads, voters, others), hang));
    }
}

package consul.launcher.watch.status;

import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.servers.Voters;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Where the screens send a person whose cluster takes no write.
final class WriteOutageTest {
    private static final Map<Character, Voters.State> STATES =
            Map.of('W', Voters.State.WORKS, 'S', Voters.State.STALLED, 'U', Voters.State.UNHEALTHY);

    /// The first voter leads.
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''    | its log driver
            W     | its log driver
            WWW   | its log driver
            WWS   | its log driver
            UWS   | its log driver
            WWWSS | its log driver
            WSS   | disks of 1, 2
            WUS   | disks of 2
            WWSSS | disks of 2, 3, 4
            """)
    void blamesStalledVotersOnlyIfTheOthersAreNoQuorum(String states, String ending) {
        var voters = new Voters(IntStream.range(0, states.length())
                .mapToObj(i -> new Voters.Voter(
                        "id-" + i, Integer.toString(i), Objects.requireNonNull(STATES.get(states.charAt(i)))))
                .toList());

        String step = new WriteOutage("0", voters).firstStep();

        assertTrue(step.endsWith(ending), step);
    }
}

package consul.launcher.operator.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RepeatedLinesTest {

    /// A semicolon ends a poll, and a slash a line.
    @ParameterizedTest
    @CsvSource({
        "blocked;blocked,                                           true",
        "blocked;;blocked,                                          true",
        "plan/loss/steps;plan/loss/steps,                           true",
        "seen 2027-01-15T08:01:11Z;seen 2027-01-15T08:01:16.5Z,     true",
        "plan/loss/steps;plan/more loss/steps,                      false",
        "blocked;there is a leader again;blocked,                   false",
        "the operator was killed;the operator was killed,           false"
    })
    void findsAMessageThatIsLoggedTwiceInARow(String polls, boolean isRepeated) {
        var log = new RepeatedLines();
        boolean found = false;
        for (String poll : polls.split(";", -1)) {
            Stream.of(poll.split("/")).filter(line -> !line.isEmpty()).forEach(log::add);
            found |= log.endPoll().isPresent();
        }

        assertEquals(isRepeated, found);
    }
}

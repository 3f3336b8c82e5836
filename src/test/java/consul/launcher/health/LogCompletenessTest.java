package consul.launcher.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.consul.RaftStats;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LogCompletenessTest {

    private static final Instant START = Instant.parse("2026-11-22T12:00:00Z");

    /// Polls of the agent: the second, the leader, and `=` if the own log was seen to reach the end of the
    /// leader's.
    @ParameterizedTest
    @CsvSource({
        "0a 2a 4a,          false", // contact alone shows nothing
        "0a 2a=,            true",
        "0a= 2a,            false", // the first contact proves nothing
        "0a 2a= 4a,         true",
        "0a 2a= 7a,         true", // no gap yet
        "0a 2a= 8a,         false",
        "0a 2a= 8a 10a 12a=, true",
        "0a 2a= 60a=,       false", // a leader whose machine was asleep takes itself for the leader for a moment
        "0a 2a= 6b=,        false",
        "0a 2a= 6b= 8b=,    true",
        "0a 2a 2a= 1a=,     false", // contacts that it knew
    })
    void isCompleteWhileInSteadyContactOnceItHasWhatTheLeaderHad(String polls, boolean complete) {
        LogCompleteness log = LogCompleteness.UNKNOWN;
        for (String poll : polls.split(" ")) {
            String[] parts = poll.split("(?=[ab])");
            Instant at = START.plusSeconds(Long.parseLong(parts[0]));
            String leader = parts[1].substring(0, 1);
            log = poll.endsWith("=") ? log.afterCatchingUp(at, leader) : log.afterContact(at, leader);
        }
        assertEquals(complete, log.caughtUp());
    }

    @ParameterizedTest
    @CsvSource({"5 100 5 100, true", "5 100 5 101, false", "4 900 5 100, false"})
    void reachesTheLeadersLogByItsLastEntryOfTheSameTerm(String ends, boolean reaches) {
        long[] end = Stream.of(ends.split(" ")).mapToLong(Long::parseLong).toArray();

        assertEquals(reaches, LogCompleteness.reaches(logUpTo(end[0], end[1]), logUpTo(end[2], end[3])));
    }

    private static RaftStats logUpTo(long term, long index) {
        return new RaftStats("Follower", term, index, index, index, Optional.empty(), List.of());
    }
}

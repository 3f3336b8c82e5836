package consul.launcher.watch.raftlog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.RaftStats;
import consul.launcher.agent.data.CaughtUpMark;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RaftLogCompletenessTest {

    private static final Instant START = Instant.parse("2026-11-22T12:00:00Z");

    /// Each poll has the second, the leader, the end of its log or `?`, and the end of the own log. The result is the
    /// second up to which the own log is complete.
    @ParameterizedTest
    @CsvSource({
        "0a?/5 2a?/5,                  -1, false", // contact alone shows nothing
        "0a5/5,                        -1, false", // the first contact proves nothing
        "0a5/5 2a5/5,                   2, false",
        "0a5/5 2a5/5 4a?/5,             2, false",
        "0a5/5 2a5/5 7a6/6,             7, false", // no gap yet
        "0a5/5 2a5/5 60a5/5,            2, false", // a leader that was asleep takes itself for the leader for a moment
        "0a5/5 2a5/5 6b5/5,             2, false",
        "0a5/5 2a5/5 6b5/5 8b5/5,       8, false",
        "0a5/5 2a7/6 4a9/8 6a11/10,     4, false", // always an entry behind, as under steady writes
        "0a5/5 4a5/5 8a6/5 12a7/5,      4, false", // its disk is full
        "0a5/5 4a5/5 8a6/5 12a7/5 16a8/5 20a9/5 24a10/5, 4, true",
        "0a900/5,                      -1, true", // a new server
        "0a900/5 1a900/900,             1, false"
    })
    void isCompleteUpToTheLastEndOfTheLeadersLogThatItHasReached(String polls, long complete, boolean isBehind) {
        RaftLogCompleteness log = RaftLogCompleteness.atStart(Optional.empty());
        Instant at = START;
        for (String poll : polls.split(" ")) {
            Matcher parts = Pattern.compile("(\\d+)([ab])(.+)/(\\d+)").matcher(poll);
            assertTrue(parts.matches(), poll);
            at = START.plusSeconds(Long.parseLong(parts.group(1)));
            var contact = new RaftLogCompleteness.Contact(parts.group(2), at);
            RaftStats own = logUpTo(2, Long.parseLong(parts.group(4)));
            log = parts.group(3).equals("?")
                    ? log.after(contact, own)
                    : log.after(contact, own, logUpTo(2, Long.parseLong(parts.group(3))), at);
        }

        assertEquals(
                START.plusSeconds(complete),
                log.complete().map(CaughtUpMark::at).orElse(START.minusSeconds(1)));
        assertEquals(isBehind, log.isBehind(at));
    }

    @ParameterizedTest
    @CsvSource({"5 100 5 100, true", "5 100 5 101, false", "4 900 5 100, false"})
    void reachesTheLeadersLogByItsLastEntryOfTheSameTerm(String ends, boolean reaches) {
        long[] end = Stream.of(ends.split(" ")).mapToLong(Long::parseLong).toArray();

        var leaders = new RaftLogCompleteness.LogEnd(logUpTo(end[2], end[3]), START, true);

        assertEquals(reaches, leaders.isReachedBy(logUpTo(end[0], end[1])));
    }

    @Test
    void stopsWaitingForAnEndThatItsLogHasPassedIntoALaterTerm() {
        var first = new RaftLogCompleteness.Contact("a", START);
        var second = new RaftLogCompleteness.Contact("b", START.plusSeconds(5));

        RaftLogCompleteness log = RaftLogCompleteness.atStart(Optional.empty())
                .after(first, logUpTo(2, 5), logUpTo(2, 900), START)
                .after(second, logUpTo(3, 901));

        assertFalse(log.isBehind(second.at()));
        assertEquals(Optional.empty(), log.complete());
    }

    private static RaftStats logUpTo(long term, long index) {
        return new RaftStats("Follower", term, index, index, index, Optional.empty(), List.of());
    }
}

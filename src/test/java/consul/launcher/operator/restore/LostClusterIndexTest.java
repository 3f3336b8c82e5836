package consul.launcher.operator.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.operator.store.FileSnapshotStore;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.testkit.RecordedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The index from which a lost cluster goes on, by the rate of writes that its store shows.
final class LostClusterIndexTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    private Path directory;

    private final RecordedLog log = new RecordedLog();
    private final Deque<SnapshotName> snapshots = new ArrayDeque<>();

    /// A Monday's morning.
    private Instant now = Instant.parse("2027-01-04T08:00:00Z");

    private long index = 100;
    private int retained = 30;

    @Test
    void keepsTheRateOfAClusterThatIsOffAtNight() throws IOException {
        runOnWorkingDays(Duration.ofDays(42), HOUR, 20_000_000);
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"PT1H, 750000000", "P1D, 1400000000"})
    void keepsAClusterThatIsOffAtNightBelow32BitsForFiveYears(Duration interval, long highest) throws IOException {
        runOnWorkingDays(Duration.ofDays(5 * 365), interval, highest);
    }

    /// Its snapshots had stopped, but it went on writing at one and a half times its former rate.
    @Test
    void staysBelow32BitsWithASnapshotThatIs30DaysOld() throws IOException {
        runWithSnapshots(10);
        run(Duration.ofDays(30), 15 * Duration.ofDays(30).toSeconds());

        restore();

        assertTrue(index < 60_000_000, "index " + index);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # writes a second | the newest snapshot's age | rise
            0    | P1D   | 336400
            10   | PT0S  | 322000
            10   | P1D   | 2050000
            2000 | P1D   | 91400000
            """)
    void addsAMarginAndTwiceTheHighestRate(int perSecond, Duration age, long rise) throws IOException {
        runWithSnapshots(perSecond);
        now = now.plus(age);

        assertEquals(index + rise, history().indexForLostCluster(snapshots.getLast()));
    }

    @Test
    void assumesTheMostWithoutAWarningIfTheSnapshotsAreTooCloseForARate() throws IOException {
        save();
        run(Duration.ofSeconds(10), 0);
        save();
        now = now.plus(Duration.ofDays(30));

        assertEquals(2_597_000_100L, history().indexForLostCluster(snapshots.getLast()));
        assertEquals("", log.toString());
    }

    @Test
    void allowsForABurstAsLargeAsAnEarlierOne() throws IOException {
        save();
        run(HOUR, 1_500_000);
        runWithSnapshots(1);
        run(Duration.ofMinutes(1), 1_500_000);

        restore();
    }

    @Test
    void forgetsABurstAfterAWeekInAStoreThatKeepsAll() throws IOException {
        retained = Integer.MAX_VALUE;
        save();
        run(HOUR, 1_500_000);
        for (int hour = 0; hour < 7 * 24; hour++) {
            run(HOUR, 0);
            save();
        }

        assertEquals(index + 250_000, history().indexForLostCluster(snapshots.getLast()));
    }

    @Test
    void liesAheadAtEachRestoreOfTheSameSnapshot() throws IOException {
        runWithSnapshots(100);
        for (int loss = 0; loss < 3; loss++) {
            run(Duration.ofDays(1), 150 * Duration.ofDays(1).toSeconds());
            restore();
        }
    }

    /// 0.12.0 noted only its last restore.
    @Test
    void takesTheRiseOfTheLastRestoreForNoWritesWithoutAListOfRestores() throws IOException {
        runWithSnapshots(1);
        run(Duration.ofDays(1), 91_400_000);
        Files.writeString(directory.resolve("restored-index"), index + " " + now + "\n");
        runWithSnapshots(1);

        assertEquals(index + 257_200, history().indexForLostCluster(snapshots.getLast()));
    }

    @Test
    void replacesADamagedListOfRestores() throws IOException {
        Path list = Files.writeString(directory.resolve("restores"), "7 yesterday\n");
        runWithSnapshots(1);

        restore();

        assertEquals(index + " " + now + "\n", Files.readString(list));
    }

    /// The cluster runs for ten hours on each working day, and writes an entry a second on average. A snapshot is up to
    /// a tenth of the interval late, as in the schedule.
    private void runOnWorkingDays(Duration time, Duration interval, long highest) throws IOException {
        Random random = new Random(1);
        Instant end = now.plus(time);
        save();
        while (now.isBefore(end)) {
            Duration late = Duration.ofSeconds(random.nextLong(interval.toSeconds() / 10));
            for (int minute = 0; minute < 600; minute++) {
                run(Duration.ofMinutes(1), random.nextInt(120));
                saveIfOlderThan(interval.plus(late));
            }
            boolean isFriday = now.atZone(ZoneOffset.UTC).getDayOfWeek() == DayOfWeek.FRIDAY;
            Instant morning = now.truncatedTo(ChronoUnit.DAYS).plus(Duration.ofHours(isFriday ? 80 : 32));
            now = morning.plusSeconds(random.nextInt(120));

            restore();
            run(Duration.ofSeconds(5), 200);
            saveIfOlderThan(interval);

            assertTrue(index < highest, () -> "index " + index + " at " + now);
        }
    }

    /// Asserts that the index lies ahead of the one that the cluster has reached.
    private void restore() throws IOException {
        long restored = history().indexForLostCluster(snapshots.getLast());
        assertTrue(restored > index, () -> restored + " after " + index + " at " + now);
        history().noteRestore(restored);
        index = restored;
    }

    private void runWithSnapshots(int perSecond) throws IOException {
        save();
        for (int hour = 0; hour < 5; hour++) {
            run(HOUR, perSecond * HOUR.toSeconds());
            save();
        }
    }

    private void run(Duration time, long writes) {
        now = now.plus(time);
        index += writes;
    }

    private void saveIfOlderThan(Duration interval) throws IOException {
        if (!now.isBefore(snapshots.getLast().time().plus(interval))) {
            save();
        }
    }

    private void save() throws IOException {
        snapshots.add(new SnapshotName(now, "dc1", index, "2.1.1", "0123456789abcdef"));
        Files.createFile(directory.resolve(snapshots.getLast().toString()));
        if (snapshots.size() > retained) {
            Files.delete(directory.resolve(snapshots.removeFirst().toString()));
        }
    }

    private IndexHistory history() {
        return new IndexHistory(new FileSnapshotStore(directory), () -> now, log.log());
    }
}

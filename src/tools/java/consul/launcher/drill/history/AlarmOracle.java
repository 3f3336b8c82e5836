package consul.launcher.drill.history;

import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.Alarm;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.StatusLines;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Holds the servers' status lines against the truth, which is a real write at each server every few seconds.
///
/// If all writes have failed for three minutes, the lines must raise `no-leader` or `silence`. If all have succeeded
/// for that long, they must not raise `no-leader`.
final class AlarmOracle implements AutoCloseable {
    private static final Duration SPAN = Duration.ofMinutes(3);

    /// Long, so that a history without a writer stays too quiet for autopilot to notice a stalled voter.
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private static final int WRITE_MILLIS = 3000;

    private static final String KEY = "/v1/kv/alarms";

    private enum Truth {
        ALL_FAIL,
        MIXED,
        ALL_SUCCEED
    }

    /// One write at each server.
    ///
    /// @param since the first round of an unbroken series with this truth
    private record Round(Truth truth, Instant since, Instant at) {}

    private final Stage stage;
    private final List<Alarm> alarms = Alarm.ofTemplate();
    private final List<Round> rounds = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();

    AlarmOracle(Stage stage) {
        this.stage = stage;
        var _ = clock.scheduleAtFixedRate(this::write, 0, INTERVAL.toSeconds(), TimeUnit.SECONDS);
    }

    private void write() {
        Instant now = Instant.now();
        Truth truth = writeAt(stage.servers());
        boolean continues = !rounds.isEmpty() && rounds.getLast().truth() == truth;
        rounds.add(new Round(truth, continues ? rounds.getLast().since() : now, now));
    }

    private static Truth writeAt(List<LocalAgent> servers) {
        long successes = servers.stream()
                .filter(server -> server.put(KEY, "", WRITE_MILLIS) == 200)
                .count();
        if (successes == 0) {
            return Truth.ALL_FAIL;
        }
        return successes == servers.size() ? Truth.ALL_SUCCEED : Truth.MIXED;
    }

    /// Waits until writes have succeeded for long enough, so that every history checks that side, and ends the writes.
    void judge() {
        try {
            Eventually.until(
                    "three minutes in which all writes succeed",
                    SPAN.multipliedBy(3),
                    () -> !timesAfterSpanOf(Truth.ALL_SUCCEED).isEmpty());
        } finally {
            close();
        }
        List<Instant> outage = timesAfterSpanOf(Truth.ALL_FAIL);
        List<Instant> sound = timesAfterSpanOf(Truth.ALL_SUCCEED);
        stage.report().figure("alarms checked", outage.size() + " times without writes, " + sound.size() + " with");
        StatusLines lines = StatusLines.of(stage.cluster());
        for (Instant time : outage) {
            Set<String> raised = lines.raised(alarms, time);
            Stage.require(
                    raised.contains("no-leader") || raised.contains("silence"),
                    "three minutes without a write raise no-leader or silence, at " + time);
        }
        for (Instant time : sound) {
            Stage.require(
                    !lines.raised(alarms, time).contains("no-leader"),
                    "three minutes of writes clear no-leader, at " + time);
        }
    }

    private List<Instant> timesAfterSpanOf(Truth truth) {
        return rounds.stream()
                .filter(round -> round.truth() == truth
                        && round.at().isAfter(round.since().plus(SPAN)))
                .map(Round::at)
                .toList();
    }

    @Override
    public void close() {
        clock.close();
    }
}

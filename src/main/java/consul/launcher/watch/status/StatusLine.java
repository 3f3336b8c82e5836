package consul.launcher.watch.status;

import consul.launcher.common.log.Log;
import consul.launcher.watch.protection.ProtectionTracker;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/// Logs the status line for metric filters once a minute: the [AlarmFacts], and how many protections don't work. Runs
/// on its own thread, so that the line is also logged while the other polls wait for a hanging agent.
///
/// @param mark the value of `CONSUL_STATUS_LOG`, by which a filter distinguishes this line from any text that Consul
///     quotes in its log
public record StatusLine(
        String mark, AlarmFactsProbe probe, WriteProbe writes, ProtectionTracker protections, Log log) {

    /// The alarms' period. The property is for tests.
    private static final Duration INTERVAL = Duration.ofSeconds(Long.getLong("consul.launcher.statusSeconds", 60));

    /// Logs until the process ends.
    public void run() throws InterruptedException {
        while (true) {
            long start = System.nanoTime();
            Duration interval = intervalAfter(probe.clock().instant());
            log.guard("the status line", this::write);
            // Subtract the time that the reading took, so that each one-minute period of the alarms gets a line.
            Thread.sleep(interval.minusNanos(System.nanoTime() - start));
        }
    }

    /// Moves the readings out of the last third of a period. Otherwise the line that waits for a write would fall into
    /// the next period, and the period without a line would delay the alarm.
    static Duration intervalAfter(Instant reading) {
        Duration twoThirds = INTERVAL.minus(INTERVAL.dividedBy(3));
        boolean isInLastThird = reading.toEpochMilli() % INTERVAL.toMillis() >= twoThirds.toMillis();
        return isInLastThird ? twoThirds : INTERVAL;
    }

    private void write() {
        Map<String, Long> figures = probe.read(writes).figures();
        figures.put("not_working", (long) protections.current().notWorking().size());
        log.status(mark, figures);
    }
}

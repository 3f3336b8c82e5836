package consul.launcher.launch;

import consul.launcher.context.LaunchException;
import consul.launcher.log.Log;
import java.time.Duration;
import java.util.Optional;

/// The wait of a new task for the data directory that the old task still uses. It changes none of the old task's
/// files, so a stop signal may end the JVM at any moment.
///
/// The old task's ready file stays too, and answers the new task's health check. A deployment depends on that: it
/// stops the old task only when the new one is healthy.
record DataDirectoryWait(Duration limit, Log log) {

    /// Time between two checks. Short, since no agent runs from the old task's end to the next check.
    private static final Duration PAUSE = Duration.ofMillis(250);

    /// @param meanwhile runs between two checks
    /// @throws LaunchException if the directory is still in use when the time is over
    void untilFree(DataDirectory data, Runnable meanwhile) {
        long start = System.nanoTime();
        Optional<String> conflict = data.claim();
        if (conflict.isPresent() && limit.isPositive()) {
            log.warn(conflict.get() + ": waiting up to " + limit.toSeconds()
                    + " s for it to end (CONSUL_DATA_DIR_WAIT)");
        }
        while (conflict.isPresent()) {
            if (System.nanoTime() - start >= limit.toNanos()) {
                throw new LaunchException(
                        LaunchException.FAILED,
                        conflict.get()
                                + ": stop that one, or give this agent another data directory (CONSUL_DATA_DIR)");
            }
            meanwhile.run();
            pause();
            conflict = data.claim();
        }
    }

    private static void pause() {
        try {
            Thread.sleep(PAUSE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LaunchException(LaunchException.FAILED, "interrupted");
        }
    }
}

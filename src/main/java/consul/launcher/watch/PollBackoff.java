package consul.launcher.watch;

/// Skips polls after failures: none after the first failure, and more after each further one.
final class PollBackoff {

    private final int step;
    private final int max;
    private int failures;
    private int pollsToSkip;

    /// @param step how many more polls are skipped after each failure
    /// @param max the most polls that are skipped in a row
    PollBackoff(int step, int max) {
        this.step = step;
        this.max = max;
    }

    /// Counts a poll, and returns whether to skip it.
    boolean skipsPoll() {
        if (pollsToSkip == 0) {
            return false;
        }
        pollsToSkip--;
        return true;
    }

    void failed() {
        pollsToSkip = Math.min(max, step * failures);
        failures++;
    }

    void reset() {
        failures = 0;
        pollsToSkip = 0;
    }
}

package consul.launcher.common.time;

/// Skips polls after failures: none after the first failure, and one more after each further one.
public final class PollBackoff {

    private final int max;
    private int failures;
    private int pollsToSkip;

    /// @param max the most polls that are skipped in a row
    public PollBackoff(int max) {
        this.max = max;
    }

    /// Counts a poll, and returns whether to skip it.
    public boolean skipsPoll() {
        if (pollsToSkip == 0) {
            return false;
        }
        pollsToSkip--;
        return true;
    }

    public void failed() {
        pollsToSkip = Math.min(max, failures);
        failures++;
    }

    public void reset() {
        failures = 0;
        pollsToSkip = 0;
    }
}

package consul.launcher.operator.aws;

import java.time.Duration;
import software.amazon.awssdk.retries.api.BackoffStrategy;

/// How often a request is sent, and the pauses in between.
record Retries(int attempts, BackoffStrategy backoff) {

    /// With the backoff of the SDK's standard mode, but slower at first, since a whole fleet may call at once.
    static Retries upTo(int attempts) {
        return new Retries(attempts, BackoffStrategy.exponentialDelay(Duration.ofMillis(500), Duration.ofSeconds(5)));
    }

    /// @param attempt the one that failed, from 1
    Duration pauseAfter(int attempt) {
        return backoff.computeDelay(attempt + 1);
    }
}

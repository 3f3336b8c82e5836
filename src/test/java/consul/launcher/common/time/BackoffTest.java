package consul.launcher.common.time;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class BackoffTest {

    private Backoff backoff = Backoff.afterDenials();

    @Test
    void pausesLongerAndLongerButNeverForMoreThanFiveMinutes() {
        assertEquals(List.of(0, 5, 15, 45, 135, 405, 705, 1005), secondsOfRequests(0, 1200));
    }

    @Test
    void pausesLessAfterAFailureThatMayPassByItself() {
        backoff = Backoff.afterFailures(Duration.ofSeconds(30));

        assertEquals(List.of(0, 5, 10, 15, 25, 40, 60, 90, 120), secondsOfRequests(0, 150));
    }

    @Test
    void beginsAnewAfterARequestThatWasAllowed() {
        secondsOfRequests(0, 1200);

        backoff.reset();

        assertEquals(List.of(1200, 1205, 1215), secondsOfRequests(1200, 1230));
    }

    private List<Integer> secondsOfRequests(int from, int to) {
        List<Integer> seconds = new ArrayList<>();
        for (int second = from; second < to; second += 5) {
            Instant now = Instant.ofEpochSecond(second);
            if (!backoff.isPaused(now)) {
                backoff.failed(now);
                seconds.add(second);
            }
        }
        return seconds;
    }
}

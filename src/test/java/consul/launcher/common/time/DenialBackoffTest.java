package consul.launcher.common.time;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DenialBackoffTest {

    private final DenialBackoff backoff = new DenialBackoff(DenialBackoff.USUAL_LIMIT);

    @Test
    void pausesLongerAndLongerButNeverForMoreThanFiveMinutes() {
        assertEquals(List.of(0, 5, 15, 45, 135, 405, 705, 1005), secondsOfDeniedRequests(0, 1200));
    }

    @Test
    void beginsAnewAfterARequestThatWasAllowed() {
        secondsOfDeniedRequests(0, 1200);

        backoff.reset();

        assertEquals(List.of(1200, 1205, 1215), secondsOfDeniedRequests(1200, 1230));
    }

    private List<Integer> secondsOfDeniedRequests(int from, int to) {
        List<Integer> seconds = new ArrayList<>();
        for (int second = from; second < to; second += 5) {
            Instant now = Instant.ofEpochSecond(second);
            if (!backoff.isPaused(now)) {
                backoff.denied(now);
                seconds.add(second);
            }
        }
        return seconds;
    }
}

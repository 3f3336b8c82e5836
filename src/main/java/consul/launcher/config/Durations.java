package consul.launcher.config;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Durations as Go prints and reads them, without a sign: `25s`, `1h30m`, `15.2µs`. Seconds need no unit.
public final class Durations {

    private static final Duration MAX_TIMEOUT = Duration.ofHours(24);

    /// Micro sign and Greek mu are both in use.
    private static final Pattern PART = Pattern.compile("([0-9]+\\.?[0-9]*|\\.[0-9]+)(h|ms|m|s|us|\u00b5s|\u03bcs|ns)");

    private Durations() {}

    /// The pause before another attempt: twice as long after each failure, up to the longest.
    public static Duration backoff(Duration first, Duration longest, int failures) {
        Duration pause = first.multipliedBy(1L << Math.min(failures, 10));
        return pause.compareTo(longest) < 0 ? pause : longest;
    }

    /// Reads a timeout; empty unless it is above 0 and at most a day.
    public static Optional<Duration> timeout(String text) {
        return parse(text).filter(it -> it.isPositive() && it.compareTo(MAX_TIMEOUT) <= 0);
    }

    /// Empty if it is no duration. A duration above 292 years is cut to that.
    public static Optional<Duration> parse(String text) {
        String parts = text.matches("[0-9]+") ? text + "s" : text;
        if (!parts.matches("(" + PART + ")+")) {
            return Optional.empty();
        }
        double nanos = 0;
        Matcher part = PART.matcher(parts);
        while (part.find()) {
            String unit = Objects.requireNonNull(part.group(2));
            nanos += Double.parseDouble(part.group(1)) * nanosOf(unit);
        }
        return Optional.of(Duration.ofNanos((long) nanos));
    }

    private static double nanosOf(String unit) {
        return switch (unit) {
            case "h" -> 3600e9;
            case "m" -> 60e9;
            case "s" -> 1e9;
            case "ms" -> 1e6;
            case "ns" -> 1;
            // The three spellings of microseconds.
            default -> 1e3;
        };
    }
}

package consul.launcher.common.time;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Durations as Go prints and reads them, without a sign: `25s`, `1h30m`, `15.2µs`. Seconds need no unit.
/// Days, units in words and spaces are read too: `1d`, `1 min`.
public final class Durations {

    private static final Duration MAX_TIMEOUT = Duration.ofHours(24);

    private static final Pattern PART = Pattern.compile("([0-9]++\\.?[0-9]*+|\\.[0-9]++)\\h*+(\\p{L}++)\\h*+");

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
        double nanos = 0;
        // Part by part: a repeated group in the expression would need stack for each repetition.
        Matcher part = PART.matcher(parts);
        do {
            if (!part.lookingAt()) {
                return Optional.empty();
            }
            double unit = nanosOf(Objects.requireNonNull(part.group(2)));
            if (unit == 0) {
                return Optional.empty();
            }
            nanos += Double.parseDouble(part.group(1)) * unit;
            part.region(part.end(), parts.length());
        } while (part.regionStart() < parts.length());
        return Optional.of(Duration.ofNanos((long) nanos));
    }

    /// 0 for a word that is no unit.
    private static double nanosOf(String unit) {
        return switch (unit) {
            case "d", "day", "days" -> 86_400e9;
            case "h", "hr", "hrs", "hour", "hours" -> 3600e9;
            case "m", "min", "mins", "minute", "minutes" -> 60e9;
            case "s", "sec", "secs", "second", "seconds" -> 1e9;
            case "ms" -> 1e6;
            // Micro sign and Greek mu are both in use.
            case "us", "\u00b5s", "\u03bcs" -> 1e3;
            case "ns" -> 1;
            default -> 0;
        };
    }

    /// A time between half of the pause and all of it.
    ///
    /// @param chance a random number from 0 to 1
    public static Duration withJitter(Duration pause, double chance) {
        return Duration.ofMillis((long) (pause.toMillis() * (0.5 + chance / 2)));
    }
}

package consul.launcher.drill.load;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Asks one question ten times a second, until it is closed, and keeps the answers.
public final class Probe<T> implements AutoCloseable {

    private static final Duration PACE = Duration.ofMillis(100);

    private record Sample<T>(Instant asked, Instant answered, T answer) {}

    private final Queue<Sample<T>> samples = new ConcurrentLinkedQueue<>();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

    public Probe(Supplier<T> question) {
        var _ = thread.scheduleWithFixedDelay(() -> ask(question), 0, PACE.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void ask(Supplier<T> question) {
        Instant asked = Instant.now();
        T answer = question.get();
        samples.add(new Sample<>(asked, Instant.now(), answer));
    }

    public List<T> answers() {
        return samples.stream().map(Sample::answer).toList();
    }

    /// When such answers came, to the questions from a time on.
    public List<Instant> timesOf(Predicate<T> isSuch, Instant start) {
        return samples.stream()
                .filter(sample -> sample.asked().isAfter(start) && isSuch.test(sample.answer()))
                .map(Sample::answered)
                .toList();
    }

    public long count() {
        return samples.size();
    }

    public long count(T answer) {
        return samples.stream().filter(sample -> sample.answer().equals(answer)).count();
    }

    /// Each time from a first such answer to the next other one, or to the last of all.
    public List<Duration> periodsOf(T answer) {
        List<Duration> periods = new ArrayList<>();
        Instant began = Instant.MAX;
        for (Sample<T> sample : samples) {
            boolean isSuch = sample.answer().equals(answer);
            if (isSuch && began.equals(Instant.MAX)) {
                began = sample.asked();
                periods.add(Duration.ZERO);
            }
            if (!began.equals(Instant.MAX)) {
                periods.set(periods.size() - 1, Duration.between(began, sample.answered()));
            }
            if (!isSuch) {
                began = Instant.MAX;
            }
        }
        return periods;
    }

    /// The longest time for which one of these probes gave this answer.
    public static <T> Duration longestPeriodOf(T answer, List<Probe<T>> probes) {
        return probes.stream()
                .flatMap(probe -> probe.periodsOf(answer).stream())
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    @Override
    public void close() {
        thread.close();
    }
}

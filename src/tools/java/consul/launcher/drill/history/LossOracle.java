package consul.launcher.drill.history;

import consul.launcher.drill.stage.Stage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// The simulator's rules about lost writes, for a real cluster: each lies in the time that an applied plan has stated,
/// and without a person no plan states more than the limit.
///
/// @param ofRestore the time whose writes a restore may have lost; empty in a history without a restore
record LossOracle(Stage stage, Duration limit, Optional<Window> ofRestore) {

    private static final Pattern BOUND = Pattern.compile("Loss: at most (\\d+) s .*?terminated at (\\S+Z)");

    private static final String NO_BOUND = "Loss: unknown";

    /// A time in which acknowledged writes may be lost.
    record Window(Duration length, Instant until) {

        boolean has(Instant time) {
            return !time.isBefore(until.minus(length)) && !time.isAfter(until);
        }
    }

    /// @param calm until when there was no fault. A plan without a bound must still keep the writes well before that
    void judge(Instant calm) {
        String audit = stage.audit();
        List<Window> windows = new ArrayList<>(statedIn(audit));
        if (audit.contains(NO_BOUND)) {
            Instant now = Instant.now();
            windows.add(new Window(Duration.between(calm.minusSeconds(5), now), now));
        }
        stage.report().figure("plans applied", stage.applied());
        stage.report()
                .figure(
                        "stated loss",
                        audit.contains(NO_BOUND) ? "unknown" : longest(windows).toSeconds() + " s");

        List<Instant> unstated = stage.lostWrites().stream()
                .filter(write -> windows.stream().noneMatch(window -> window.has(write)))
                .filter(write -> ofRestore.stream().noneMatch(window -> window.has(write)))
                .toList();
        if (!unstated.isEmpty()) {
            throw new AssertionError("%d writes from %s to %s are lost, but the plans state %s, and a restore allows %s"
                    .formatted(
                            unstated.size(),
                            unstated.getFirst(),
                            unstated.getLast(),
                            windows,
                            ofRestore.stream().toList()));
        }
        boolean isAboveLimit = audit.contains(NO_BOUND) || longest(windows).compareTo(limit) > 0;
        Stage.require(!isAboveLimit || wasOrdered(), "a person has accepted the loss above the limit");
    }

    private static List<Window> statedIn(String audit) {
        return BOUND.matcher(audit)
                .results()
                .map(found ->
                        new Window(Duration.ofSeconds(Long.parseLong(found.group(1))), Instant.parse(found.group(2))))
                .toList();
    }

    private static Duration longest(List<Window> windows) {
        return windows.stream()
                .map(Window::length)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    private boolean wasOrdered() {
        return stage.cluster().agents().stream().anyMatch(agent -> agent.log().contains("was ordered by"));
    }
}

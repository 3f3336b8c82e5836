package consul.launcher.drill.stage;

import consul.launcher.testkit.LocalAgent;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;

/// The timeline and the figures of one scenario, and the launchers' logs if it fails.
public final class DrillReport {

    /// Of each launcher's log: enough for two recovery plans and what led to them.
    private static final int LINES_SHOWN = 100;

    private final PrintStream out;
    private final Instant start;
    private final Supplier<List<LocalAgent>> agents;
    private final Map<String, String> figures = new LinkedHashMap<>();

    DrillReport(PrintStream out, Instant start, Supplier<List<LocalAgent>> agents) {
        this.out = out;
        this.start = start;
        this.agents = agents;
    }

    /// A line of the timeline.
    public void note(String text) {
        double seconds = Duration.between(start, Instant.now()).toMillis() / 1000.0;
        out.println(String.format("    %7.1f s  %s", seconds, text));
    }

    /// Figures of the report, by name.
    public Map<String, String> figures() {
        return figures;
    }

    public void figure(String name, Object value) {
        figures.put(name, value.toString());
    }

    public void figure(String name, Instant from, Instant to) {
        figure(name, Duration.between(from, to));
    }

    public void figure(String name, Duration time) {
        figure(name, String.format("%.1f s", time.toMillis() / 1000.0));
    }

    /// A figure that `--check` insists on; on a busy machine it may be missed.
    public void figure(String name, Duration time, Duration most) {
        figure(name, time);
        if (time.compareTo(most) > 0) {
            miss(name, most.toSeconds() + " s");
        }
    }

    /// As above, for a count.
    public void figure(String name, long count, long most) {
        figure(name, count);
        if (count > most) {
            miss(name, most);
        }
    }

    /// As above, for any number.
    public void figure(String name, double value, double most) {
        figure(name, String.format(Locale.ROOT, "%.1f", value));
        if (value > most) {
            miss(name, String.format(Locale.ROOT, "%.1f", most));
        }
    }

    /// Shows the logs, since a miss can rarely be repeated, and the run's files are deleted.
    private void miss(String name, Object most) {
        figure(name + " NOT REACHED", most);
        note(name + " NOT REACHED: " + most);
        showLogs();
    }

    /// The last lines of each launcher.
    public void showLogs() {
        for (LocalAgent agent : agents.get()) {
            List<String> lines = agent.log()
                    .lines()
                    .filter(line -> line.contains("launcher: ") && !line.contains("launcher: flag "))
                    .toList();
            out.println("---- " + agent);
            lines.subList(Math.max(0, lines.size() - LINES_SHOWN), lines.size()).forEach(out::println);
        }
    }
}

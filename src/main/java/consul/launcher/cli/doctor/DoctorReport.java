package consul.launcher.cli.doctor;

import consul.launcher.cli.terminal.Row;
import consul.launcher.cli.terminal.Terminal;
import consul.launcher.cli.terminal.Tone;
import consul.launcher.common.variable.Problem;
import consul.launcher.start.context.LauncherContext;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// The output of `doctor`: one row for each finding, printed at once, and then a verdict.
final class DoctorReport {

    private static final int TOPIC_WIDTH = 12;
    private static final int STATE_WIDTH = 9;

    private final LauncherContext context;
    private final Terminal terminal;
    private final Set<String> withProblem = new LinkedHashSet<>();
    private final Set<String> withWarning = new LinkedHashSet<>();
    private final Set<String> unchecked = new LinkedHashSet<>();

    DoctorReport(LauncherContext context) {
        this.context = context;
        this.terminal = Terminal.of(context);
    }

    void ok(String topic, String seen) {
        print(topic, "ok", Tone.GOOD, seen, "");
    }

    /// A row for what is off, or doesn't apply.
    void skipped(String topic, String why) {
        print(topic, "-", Tone.FAINT, why, "");
    }

    /// A row for a check that applies, but couldn't be made. A verdict that passes names its topic.
    void unchecked(String topic, String why) {
        nameAsUnchecked(topic);
        skipped(topic, why);
    }

    /// For what another row has explained.
    void nameAsUnchecked(String subject) {
        unchecked.add(subject);
    }

    void warning(String topic, String seen) {
        warning(topic, seen, "");
    }

    void warning(String topic, String seen, String remedy) {
        withWarning.add(topic);
        print(topic, "warning", Tone.WARNING, seen, remedy);
    }

    /// A problem whose text includes its remedy.
    void problem(String topic, String seen) {
        problem(topic, seen, "");
    }

    void problem(String topic, String seen, String remedy) {
        withProblem.add(topic);
        print(topic, "problem", Tone.BAD, seen, remedy);
    }

    void problem(String topic, Problem problem) {
        problem(topic, problem.what(), problem.remedy());
    }

    /// Prints each problem, or one line `ok` if there is none.
    void problemsOrOk(String topic, List<Problem> problems, String ifNone) {
        if (problems.isEmpty()) {
            ok(topic, ifNone);
        }
        problems.forEach(problem -> problem(topic, problem));
    }

    /// Prints the last line. It has none of the rows' state words, since scripts search for those and count them.
    void verdict() {
        String gaps = unchecked.isEmpty() ? "" : "; not checked: " + String.join(", ", unchecked);
        if (!withProblem.isEmpty()) {
            printVerdict("failed, see above: " + String.join(", ", withProblem), Tone.BAD);
        } else if (!withWarning.isEmpty()) {
            printVerdict("passed, but see above: " + String.join(", ", withWarning) + gaps, Tone.WARNING);
        } else {
            printVerdict(gaps.isEmpty() ? "passed, nothing to do" : "passed" + gaps, Tone.GOOD);
        }
    }

    int exitCode() {
        return withProblem.isEmpty() ? 0 : 1;
    }

    /// Reports that the topic's earlier problem has ended while `doctor` ran, so that it doesn't count.
    void ended(String topic, String seen) {
        withProblem.remove(topic);
        ok(topic, seen);
    }

    boolean hasProblem(String topic) {
        return withProblem.contains(topic);
    }

    boolean isUnchecked(String topic) {
        return unchecked.contains(topic);
    }

    boolean isPipe() {
        return terminal.isPipe();
    }

    private void printVerdict(String text, Tone tone) {
        String gap = isPipe() ? "" : "\n";
        context.printLaidOut(gap + terminal.row().cell("verdict:", 0, tone).text(text, tone));
    }

    private void print(String topic, String state, Tone tone, String seen, String remedy) {
        Row row = terminal.row().cell(topic, TOPIC_WIDTH, tone.ofRow()).cell(state, STATE_WIDTH, tone);
        context.printLaidOut(remedy.isEmpty() ? row.text(seen, tone.ofRow()) : row.finding(seen, remedy));
    }
}

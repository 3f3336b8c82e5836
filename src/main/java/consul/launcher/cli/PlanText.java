package consul.launcher.cli;

import consul.launcher.agent.command.MaskedFlags;
import consul.launcher.agent.config.Flag;
import consul.launcher.cli.terminal.Row;
import consul.launcher.cli.terminal.Terminal;
import consul.launcher.cli.terminal.Tone;
import consul.launcher.common.log.ShellWords;
import consul.launcher.common.variable.Origin;
import consul.launcher.host.container.Privileges;
import consul.launcher.host.container.SetupStep;
import consul.launcher.start.plan.LaunchPlan;
import consul.launcher.watch.protection.ProtectionState;
import consul.launcher.watch.protection.Protections;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/// The output of `plan` as text, with secrets masked.
record PlanText(Terminal terminal) {

    /// The indent of a section's rows, and the space between two columns.
    private static final int GAP = 2;

    private static final int NAME_WIDTH = "command".length() + GAP;

    /// A longer flag doesn't widen its column.
    private static final int MAX_FLAG_WIDTH = 60;

    /// The room that the flags leave to their origins on a terminal.
    private static final int MIN_ORIGIN_WIDTH = 32;

    String of(LaunchPlan plan) {
        LaunchPlan.Invocation invocation = plan.invocation();
        List<String> steps =
                invocation.steps().stream().map(SetupStep::description).toList();
        Row command = terminal.row().cell("command", NAME_WIDTH, Tone.HEADING);
        return command.cell(plan.shownProgram(), 0, Tone.PLAIN).end()
                + fact("user", user(invocation.privileges()))
                + fact("mode", invocation.mode().name().toLowerCase(Locale.ROOT))
                + flags(MaskedFlags.of(invocation.flags()))
                + list("before the start", Tone.HEADING, steps)
                + list("warnings", Tone.WARNING, plan.warnings())
                + list("notes", Tone.HEADING, plan.notes())
                + states(
                        "protections",
                        plan.protections().map(Protections::byLabel).orElse(Map.of()))
                + states("missing safeguards", plan.membership().safeguards().missingByLabel())
                + scope();
    }

    /// A plan looks the same during an outage, so a reader is told where to look.
    private String scope() {
        String text = "This shows only what a start would do. To check the cluster, run 'consul-launcher status'.";
        return terminal.isPipe() ? "" : "\n" + terminal.row().text(text, Tone.FAINT);
    }

    private String fact(String name, String value) {
        return terminal.row().cell(name, NAME_WIDTH, Tone.HEADING).text(value, Tone.PLAIN);
    }

    private static String user(Privileges privileges) {
        return switch (privileges) {
            case Privileges.Dropped to ->
                to.uid() + ":" + to.gid() + ", HOME=" + to.home() + ", by "
                        + to.prefix().getFirst();
            case Privileges.Kept kept -> "the current one (" + kept.why() + ")";
            case Privileges.Running running -> running.describe();
        };
    }

    private String flags(List<Flag> flags) {
        if (flags.isEmpty()) {
            return "";
        }
        int longest = Math.min(MAX_FLAG_WIDTH, terminal.width() - MIN_ORIGIN_WIDTH - 2 * GAP);
        int width = Row.widthOf(flags.stream()
                .map(flag -> ShellWords.command(flag.words()))
                .filter(shown -> shown.length() <= longest)
                .toList());
        String heading =
                terminal.row().cell("flags", width + 2 * GAP, Tone.HEADING).text("from", Tone.HEADING);
        return "\n" + heading + flags.stream().map(flag -> flag(flag, width)).collect(Collectors.joining());
    }

    /// On a terminal, the origin of a flag that is wider than its column stands on the next line.
    private String flag(Flag flag, int width) {
        String shown = ShellWords.command(flag.words());
        String origin = flag.origin().describe();
        Tone tone = flag.origin().kind() == Origin.Kind.DEFAULT ? Tone.FAINT : Tone.PLAIN;
        if (shown.length() <= width || terminal.isPipe()) {
            return indented()
                    .cell(shown, Math.max(width, shown.length()) + GAP, Tone.PLAIN)
                    .text(origin, tone);
        }
        return longFlag(shown) + indented().indent(width + GAP).text(origin, tone);
    }

    private String longFlag(String shown) {
        String[] nameAndValue = shown.split(" ", 2);
        Row row = indented().cell(nameAndValue[0], 0, Tone.PLAIN);
        return nameAndValue.length == 1 ? row.end() : row.text(nameAndValue[1], Tone.PLAIN);
    }

    private String list(String title, Tone tone, List<String> items) {
        return section(title, tone, items.stream().map(this::item).toList());
    }

    /// A bullet shows where a wrapped item begins.
    private String item(String text) {
        Row row = terminal.isPipe() ? indented() : indented().cell("•", 0, Tone.PLAIN);
        return row.text(text, Tone.PLAIN);
    }

    /// A pipe gets no columns, since scripts match phrases such as `recovery on`.
    private String states(String title, Map<String, ProtectionState> states) {
        if (terminal.isPipe()) {
            return list(title, Tone.HEADING, ProtectionState.lines(states));
        }
        int nameWidth = Row.widthOf(List.copyOf(states.keySet())) + GAP;
        List<String> kinds =
                states.values().stream().map(state -> state.kind().label()).toList();
        int kindWidth = Row.widthOf(kinds) + GAP;
        List<String> rows = new ArrayList<>();
        states.forEach((name, state) -> {
            Tone tone = Tone.of(state.kind());
            rows.add(indented()
                    .cell(name, nameWidth, tone.ofRow())
                    .cell(state.kind().label(), kindWidth, tone)
                    .text(state.explained().text(), tone.ofRow()));
        });
        return section(title, Tone.HEADING, rows);
    }

    private String section(String title, Tone tone, List<String> rows) {
        return rows.isEmpty() ? "" : "\n" + terminal.paint(title, tone) + "\n" + String.join("", rows);
    }

    private Row indented() {
        return terminal.row().indent(GAP);
    }
}

package consul.launcher.cli;

import consul.launcher.command.Flag;
import consul.launcher.command.SecretMasker;
import consul.launcher.config.UrlMasker;
import consul.launcher.container.Privileges;
import consul.launcher.container.SetupStep;
import consul.launcher.launch.LaunchPlan;
import consul.launcher.launch.LaunchPlanner;
import consul.launcher.launch.LauncherContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// `plan ARGS… [--json]`: prints what `run` would do, with secrets masked, and changes nothing.
record PlanCommand(LauncherContext context) implements Subcommand {

    private static final String JSON = "--json";

    /// @param words `run`'s arguments; `--json` is the launcher's if it is the first or the last of them
    @Override
    public int run(List<String> words) {
        List<String> arguments = new ArrayList<>(words);
        boolean json = !arguments.isEmpty()
                && (arguments.getFirst().equals(JSON) || arguments.getLast().equals(JSON));
        if (json) {
            arguments.remove(arguments.getFirst().equals(JSON) ? 0 : arguments.size() - 1);
        }
        LaunchPlan plan = new LaunchPlanner(context).plan(arguments);
        return context.print(json ? json(plan) : text(plan));
    }

    private static String text(LaunchPlan plan) {
        String user = switch (plan.privileges()) {
            case Privileges.Dropped to ->
                to.uid() + ":" + to.gid() + ", HOME=" + to.home() + ", by "
                        + to.prefix().getFirst();
            case Privileges.Kept kept -> "the current one (" + kept.why() + ")";
        };
        StringBuilder text = new StringBuilder("""
                command  %s
                user     %s
                mode     %s
                """.formatted(plan.shownProgram(), user, lower(plan.mode())));
        List<Flag> flags = SecretMasker.flags(plan.flags());
        if (!flags.isEmpty()) {
            int width = flags.stream()
                    .mapToInt(flag -> LaunchPlan.shown(flag.words()).length())
                    .filter(length -> length <= 60)
                    .max()
                    .orElse(0);
            String line = "%-" + (width + 4) + "s%s\n";
            text.append('\n').append(line.formatted("flags ", "from"));
            flags.forEach(flag -> text.append(line.formatted(
                    "  " + LaunchPlan.shown(flag.words()) + "  ", flag.origin().describe())));
        }
        section(
                text,
                "before the start",
                plan.steps().stream().map(SetupStep::description).toList());
        section(text, "warnings", plan.warnings());
        section(text, "notes", plan.notes());
        return text.toString();
    }

    private static void section(StringBuilder text, String title, List<String> lines) {
        if (!lines.isEmpty()) {
            text.append('\n').append(title).append('\n');
            lines.forEach(line -> text.append("  " + UrlMasker.inText(line) + "\n"));
        }
    }

    private static String json(LaunchPlan plan) {
        return JsonText.of(JsonText.object(
                "argv", SecretMasker.wordsForPrograms(plan.execution().words()),
                "mode", plan.mode(),
                "user", user(plan.privileges()),
                "environment", plan.execution().environment(),
                "files", plan.steps().stream().map(PlanCommand::file).toList(),
                "flags", SecretMasker.flagsForPrograms(plan.flags()),
                "warnings", plan.warnings().stream().map(UrlMasker::inText).toList(),
                "notes", plan.notes().stream().map(UrlMasker::inText).toList()));
    }

    private static Object user(Privileges privileges) {
        return switch (privileges) {
            case Privileges.Dropped user -> Map.of("uid", user.uid(), "gid", user.gid());
            case Privileges.Kept kept -> Map.of("unchanged", kept.why());
        };
    }

    private static Object file(SetupStep step) {
        return JsonText.object(
                "action", lower(step.action()).replace('_', '-'),
                "path", step.path().toString(),
                "description", step.description());
    }

    private static String lower(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}

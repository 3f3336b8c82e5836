package consul.launcher.cli;

import consul.launcher.agent.command.MaskedFlags;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.cli.terminal.JsonText;
import consul.launcher.cli.terminal.Terminal;
import consul.launcher.common.log.SecretMasker;
import consul.launcher.host.container.ContainerCommand;
import consul.launcher.host.container.Privileges;
import consul.launcher.host.container.SetupStep;
import consul.launcher.start.context.LaunchException;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.context.TargetAgent;
import consul.launcher.start.plan.LaunchPlan;
import consul.launcher.start.plan.LaunchPlanResult;
import consul.launcher.start.plan.LaunchPlanner;
import consul.launcher.start.plan.LaunchProblem;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// `plan [ARGS…] [--json]`: prints what `run` would do, with secrets masked, and changes nothing.
record PlanCommand(LauncherContext context) {

    private static final String JSON = "--json";
    private static final String SHORT_JSON = "-json";

    /// @param words `run`'s arguments; `--json` is the launcher's if it is the first or the last of them
    int run(List<String> words) {
        if (!words.isEmpty() && List.of(JSON, SHORT_JSON).contains(words.getFirst())) {
            return show(words.subList(1, words.size()), PlanCommand::json);
        }
        if (!words.isEmpty() && endsWithJsonOption(words)) {
            return show(words.subList(0, words.size() - 1), PlanCommand::json);
        }
        return show(words, new PlanText(Terminal.of(context))::of);
    }

    /// A final `-json` with one dash may be another program's option, or a flag's value. It is the launcher's only if
    /// it stands as an agent's flag, because `consul agent` has no such flag.
    private static boolean endsWithJsonOption(List<String> words) {
        if (!words.getLast().equals(SHORT_JSON)) {
            return words.getLast().equals(JSON);
        }
        ContainerCommand command = ContainerCommand.parse(words, _ -> "");
        return command.startsAgent() && ExplicitSettings.of(command.flags()).has(SHORT_JSON);
    }

    /// A problem ends this command with the same messages and exit code as `run`. So does an invalid value that only
    /// turns a configured feature off, because `plan` is meant as the check before a deployment.
    private int show(List<String> arguments, Function<LaunchPlan, String> format) {
        var planner = new LaunchPlanner(context);
        Optional<LaunchPlanResult> running = arguments.isEmpty() ? planRunningAgent(planner) : Optional.empty();
        LaunchPlan plan = running.orElseGet(() -> planner.plan(arguments)).orThrow();
        LaunchException.throwIfAny(plan.faults(), plan.diagnostics().warningLines());
        return context.printLaidOut(format.apply(plan));
    }

    /// Empty if there is no such agent, or if the caller can't stand in for it, as another user or on its host. The
    /// plan is then that of `run` without arguments, which starts plain `consul`.
    private Optional<LaunchPlanResult> planRunningAgent(LaunchPlanner planner) {
        Optional<List<String>> command = TargetAgent.find(context).process().map(TargetAgent::commandOf);
        if (command.isEmpty()) {
            context.log().info("no single agent runs here: for a server's plan use consul-launcher plan agent -server");
            return Optional.empty();
        }
        LaunchPlanResult result = planner.plan(command.get());
        Optional<LaunchProblem> ofCaller =
                result.problems().stream().findFirst().filter(found -> found.kind() != LaunchProblem.Kind.SETTINGS);
        if (ofCaller.isEmpty()) {
            return Optional.of(result);
        }
        context.log()
                .warn(
                        "the running agent's plan can't be made here: "
                                + ofCaller.get().problem().what()
                                + "; if you are outside its container or another user, run plan in its container and as its user");
        return Optional.empty();
    }

    private static String json(LaunchPlan plan) {
        LaunchPlan.Invocation invocation = plan.invocation();
        return JsonText.of(JsonText.object(
                "argv", SecretMasker.wordsForPrograms(invocation.execution().words()),
                "mode", invocation.mode(),
                "user", user(invocation.privileges()),
                "environment", invocation.execution().environment(),
                "files", invocation.steps().stream().map(PlanCommand::file).toList(),
                "flags", MaskedFlags.forPrograms(invocation.flags()),
                "protections", plan.protections().map(JsonText::protections).orElse(Map.of()),
                "missing_safeguards", plan.membership().safeguards().missing(),
                "warnings", plan.warnings(),
                "notes", plan.notes()));
    }

    private static Object user(Privileges privileges) {
        return switch (privileges) {
            case Privileges.Dropped user -> JsonText.object("uid", user.uid(), "gid", user.gid());
            case Privileges.Kept kept -> Map.of("unchanged", kept.why());
            case Privileges.Running running -> Map.of("unchanged", running.describe());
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

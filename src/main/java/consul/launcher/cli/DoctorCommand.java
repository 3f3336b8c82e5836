package consul.launcher.cli;

import consul.launcher.cli.doctor.AgentCheck;
import consul.launcher.cli.doctor.DataCheck;
import consul.launcher.cli.doctor.DoctorReport;
import consul.launcher.cli.doctor.Ec2Check;
import consul.launcher.cli.doctor.MetadataCheck;
import consul.launcher.cli.doctor.PortCheck;
import consul.launcher.cli.doctor.SettingsCheck;
import consul.launcher.command.AgentRole;
import consul.launcher.config.Settings;
import consul.launcher.config.Part;
import consul.launcher.launch.AgentLocator;
import consul.launcher.launch.ConsulSearch;
import consul.launcher.launch.LaunchException;
import consul.launcher.launch.LaunchPlan;
import consul.launcher.launch.LaunchPlanner;
import consul.launcher.launch.LauncherContext;
import consul.launcher.launch.PlanResult;
import consul.launcher.metadata.Identity;
import consul.launcher.metadata.IdentityLookup;
import consul.launcher.operator.aws.LifecycleActions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// `doctor [agent ARGS…]`: looks at everything that an agent needs, from the outside in, and prints what is fine,
/// what isn't, and what to do about it. Changes nothing. This class says which checks run, and in which order.
final class DoctorCommand {

    private final LauncherContext context;
    private final DoctorReport report;

    DoctorCommand(LauncherContext context) {
        this.context = context;
        this.report = new DoctorReport(context);
    }

    /// @param words `agent` and its arguments; if there are none, those of the running agent are checked
    int run(List<String> words) {
        if (HelpCommand.isAskedFor(words)) {
            return new HelpCommand(context).run(List.of("doctor"));
        }
        if (!words.isEmpty() && !words.getFirst().equals("agent")) {
            throw LaunchException.usage("doctor [agent ARGS…]");
        }
        List<List<String>> running = AgentLocator.running(context);
        List<String> arguments = agentArguments(words, running);

        Identity identity = new MetadataCheck(context.settings().metadata(), context.metadata(), report).run();
        PlanResult planned = plan(arguments, identity);
        Settings settings = context.settings().with(planned.discovery().implied());
        AgentRole role = planned.role().orElse(AgentRole.CLIENT);

        new SettingsCheck(settings.container(), report).run(planned);
        if (planned instanceof LaunchPlan plan) {
            checkData(plan, identity, running);
            plan.settingsWarnings().forEach(warning -> report.warning("settings", warning));
        }
        Ec2Check ec2 = new Ec2Check(settings, identity, report);
        ec2.run();
        if (planned instanceof LaunchPlan plan && plan.discovery().searchesByTag()) {
            checkConsulSearch(settings, identity);
        }
        if (role == AgentRole.SERVER && settings.hooks().areSet()) {
            checkHooks(settings, identity, ec2);
        }
        if (settings.snapshot().location().isPresent()) {
            checkSnapshots();
        }
        checkPorts(planned, running);

        List<String> completed = planned instanceof LaunchPlan plan ? plan.agentArguments() : arguments;
        new AgentCheck(settings, role, report).run(words.isEmpty() ? running : List.of(completed));
        return report.exitCode();
    }

    private List<String> agentArguments(List<String> words, List<List<String>> running) {
        if (!words.isEmpty()) {
            return words.subList(1, words.size());
        }
        if (!running.isEmpty()) {
            return running.getFirst();
        }
        report.skipped("arguments", "none given, and no agent runs here: for a server use doctor agent -server");
        return List.of();
    }

    /// Plans the launch without asking the metadata service again.
    private PlanResult plan(List<String> arguments, Identity identity) {
        List<String> command = new ArrayList<>(arguments);
        command.addFirst("agent");
        IdentityLookup known = (_, _) -> new IdentityLookup.Found(identity);
        return new LaunchPlanner(context, known).plan(command);
    }

    private void checkData(LaunchPlan plan, Identity identity, List<List<String>> running) {
        DataCheck data = new DataCheck(plan, report);
        data.checkOwner(identity);
        if (running.isEmpty()) {
            data.checkStart();
        }
    }

    private void checkConsulSearch(Settings settings, Identity identity) {
        Optional<String> obstacle = new ConsulSearch(settings, identity, context.runner()).obstacle();
        if (obstacle.isPresent()) {
            report.warning("join", obstacle.get() + ", so the agent depends on the launcher's own search");
        }
    }

    private void checkHooks(Settings settings, Identity identity, Ec2Check ec2) {
        if (!settings.problems(Part.HOOKS).isEmpty()
                || !settings.problems(Part.EC2_API).isEmpty()) {
            report.skipped("hooks", "not looked at before the settings are right");
            return;
        }
        var group = new LifecycleActions(settings, () -> identity, ec2.client());
        report.problemsOrOk("hooks", new LifecycleHookCheck(settings.hooks(), group).problems(), "may be completed");
    }

    private void checkSnapshots() {
        Path data = AgentLocator.dataDirectory(context);
        SnapshotStatus status =
                SnapshotStatus.of(context.settings(), data, context.clock().instant());
        if (status.good()) {
            report.ok("snapshots", status.text());
        } else {
            report.problem("snapshots", status.text(), status.remedy());
        }
    }

    private void checkPorts(PlanResult planned, List<List<String>> running) {
        if (!running.isEmpty()) {
            report.skipped("ports", "in use by the agent that runs here");
        } else if (planned instanceof LaunchPlan plan) {
            new PortCheck(context.settings().container(), report).run(plan);
        } else {
            report.skipped("ports", "not known before the settings are right");
        }
    }
}

package consul.launcher.cli.doctor;

import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.command.Warning;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.config.SettingsLayer;
import consul.launcher.common.variable.Problem;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.plan.LaunchPlan;
import consul.launcher.start.plan.LaunchPlanResult;
import consul.launcher.start.plan.LaunchProblem;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Reports the problems that would stop a launch: first those with directories, then all others.
///
/// @param running the arguments of the running agent, if that is the one to check
record SettingsExam(
        LauncherContext context, LaunchPlanResult planned, Optional<List<String>> running, DoctorReport report) {

    void run() {
        List<Problem> ofDirectories = new ArrayList<>();
        List<Problem> others = new ArrayList<>(planned.faults());
        others.addAll(refusals());
        for (LaunchProblem found : planned.problems()) {
            if (found.kind() == LaunchProblem.Kind.DIRECTORY) {
                ofDirectories.add(found.problem());
            } else {
                others.add(found.problem());
            }
        }
        Path config = context.settings().container().configDirectory().value();
        report.problemsOrOk(
                "directories", ofDirectories, "the permissions of " + planned.dataDirectory() + " and " + config);
        ConfigurationExam.Findings ofConsul = new ConfigurationExam(context).run(planned, running);
        others.addAll(ofConsul.refused());
        others.forEach(problem -> report.problem("settings", problem));
        if (others.isEmpty()) {
            String role = switch (planned.role().orElse(AgentRole.CLIENT)) {
                case SERVER -> "server";
                case CLIENT -> "client";
                case DEV -> "-dev agent, as far as the launcher checks one";
            };
            String verdict = ofConsul.obstacle()
                    .map(why -> "no mistake found for a " + role + "; files not fully checked: " + why)
                    .orElse("valid for a " + role);
            report.ok("settings", verdict);
            ofConsul.obstacle().ifPresent(_ -> report.nameAsUnchecked("configuration files"));
        }
    }

    /// Reports the plan's warnings, except for those that [#run] calls problems.
    ///
    /// @param isForeign whether another entry point has started the running agent, perhaps as another user than the
    ///     launcher would
    void reportWarnings(boolean isForeign) {
        List<Problem> reported = refusals();
        for (Warning warning : warnings()) {
            switch (warning) {
                case Warning.RefusedByConsul(Problem problem) when reported.contains(problem) -> {}
                case Warning.UnreadableFile file
                when isForeign -> report.warning("settings", file.lineUnlessLaunched());
                case Warning _ -> report.warning("settings", warning.line());
            }
        }
    }

    private List<Warning> warnings() {
        return switch (planned) {
            case LaunchPlan plan -> plan.diagnostics().warnings();
            case LaunchPlanResult.Refused refused -> refused.warnings();
        };
    }

    /// What Consul will refuse. A running agent reads only the files that its own arguments name, while the plan
    /// always includes `CONSUL_CONFIG_DIR`.
    private List<Problem> refusals() {
        if (running.isPresent()) {
            SettingsLayer read = ExplicitSettings.of(running.get()).ofFiles();
            // A relative path may lead to other files from the agent's working directory.
            return read.files().stream().allMatch(Path::isAbsolute)
                    ? List.copyOf(read.invalidJson().values())
                    : List.of();
        }
        List<Problem> refusals = new ArrayList<>();
        for (Warning warning : warnings()) {
            if (planned instanceof LaunchPlan && warning instanceof Warning.RefusedByConsul(Problem problem)) {
                refusals.add(problem);
            }
        }
        return refusals;
    }
}

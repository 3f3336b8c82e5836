package consul.launcher.start.plan;

import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.command.ConfiguredAgent;
import consul.launcher.agent.config.ConfigurationText;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Problem;
import consul.launcher.host.container.ContainerCommand;
import consul.launcher.host.container.GeneratedConfig;
import consul.launcher.host.container.GeneratedFiles;
import consul.launcher.host.container.MissingDirectory;
import consul.launcher.host.container.Privileges;
import consul.launcher.host.container.SetupPlanner;
import consul.launcher.host.container.UserChoice;
import consul.launcher.host.container.UserIds;
import consul.launcher.host.process.ExecCommand;
import consul.launcher.start.context.LauncherContext;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Plans what docker-entrypoint.sh does for every command: the user, the data directory, and the files to set up.
///
/// @param runningUser see [LaunchPlanner]
record ContainerPlanner(
        LauncherContext context, ContainerCommand command, Optional<UserIds> runningUser, LaunchProblems problems) {

    /// The user that the command runs as.
    Privileges user() {
        if (!command.runsConsul()) {
            return new Privileges.Kept("not a Consul command");
        }
        UserChoice choice = consulUser();
        int chosen = choice.privileges() instanceof Privileges.Dropped dropped
                ? dropped.uid()
                : context.credentials().uid();
        // Another entry point may run Consul as root. That doesn't show which user the launcher would choose.
        Optional<UserIds> other = runningUser.filter(user -> user.uid() != chosen && user.uid() != 0);
        if (other.isPresent()) {
            return new Privileges.Running(other.get());
        }
        problems.add(LaunchProblem.Kind.CONTAINER, choice.problems());
        return choice.privileges();
    }

    private UserChoice consulUser() {
        Settings settings = context.settings();
        return UserChoice.forConsul(settings.container(), context.credentials(), context.etc(), settings.environment());
    }

    SetupPlanner.Plan setupForAgent(
            ConfiguredAgent agent, Privileges user, DataLocation data, GeneratedConfig secrets, GeneratedFiles files) {
        SetupPlanner planner = planner(user, localConfigForAgent());
        if (agent.role().isEmpty() || user instanceof Privileges.Running) {
            return SetupPlanner.Plan.NOTHING;
        }
        if (command.kind() == ContainerCommand.Kind.EXPLICIT_AGENT) {
            return reported(planner.forExplicitAgent());
        }
        if (agent.role().get() == AgentRole.DEV) {
            return reported(planner.forDevAgent(data.ofConsul()));
        }
        return reported(planner.forAgent(data.ofConsul(), secrets, files));
    }

    SetupPlanner.Plan setupForOtherCommand(Privileges user) {
        Optional<String> localConfig = localConfigForOtherCommand();
        if (command.runsConsul()) {
            return reported(planner(user, localConfig).forConsulCommand());
        }
        if (localConfig.isEmpty()) {
            return SetupPlanner.Plan.NOTHING;
        }
        // A wrapper may start an agent, which must be able to read the file. The wrapper itself doesn't run as
        // Consul's user, so problems with that user don't stop it.
        Privileges owner =
                context.credentials().canChangeOwners() ? consulUser().privileges() : user;
        return reported(planner(owner, localConfig).forOtherProgram());
    }

    private SetupPlanner planner(Privileges owner, Optional<String> localConfig) {
        return new SetupPlanner(context.settings(), context.credentials(), owner, localConfig);
    }

    private SetupPlanner.Plan reported(SetupPlanner.Plan setup) {
        problems.add(LaunchProblem.Kind.DIRECTORY, setup.problems());
        return setup;
    }

    /// A `CONSUL_LOCAL_CONFIG` that Consul can't read stops an agent.
    private Optional<String> localConfigForAgent() {
        Optional<String> text = context.settings().container().localConfig();
        if (text.isPresent()) {
            Optional<Problem> problem = ConfigurationText.checkForAgent(text.get(), command.flags());
            problem.ifPresent(found -> problems.add(LaunchProblem.Kind.CONTAINER, List.of(found)));
        }
        return text;
    }

    /// Other commands run even if `CONSUL_LOCAL_CONFIG` can't be used. The launcher's own commands never write it to a
    /// file.
    private Optional<String> localConfigForOtherCommand() {
        Optional<String> text = context.settings().container().localConfig();
        if (text.isEmpty() || command.isLauncher()) {
            return Optional.empty();
        }
        Optional<Problem> problem = ConfigurationText.checkForOtherCommand(text.get(), command.flags());
        if (problem.isEmpty()) {
            problem = context.settings().environment().unreadable(Variables.CONSUL_CONFIG_DIR);
        }
        if (problem.isEmpty()) {
            Path directory = context.settings().container().configDirectory().value();
            problem = MissingDirectory.problem(Variables.CONSUL_CONFIG_DIR, directory);
        }
        if (problem.isEmpty()) {
            return text;
        }
        Problem found = problem.get();
        problems.diagnostics().warn(found.what() + ", so CONSUL_LOCAL_CONFIG isn't written; " + found.remedy());
        return Optional.empty();
    }

    /// The command line, preceded by the program that changes the user if one is needed.
    ///
    /// @param added the launcher's words
    /// @param given the user's words, which follow unchanged
    static ExecCommand execution(Privileges user, List<String> added, List<String> given) {
        if (user instanceof Privileges.Dropped dropped) {
            List<String> leading = new ArrayList<>(dropped.prefix());
            leading.addAll(added);
            return new ExecCommand(leading, given, List.of(), Map.of("HOME", dropped.home()));
        }
        return new ExecCommand(added, given, List.of(), Map.of());
    }
}

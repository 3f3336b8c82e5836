package consul.launcher.start.plan;

import consul.launcher.agent.command.AgentDefinition;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.config.ConfigurationText;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.config.Flag;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Problem;
import consul.launcher.host.container.ContainerCommand;
import consul.launcher.host.container.GeneratedConfig;
import consul.launcher.host.container.MissingDirectory;
import consul.launcher.host.container.Privileges;
import consul.launcher.host.container.ProcessCredentials;
import consul.launcher.host.container.SetupPlanner;
import consul.launcher.host.container.UserChoice;
import consul.launcher.host.process.ExecCommand;
import consul.launcher.start.context.LauncherContext;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Plans what docker-entrypoint.sh does for every command: the user, the data directory, and the files to set up.
record ContainerPlanner(LauncherContext context, ContainerCommand command, LaunchProblems problems) {

    /// The user that the command runs as.
    Privileges user() {
        if (!command.runsConsul()) {
            return new Privileges.Kept("not a Consul command");
        }
        UserChoice choice = consulUser();
        problems.add(LaunchProblem.Kind.CONTAINER, choice.problems());
        return choice.privileges();
    }

    private UserChoice consulUser() {
        Settings settings = context.settings();
        return UserChoice.forConsul(settings.container(), context.credentials(), context.etc(), settings.environment());
    }

    /// The agent's data directory, read from its command line as Consul will read it.
    ///
    /// @param addressFlags those of `CONSUL_BIND` and `CONSUL_CLIENT`, which may hold any flag
    DataLocation dataLocation(List<Flag> addressFlags) {
        Path configured = context.settings().container().dataDirectory().value();
        List<String> arguments = new ArrayList<>();
        if (command.kind() == ContainerCommand.Kind.AGENT) {
            arguments.add("-data-dir=" + configured);
            arguments.addAll(Flag.wordsOf(addressFlags));
        }
        if (command.startsAgent()) {
            arguments.addAll(command.flags());
        }
        return new DataLocation(ExplicitSettings.dataDirectory(arguments), configured);
    }

    /// @param ofConsul empty if Consul gets no data directory
    record DataLocation(Optional<Path> ofConsul, Path configured) {

        Path directory() {
            return ofConsul.orElse(configured);
        }
    }

    SetupPlanner.Plan setupForAgent(
            AgentDefinition agent, Privileges user, DataLocation data, GeneratedConfig secrets) {
        var planner = new SetupPlanner(context.settings(), context.credentials(), user, localConfigForAgent());
        if (agent.role().isEmpty()) {
            return SetupPlanner.Plan.NOTHING;
        }
        if (command.kind() == ContainerCommand.Kind.EXPLICIT_AGENT) {
            return reported(planner.forExplicitAgent());
        }
        if (agent.role().get() == AgentRole.DEV) {
            return reported(planner.forDevAgent(data.ofConsul()));
        }
        return reported(planner.forAgent(data.ofConsul(), secrets));
    }

    SetupPlanner.Plan setupForOtherCommand(Privileges user) {
        ProcessCredentials self = context.credentials();
        Optional<String> localConfig = localConfigForOtherCommand();
        if (command.runsConsul()) {
            return reported(new SetupPlanner(context.settings(), self, user, localConfig).forConsulCommand());
        }
        if (localConfig.isEmpty()) {
            return SetupPlanner.Plan.NOTHING;
        }
        // A wrapper may start an agent, which must be able to read the file. The wrapper itself doesn't run as
        // Consul's user, so problems with that user don't stop it.
        Privileges owner = self.canChangeOwners() ? consulUser().privileges() : user;
        return reported(new SetupPlanner(context.settings(), self, owner, localConfig).forOtherProgram());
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
            return new ExecCommand(leading, given, Map.of("HOME", dropped.home()));
        }
        return new ExecCommand(added, given, Map.of());
    }
}

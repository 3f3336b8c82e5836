package consul.launcher.start.context;

import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.command.ConfiguredAgent;
import consul.launcher.agent.command.Diagnostics;
import consul.launcher.agent.command.Discovery;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.data.DataFiles;
import consul.launcher.common.protocol.Prerequisite;
import consul.launcher.common.settings.ContainerSettings.Mode;
import consul.launcher.common.settings.SecretSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.Variable;
import consul.launcher.host.process.RunningAgents.Agent;
import consul.launcher.watch.protection.FaultFile;
import consul.launcher.watch.protection.Observations;
import consul.launcher.watch.protection.ProtectionRules;
import consul.launcher.watch.protection.ProtectionSetup;
import consul.launcher.watch.protection.ProtectionSetup.Start;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// What the protections of the running agent depend on, for `status` and `doctor`. It is read from Consul's process,
/// because the variables only show what the user asked for.
///
/// @param observed the faults that its launcher has seen
public record RunningSetup(ProtectionSetup agent, Observations observed) {

    /// Empty if no process of an agent can be seen, or it isn't clear which one is meant.
    public static Optional<RunningSetup> of(TargetAgent target) {
        return target.process().map(process -> of(process, target.settings()));
    }

    /// The running agent's setup, or else that of a server with these variables. For commands that are meant for a
    /// server.
    public static RunningSetup orAssumed(TargetAgent target) {
        return of(target).orElseGet(() -> assumed(target.settings(), AgentRole.SERVER));
    }

    /// The setup that an agent would have with these variables. For an agent that runs elsewhere, or doesn't run yet.
    public static RunningSetup assumed(Settings settings, AgentRole role) {
        Start start = Start.by(settings.container().mode());
        var agent =
                new ProtectionSetup(settings, role, start, Optional.empty(), Discovery.NONE, false, Optional.empty());
        return new RunningSetup(agent, Observations.NONE);
    }

    private static RunningSetup of(Agent process, Settings variables) {
        List<String> arguments = TargetAgent.definingArguments(process);
        ConfiguredAgent configured = TargetAgent.configurationOf(process);
        Discovery discovery = Discovery.of(
                configured, process.workingDirectory(), variables.agent().tag(), new Diagnostics());
        Path data = ExplicitSettings.dataDirectory(arguments)
                .orElse(variables.container().dataDirectory().value());

        Start start = startOf(process, variables);
        AgentRole role = configured.role().orElse(AgentRole.CLIENT);
        Observations observed =
                start == Start.SUPERVISED ? new FaultFile(new DataFiles(data)).read() : Observations.NONE;
        ProtectionSetup agent = ProtectionSetup.of(variables, start, configured.explicit(), role, discovery, data)
                .withOperatorObstacle(observed.faultOf(Prerequisite.ROOM_FOR_OPERATOR));
        return new RunningSetup(agent, observed);
    }

    /// A Consul that the launcher started in exec mode looks the same as one that another program started, so the
    /// configured mode decides.
    private static Start startOf(Agent process, Settings settings) {
        if (process.isSupervised()) {
            return Start.SUPERVISED;
        }
        return settings.container().mode() == Mode.EXEC ? Start.EXEC : Start.FOREIGN;
    }

    /// If the launcher didn't start this agent, a message that names the variables that only the launcher would read.
    public Optional<String> variablesWithoutEffect() {
        if (agent.start() != Start.FOREIGN) {
            return Optional.empty();
        }
        Environment environment = agent.variables().environment();
        List<String> names = new ArrayList<>(SecretSettings.names(environment));
        Stream.of(Part.AGENT, Part.RECOVERY, Part.SNAPSHOT, Part.HOOKS)
                .flatMap(part -> Variables.of(part).stream())
                .filter(environment::has)
                .map(Variable::name)
                .filter(name -> !name.startsWith("AWS_") && !name.equals(Variables.TMPDIR.name()))
                .forEach(names::add);
        names.addAll(environment.present(
                Variables.CONSUL_LOCAL_CONFIG, Variables.CONSUL_BIND_INTERFACE, Variables.CONSUL_CLIENT_INTERFACE));
        return names.isEmpty() ? Optional.empty() : Optional.of(ProtectionRules.withoutLauncher(names));
    }
}

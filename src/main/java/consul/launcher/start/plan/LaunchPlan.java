package consul.launcher.start.plan;

import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.command.Diagnostics;
import consul.launcher.agent.command.Discovery;
import consul.launcher.agent.config.AgentArguments;
import consul.launcher.agent.config.Flag;
import consul.launcher.common.log.SecretMasker;
import consul.launcher.common.log.ShellWords;
import consul.launcher.common.protocol.Prerequisite;
import consul.launcher.common.settings.ContainerSettings;
import consul.launcher.common.variable.Origin;
import consul.launcher.common.variable.Problem;
import consul.launcher.host.container.PassedSecrets;
import consul.launcher.host.container.Privileges;
import consul.launcher.host.container.SetupStep;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.process.ExecCommand;
import consul.launcher.watch.protection.Observations;
import consul.launcher.watch.protection.OwnInstance;
import consul.launcher.watch.protection.ProtectionRules;
import consul.launcher.watch.protection.ProtectionSetup;
import consul.launcher.watch.protection.Protections;
import consul.launcher.watch.protection.Safeguard;
import consul.launcher.watch.protection.Safeguards;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Everything that a launch will do, decided but not done.
///
/// @param role the agent's role; empty if the agent only prints its help
/// @param discovery how the agent finds its cluster
/// @param diagnostics has no problems, since those refuse a launch
public record LaunchPlan(
        Optional<AgentRole> role,
        Path dataDirectory,
        Discovery discovery,
        Invocation invocation,
        Membership membership,
        Diagnostics diagnostics)
        implements LaunchPlanResult {

    /// What is run, and how.
    ///
    /// @param program the words before the flags: `consul agent`, or the whole command as the user gave it
    /// @param flags the agent's flags; empty if the launcher adds none
    /// @param steps the changes to files and directories before the command runs
    public record Invocation(
            boolean startsAgent,
            ContainerSettings.Mode mode,
            List<String> program,
            List<Flag> flags,
            Privileges privileges,
            List<SetupStep> steps,
            ExecCommand execution) {

        private Invocation with(Map<String, String> variables) {
            return new Invocation(startsAgent, mode, program, flags, privileges, steps, execution.with(variables));
        }
    }

    /// What is known of the agent as a member of its cluster.
    ///
    /// @param servers the addresses that the launcher has found for it; empty if the command takes no derived flags
    /// @param setup what its protections depend on; empty unless it is a server or a client
    /// @param refusalToRejoin why a newer Consul will refuse to start this server with its data
    public record Membership(
            Identity identity,
            Optional<PassedServers> servers,
            Optional<ProtectionSetup> setup,
            Safeguards safeguards,
            Memory memory,
            Optional<String> refusalToRejoin) {}

    /// With further variables for the command.
    LaunchPlan with(Map<String, String> variables) {
        return new LaunchPlan(role, dataDirectory, discovery, invocation.with(variables), membership, diagnostics);
    }

    public List<String> notes() {
        return diagnostics.notes();
    }

    @Override
    public List<Problem> faults() {
        return diagnostics.faults();
    }

    @Override
    public List<LaunchProblem> problems() {
        return List.of();
    }

    @Override
    public LaunchPlan orThrow() {
        return this;
    }

    /// All warnings, for the log and for `plan`.
    public List<String> warnings() {
        List<String> ofProtections = protections().map(Protections::warnings).orElse(List.of());
        List<String> warnings = new ArrayList<>(diagnostics.warningLines());
        for (Problem fault : faults()) {
            if (ofProtections.stream().noneMatch(warning -> warning.endsWith(fault.line()))) {
                warnings.add(fault.line());
            }
        }
        warnings.addAll(ofProtections);
        membership.refusalToRejoin().ifPresent(warnings::add);
        return warnings;
    }

    /// The state of the protections, as far as it is known before the start.
    public Optional<Protections> protections() {
        return membership.setup().map(agent -> ProtectionRules.decide(agent, observations()));
    }

    /// What planning has seen of the protections' prerequisites.
    public Observations observations() {
        Observations observed = membership
                .setup()
                .map(agent -> new OwnInstance(agent.variables(), membership.identity()).beforeStart())
                .orElse(Observations.NONE);
        return membership
                .setup()
                .flatMap(ProtectionSetup::operatorObstacle)
                .map(obstacle -> observed.with(Prerequisite.ROOM_FOR_OPERATOR.fails(obstacle)))
                .orElse(observed);
    }

    /// Empty if no variable gives Consul a secret or a setting for ACLs or TLS.
    public Optional<PassedSecrets> passedSecrets() {
        return invocation.steps().stream()
                .map(SetupStep::change)
                .filter(PassedSecrets.class::isInstance)
                .map(PassedSecrets.class::cast)
                .findFirst();
    }

    public boolean has(Safeguard safeguard) {
        return membership.safeguards().has(safeguard);
    }

    /// What the memory limit leaves for an operator beside Consul. The [MemoryPlanner] decides that.
    public enum Memory {
        /// An operator may stay.
        ENOUGH,
        /// An operator may stay, but must be small.
        MODEST,
        /// An operator must be small, and end after each search.
        SMALL,
        /// Even a small operator may stall Consul.
        TIGHT;

        boolean letsOperatorStay() {
            return this == ENOUGH || this == MODEST;
        }
    }

    public boolean hasRoomForOperator() {
        return membership.memory().letsOperatorStay();
    }

    /// Whether an operator may at least run beside Consul for one search.
    public boolean hasRoomForSearch() {
        return membership.setup().flatMap(ProtectionSetup::operatorObstacle).isEmpty();
    }

    /// Whether it is an agent whose data outlives it.
    public boolean keepsData() {
        return role.isPresent() && role.get() != AgentRole.DEV;
    }

    /// Whether the command is a server that doesn't bootstrap a cluster until its operator allows it.
    public boolean defersBootstrap() {
        return invocation.flags().stream()
                .filter(flag -> flag.origin().kind() != Origin.Kind.ARGUMENT)
                .anyMatch(flag -> flag.words().stream().anyMatch(AgentArguments.DEFERRALS::contains));
    }

    public List<Flag> flagsFrom(Origin origin) {
        return invocation.flags().stream()
                .filter(flag -> flag.origin().equals(origin))
                .toList();
    }

    /// What follows `agent` on the command line of an agent.
    public List<String> agentArguments() {
        List<String> words = invocation.execution().words();
        return words.subList(words.indexOf("agent") + 1, words.size());
    }

    /// The program for display: secrets masked, and quoted for the shell.
    public String shownProgram() {
        return ShellWords.command(SecretMasker.words(invocation.program()));
    }
}

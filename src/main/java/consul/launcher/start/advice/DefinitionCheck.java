package consul.launcher.start.advice;

import consul.launcher.agent.command.ConfiguredAgent;
import consul.launcher.agent.command.Diagnostics;
import consul.launcher.agent.config.AgentArguments;
import consul.launcher.agent.config.ConsulOption;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.config.ExplicitSettings.Setting;
import consul.launcher.agent.config.Flag;
import consul.launcher.common.settings.AgentSettings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Problem;
import consul.launcher.common.variable.Variable;
import java.util.List;
import java.util.Optional;

/// Finds the mistakes in an agent's variables, arguments and configuration. Needs no metadata.
public final class DefinitionCheck {

    /// The arguments of the official image's `CMD`, which a task without a `command` gets.
    private static final List<String> IMAGE_DEFAULT = List.of("-dev", "-client", "0.0.0.0");

    private final ConfiguredAgent agent;
    private final ExplicitSettings explicit;
    private final Diagnostics diagnostics;

    public DefinitionCheck(ConfiguredAgent agent, Diagnostics diagnostics) {
        this.agent = agent;
        this.explicit = agent.explicit();
        this.diagnostics = diagnostics;
    }

    public void run() {
        AgentArguments arguments = explicit.arguments();
        if (arguments.asksForHelp()) {
            ArgumentCheck.names(arguments, diagnostics);
            noteUnusedVariables();
            return;
        }
        checkConfiguration();
        ArgumentCheck.names(arguments, diagnostics);
        ArgumentCheck.variables(explicit.addressFlags(), diagnostics);
        if (arguments.isDev()) {
            checkDevMode();
            noteUnusedVariables();
            return;
        }
        checkVariables();
        ArgumentCheck.syntax(arguments, diagnostics);
        warnIfEmpty(ConsulOption.NODE, "its host name");
        warnIfEmpty(ConsulOption.ADVERTISE, "its bind address");
        new ServerCheck(agent, diagnostics).run();
    }

    private void checkConfiguration() {
        new ConfigurationCheck(explicit, diagnostics).run();
        if (!explicit.arguments().hasValidConfigFormat()) {
            diagnostics.problem("-config-format is '" + explicit.arguments().configFormat() + "'", "give hcl or json");
        }
        if (!explicit.unreadable().isEmpty()) {
            diagnostics.warn(String.join("; ", explicit.unreadable())
                    + ". So nothing that may be set there is derived from metadata or by default, such as -node,"
                    + " -advertise and -client: correct it, or give those flags if 'consul validate' accepts it");
        }
    }

    /// With `-dev` each of a cluster's servers would be a healthy cluster of its own.
    private void checkDevMode() {
        AgentSettings variables = agent.variables();
        boolean lacksCommand = variables.ecsTask()
                && Flag.wordsOf(explicit.arguments().asFlags()).equals(IMAGE_DEFAULT);
        boolean isOneOfSeveralServers =
                variables.server().orElse(false) && variables.bootstrapExpect().orElse(0) > 1;
        if (lacksCommand && isOneOfSeveralServers) {
            diagnostics.problem(
                    "this task has CONSUL_SERVER and BOOTSTRAP_EXPECT, but the image's command agent -dev, which"
                            + " keeps no data and forms no cluster",
                    "add \"command\": [\"agent\"] to the container definition");
            return;
        }
        List<String> ofCluster = variables
                .environment()
                .present(
                        Variables.CONSUL_SERVER,
                        Variables.BOOTSTRAP_EXPECT,
                        Variables.TAG_KEY,
                        Variables.CONSUL_RETRY_JOIN);
        if (!ofCluster.isEmpty()) {
            diagnostics.warn("-dev keeps no data, and ignores " + String.join(", ", ofCluster)
                    + ": for a cluster, give the command agent without -dev");
        }
    }

    private void noteUnusedVariables() {
        List<String> names = agent.variables().names();
        if (!names.isEmpty()) {
            String flag = explicit.arguments().isDev() ? "-dev" : "-help";
            diagnostics.note("with " + flag + " no flag is derived; not used: " + String.join(", ", names));
        }
    }

    private void checkVariables() {
        agent.variables().problems().forEach(this::report);
        agent.variables().warnings().forEach(diagnostics::warn);
    }

    /// A wrong value does what its variable declares, unless this agent has no use for the variable.
    private void report(Problem problem) {
        Variable<?> variable = problem.variable().orElseThrow();
        boolean isSizeOnClient = variable.equals(Variables.BOOTSTRAP_EXPECT) && !agent.mayBeServer();
        if (isSizeOnClient || explicit.insteadOf(variable).isPresent()) {
            return;
        }
        if (variable.equals(Variables.CONSUL_SERVER) && agent.variables().hasAddressAsServer()) {
            diagnostics.warn(problem.untilThen("this agent is a client").line());
        } else if (isHalfOfTag(variable)) {
            diagnostics.fault(problem.untilThen("no tag is joined"));
        } else if (variable.users() == (agent.isServer() ? Variable.Users.CLIENTS : Variable.Users.SERVERS)) {
            diagnostics.warnOfUnused(problem);
        } else if (variable.wrongValueEndsStart()) {
            diagnostics.problems().add(problem);
        } else {
            diagnostics.fault(problem);
        }
    }

    private boolean isHalfOfTag(Variable<?> variable) {
        AgentSettings variables = agent.variables();
        boolean hasBoth = variables.isSet(Variables.TAG_KEY) && variables.isSet(Variables.TAG_VALUE);
        return !hasBoth && List.of(Variables.TAG_KEY, Variables.TAG_VALUE).contains(variable);
    }

    private void warnIfEmpty(ConsulOption option, String fallback) {
        Optional<Setting> given = explicit.find(option);
        if (given.isPresent() && given.get().value().isEmpty()) {
            String flag = option.names().getFirst();
            diagnostics.warn(given.get().by() + " is empty, so Consul takes " + fallback + "; remove it and " + flag
                    + " is derived");
        }
    }
}

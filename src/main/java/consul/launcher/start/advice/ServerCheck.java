package consul.launcher.start.advice;

import consul.launcher.agent.command.ConfiguredAgent;
import consul.launcher.agent.command.Diagnostics;
import consul.launcher.agent.config.ConsulOption;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.config.ExplicitSettings.Setting;
import consul.launcher.common.settings.AgentSettings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.text.Booleans;
import consul.launcher.common.variable.Problem;
import consul.launcher.common.variable.Variable;
import java.util.Optional;

/// Checks that an agent's role and the number of servers that it expects fit together.
final class ServerCheck {

    private static final String PICK_ONE = "set BOOTSTRAP_EXPECT to how many servers the cluster has, 3 or 5";

    private final ConfiguredAgent agent;
    private final AgentSettings variables;
    private final ExplicitSettings explicit;
    private final Diagnostics diagnostics;

    ServerCheck(ConfiguredAgent agent, Diagnostics diagnostics) {
        this.agent = agent;
        this.variables = agent.variables();
        this.explicit = agent.explicit();
        this.diagnostics = diagnostics;
    }

    void run() {
        explicit.find(ConsulOption.SERVER).ifPresent(this::checkGivenRole);
        noteIfOverridden(Variables.CONSUL_UI);
        if (hasInvalidServerVariable() && !explicit.has(ConsulOption.SERVER)) {
            // The role is unknown, so further messages would be guesses.
            return;
        }
        explicit.find(ConsulOption.BOOTSTRAP).ifPresent(this::checkBoolean);
        explicit.find(ConsulOption.BOOTSTRAP_EXPECT).ifPresent(this::checkNumber);
        if (agent.mayBeServer()) {
            checkServer();
        } else {
            checkClient();
        }
    }

    private boolean hasInvalidServerVariable() {
        return variables.isSet(Variables.CONSUL_SERVER) && variables.server().isEmpty();
    }

    private void checkGivenRole(Setting given) {
        checkBoolean(given);
        Optional<Boolean> variable = variables.server();
        if (hasInvalidServerVariable()) {
            noteIfOverridden(Variables.CONSUL_SERVER);
        } else if (variable.isPresent() && variable.get() != given.isTrue()) {
            diagnostics.note("CONSUL_SERVER=" + variable.get() + " has no effect: " + given.by() + " says otherwise");
        }
    }

    private void noteIfOverridden(Variable<?> variable) {
        Optional<Setting> given = explicit.insteadOf(variable);
        if (given.isPresent() && variables.isSet(variable)) {
            diagnostics.note(variable + " has no effect: " + given.get().overrides());
        }
    }

    private void checkClient() {
        if (variables.isSet(Variables.BOOTSTRAP_EXPECT)) {
            // Only a warning: an image for both servers and clients may set the variable, and a client gets no flag
            // from it.
            diagnostics.warn(notForClient(Variables.BOOTSTRAP_EXPECT.name()).line());
        }
        positiveBootstrapExpect().ifPresent(given -> diagnostics.problems().add(notForClient(given.by())));
        explicit.bootstrap().ifPresent(given -> diagnostics.problems().add(notForClient(given.by())));
    }

    private Problem notForClient(String setting) {
        String what = setting + " is set, but this agent is a client";
        Optional<Setting> role = explicit.find(ConsulOption.SERVER);
        if (role.isPresent()) {
            return new Problem(what + " by " + role.get().by(), "remove it, or make this a server there");
        }
        return new Problem(what, "remove it, or make this a server by CONSUL_SERVER=true or -server");
    }

    private void checkServer() {
        if (explicit.insteadOf(Variables.BOOTSTRAP_EXPECT).isPresent()) {
            checkContradiction();
            noteIfOverridden(Variables.BOOTSTRAP_EXPECT);
            explicit.expectedServers().ifPresent(this::commentOnSize);
        } else if (variables.isSet(Variables.BOOTSTRAP_EXPECT)) {
            variables.bootstrapExpect().ifPresent(this::commentOnSize);
        } else if (explicit.isComplete()) {
            reportMissingSize();
        }
    }

    private void checkContradiction() {
        Optional<Setting> bootstrap = explicit.bootstrap();
        Optional<Setting> expect = positiveBootstrapExpect();
        if (bootstrap.isPresent() && expect.isPresent()) {
            diagnostics.problem(
                    bootstrap.get().by() + " and " + expect.get().by() + " contradict each other",
                    "keep the second; Consul takes only one");
        }
    }

    private Optional<Setting> positiveBootstrapExpect() {
        int servers = explicit.expectedServers().orElse(0);
        return servers > 0 ? explicit.find(ConsulOption.BOOTSTRAP_EXPECT) : Optional.empty();
    }

    /// The official image's entrypoint starts a server without `-bootstrap-expect`, and that server can join servers
    /// that have it. So the launch is refused only if `CONSUL_SERVER` makes the agent a server and it has no server
    /// to join.
    private void reportMissingSize() {
        if (agent.joins()) {
            diagnostics.warn("how many servers to expect isn't set, so this server only joins a cluster and never forms"
                    + " one; " + PICK_ONE + ", if it is to form one");
        } else if (explicit.has(ConsulOption.SERVER)) {
            diagnostics.warn("neither how many servers to expect nor whom to join is set, so this server never forms a"
                    + " cluster and waits until another agent joins it; " + PICK_ONE + ", if it is to form one");
        } else {
            diagnostics.problem(
                    "CONSUL_SERVER=true makes this agent a server, but neither how many servers to expect nor whom to"
                            + " join is set",
                    PICK_ONE + ", or name servers to join by TAG_KEY and TAG_VALUE or by CONSUL_RETRY_JOIN");
        }
    }

    private void commentOnSize(int servers) {
        if (servers == 0) {
            diagnostics.note("a server with bootstrap_expect 0 never bootstraps a cluster, it only joins one");
        } else if (servers == 1) {
            diagnostics.note("a cluster of one server starts without any other, and loses its data with it");
        } else if (servers % 2 == 0) {
            diagnostics.warn(
                    servers + " servers survive no more failures than " + (servers - 1) + ": use an odd number");
        }
    }

    private void checkBoolean(Setting given) {
        if (Booleans.ofGo(given.value()).isEmpty()) {
            diagnostics.problem(given.by() + " is '" + given.value() + "'", "give true or false");
        }
    }

    private void checkNumber(Setting given) {
        if (explicit.expectedServers().isEmpty()) {
            diagnostics.problem(
                    given.by() + " is '" + given.value() + "', which is no number of servers",
                    "give how many servers the cluster has, 3 or 5");
        }
    }
}

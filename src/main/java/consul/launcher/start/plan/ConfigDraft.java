package consul.launcher.start.plan;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import consul.launcher.agent.command.ConfiguredAgent;
import consul.launcher.agent.command.Diagnostics;
import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Reading;
import consul.launcher.common.variable.Secret;
import consul.launcher.common.variable.Variable;
import consul.launcher.host.container.GeneratedConfig;
import java.util.Optional;

/// The generated configuration while it is being planned. A key that the user sets is never added.
record ConfigDraft(Environment environment, ConfiguredAgent agent, GeneratedConfig config, Diagnostics diagnostics) {

    void set(String key, boolean value) {
        set(key, BooleanNode.valueOf(value));
    }

    void set(String key, JsonNode value) {
        if (agent.takesFromVariable(key, key + "=" + value.asText(), diagnostics)) {
            config.settings().put(key, value);
        }
    }

    void setSecret(String key, String value, Variable<?> variable) {
        if (takes(key, variable)) {
            config.secrets()
                    .add(new Secret(key, value, environment.formOf(variable).name()));
        }
    }

    /// Whether the variable is set, and the user's configuration doesn't override its key.
    boolean takes(String key, Variable<?> variable) {
        return has(variable)
                && agent.takesFromVariable(key, environment.formOf(variable).name(), diagnostics);
    }

    boolean has(Variable<?> variable) {
        return environment.hasEitherForm(variable);
    }

    /// Returns the value, and reports its problems. They stop the launch, because the agent would be less secure than
    /// the user asked for.
    <T> Optional<T> value(Reading<T> reading) {
        diagnostics.problems().addAll(reading.problems());
        return reading.value();
    }

    void warnIfOnClient(Variable<?> variable) {
        if (has(variable)) {
            diagnostics.warn(environment.formOf(variable) + " is only for servers, and isn't passed to this client:"
                    + " remove it from the clients' task definition");
        }
    }
}

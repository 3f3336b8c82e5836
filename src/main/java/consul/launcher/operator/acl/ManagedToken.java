package consul.launcher.operator.acl;

import consul.launcher.settings.SecuritySettings;
import consul.launcher.settings.Variables;
import consul.launcher.variable.Variable;

/// A token that the leader creates, with its policy. The agent's token comes last: a client with TLS waits for that
/// one, and would remember for half a minute that the default token is unknown.
enum ManagedToken {
    DEFAULT("consul-default", """
            node_prefix "" { policy = "read" }
            service_prefix "" { policy = "write" }
            """),
    AGENT("consul-agent", """
            node_prefix "" { policy = "write" }
            agent_prefix "" { policy = "write" }
            service_prefix "" { policy = "read" }
            operator = "write"
            """);

    private final String policyName;
    private final String rules;

    ManagedToken(String policyName, String rules) {
        this.policyName = policyName;
        this.rules = rules;
    }

    Variable<String> variable() {
        return switch (this) {
            case DEFAULT -> Variables.CONSUL_ACL_DEFAULT_TOKEN;
            case AGENT -> Variables.CONSUL_ACL_AGENT_TOKEN;
        };
    }

    String policyName() {
        return policyName;
    }

    String rules(SecuritySettings security) {
        StringBuilder text = new StringBuilder(rules);
        if (this == DEFAULT) {
            for (String prefix : security.readablePrefixes()) {
                text.append("key_prefix \"").append(prefix).append("\" { policy = \"read\" }\n");
            }
        }
        return text.toString();
    }
}

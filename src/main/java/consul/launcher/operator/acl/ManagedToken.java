package consul.launcher.operator.acl;

import consul.launcher.common.settings.SecuritySettings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Variable;

/// An ACL token that the leader creates, with its policy. The agent token is created last: a client with TLS waits for
/// the agent token, and would then cache for half a minute that the default token is unknown.
public enum ManagedToken {
    DEFAULT("consul-default"),
    AGENT("consul-agent");

    private static final String OF_APPLICATIONS = """
            node_prefix "" { policy = "read" }
            service_prefix "" { policy = "write" }
            service "consul" { policy = "read" }
            service "consul-snapshot" { policy = "read" }
            """;

    /// Servers that have only plain HTTP between them use this token to change the raft configuration.
    private static final String OF_AGENTS_WITHOUT_TLS = """
            node_prefix "" { policy = "write" }
            agent_prefix "" { policy = "write" }
            service_prefix "" { policy = "read" }
            operator = "write"
            """;

    private static final String OF_AGENTS = """
            node_prefix "" { policy = "write" }
            agent_prefix "" { policy = "write" }
            service_prefix "" { policy = "read" }
            operator = "read"
            """;

    private static final String OF_AGENTS_IF_STRICT = """
            node_prefix "" { policy = "write" }
            service_prefix "" { policy = "read" }
            operator = "read"
            """;

    private final String policyName;

    ManagedToken(String policyName) {
        this.policyName = policyName;
    }

    public Variable<String> variable() {
        return switch (this) {
            case DEFAULT -> Variables.CONSUL_ACL_DEFAULT_TOKEN;
            case AGENT -> Variables.CONSUL_ACL_AGENT_TOKEN;
        };
    }

    public String policyName() {
        return policyName;
    }

    String rules(SecuritySettings security) {
        return switch (this) {
            case DEFAULT -> ofApplications(security);
            case AGENT -> ofAgents(security);
        };
    }

    private static String ofApplications(SecuritySettings security) {
        StringBuilder text = new StringBuilder(OF_APPLICATIONS);
        for (String prefix : security.readablePrefixes()) {
            text.append("key_prefix \"").append(prefix).append("\" { policy = \"read\" }\n");
        }
        return text.toString();
    }

    private static String ofAgents(SecuritySettings security) {
        if (security.isStrict()) {
            return OF_AGENTS_IF_STRICT;
        }
        return security.hasServerSecrets() ? OF_AGENTS : OF_AGENTS_WITHOUT_TLS;
    }
}

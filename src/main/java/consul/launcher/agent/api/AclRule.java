package consul.launcher.agent.api;

import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// An ACL rule that a feature of the launcher needs.
public enum AclRule implements RequiredRule {
    ACL_READ("acl", "read"),
    ACL_WRITE("acl", "write"),
    AGENT_READ("agent", "read"),
    AGENT_WRITE("agent", "write"),
    NODE_READ("node", "read"),
    OPERATOR_READ("operator", "read"),
    OPERATOR_WRITE("operator", "write"),
    SERVICE_READ("service", "read");

    private final String resource;
    private final String access;

    AclRule(String resource, String access) {
        this.resource = resource;
        this.access = access;
    }

    /// As in a policy, for all names: `agent_prefix "" { policy = "read" }`.
    @Override
    public String text() {
        boolean hasNames = !resource.equals("acl") && !resource.equals("operator");
        return hasNames ? new Named(resource + "_prefix", "", access).text() : resource + " = \"" + access + "\"";
    }

    public boolean isWrite() {
        return access.equals("write");
    }

    /// Asks the agent which of these rules a token has.
    ///
    /// @param name the name of the agent, node or service to check the rules against
    static ApiRequest request(List<AclRule> rules, String name) {
        List<Permission> permissions = rules.stream().map(rule -> rule.on(name)).toList();
        return Permission.question(permissions).accepting(401); // ACLs are off
    }

    /// This rule for one agent, node or service. Consul ignores the name for `acl` and `operator`.
    Permission on(String name) {
        return new Permission(resource, access, this == OPERATOR_READ ? "" : name);
    }

    /// The rules that the response to [#request] denies. It has one element for each rule, in the same order.
    static Set<AclRule> denied(List<AclRule> asked, String response) throws JsonException {
        Set<AclRule> denied = EnumSet.noneOf(AclRule.class);
        if (response.contains("ACL support disabled")) {
            // Consul's text with the status 401. Without ACLs nothing is denied.
            return denied;
        }
        List<Boolean> allowed = Json.list(response, each -> Json.flag(each, "Allow"));
        if (allowed.size() != asked.size()) {
            throw new JsonException(asked.size() + " answers are expected");
        }
        for (int i = 0; i < asked.size(); i++) {
            if (!allowed.get(i)) {
                denied.add(asked.get(i));
            }
        }
        return denied;
    }
}

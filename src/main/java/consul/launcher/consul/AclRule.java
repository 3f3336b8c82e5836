package consul.launcher.consul;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;

/// An ACL rule that a feature of the launcher needs.
public enum AclRule {
    ACL_WRITE("acl", "write"),
    AGENT_READ("agent", "read"),
    AGENT_WRITE("agent", "write"),
    NODE_READ("node", "read"),
    OPERATOR_READ("operator", "read"),
    OPERATOR_WRITE("operator", "write");

    private final String resource;
    private final String access;

    AclRule(String resource, String access) {
        this.resource = resource;
        this.access = access;
    }

    /// As in a policy, without a name: `agent = "read"`.
    public String text() {
        return resource + " = \"" + access + "\"";
    }

    /// The body of `/v1/internal/acl/authorize`.
    ///
    /// @param node what rules for agents and nodes are asked of
    static String requestBody(List<AclRule> rules, String node) {
        ArrayNode body = JsonNodeFactory.instance.arrayNode();
        for (AclRule rule : rules) {
            String segment = rule == OPERATOR_READ ? "" : node;
            body.addObject()
                    .put("Resource", rule.resource)
                    .put("Access", rule.access)
                    .put("Segment", segment);
        }
        return body.toString();
    }
}

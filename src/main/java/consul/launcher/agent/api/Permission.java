package consul.launcher.agent.api;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.util.List;

/// One right of an ACL token, such as `agent`, `read`, and a node's name.
///
/// @param name empty for a resource that has no names
record Permission(String resource, String access, String name) {

    /// Asks the agent which of these a token has. The endpoint is that of Consul's UI, and logs no missing one.
    static ApiRequest question(List<Permission> permissions) {
        ArrayNode body = JsonNodeFactory.instance.arrayNode();
        for (Permission permission : permissions) {
            body.addObject()
                    .put("Resource", permission.resource)
                    .put("Access", permission.access)
                    .put("Segment", permission.name);
        }
        return ApiRequest.post("/v1/internal/acl/authorize")
                .needing(new RequiredRule.AnyToken())
                .withBody(body.toString());
    }
}

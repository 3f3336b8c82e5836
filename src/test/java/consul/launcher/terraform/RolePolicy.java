package consul.launcher.terraform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// What a role of the module may do. It reads unconditional `Allow` statements of inline policies, and fails on
/// anything else.
record RolePolicy(List<JsonNode> statements) {

    /// @param kind `task` or `execution`
    static RolePolicy of(AppliedModule module, String agent, String kind) {
        JsonNode arn = module.task(agent).required(kind + "_role_arn");
        JsonNode role = module.resources().findParents("assume_role_policy").stream()
                .filter(each -> each.get("arn").equals(arn))
                .findFirst()
                .orElseThrow();
        List<JsonNode> statements = new ArrayList<>();
        for (JsonNode attached : module.resources().findParents("role")) {
            if (attached.get("role").equals(role.get("name"))) {
                JsonNode policy =
                        AppliedModule.parse(attached.required("policy").asText());
                policy.required("Statement").forEach(statements::add);
            }
        }
        for (JsonNode statement : statements) {
            assertEquals("Allow", statement.path("Effect").asText());
            assertTrue(statement.path("Action").isArray(), statement::toString);
            assertTrue(statement.path("Resource").isArray(), statement::toString);
            assertFalse(statement.has("Condition"), statement::toString);
        }
        return new RolePolicy(statements);
    }

    Set<String> actions() {
        return statements.stream()
                .flatMap(statement -> statement.get("Action").valueStream())
                .map(JsonNode::asText)
                .collect(Collectors.toSet());
    }

    boolean allows(String action, String resource) {
        return statements.stream()
                .anyMatch(each -> matches(each.get("Action"), action) && matches(each.get("Resource"), resource));
    }

    private static boolean matches(JsonNode wildcards, String text) {
        return wildcards
                .valueStream()
                .map(each ->
                        Pattern.quote(each.asText()).replace("*", "\\E.*\\Q").replace("?", "\\E.\\Q"))
                .anyMatch(text::matches);
    }
}

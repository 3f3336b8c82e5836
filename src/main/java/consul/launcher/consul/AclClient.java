package consul.launcher.consul;

import static consul.launcher.consul.ApiRequest.get;
import static consul.launcher.consul.ApiRequest.put;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import consul.launcher.json.Json;
import consul.launcher.json.JsonException;
import consul.launcher.settings.SecuritySettings;
import consul.launcher.variable.Problem;
import consul.launcher.variable.Variable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import okhttp3.Headers;

/// Client for the cluster's ACL policies and tokens.
public record AclClient(ConsulClient agent) {

    /// The description of the policies and tokens that the launcher creates, by which it recognises them.
    public static final String DESCRIPTION = "Managed by consul-launcher";

    private static final String ACL_READ = "acl = \"read\"";

    /// A policy, or a token.
    ///
    /// @param id of a token: its accessor id, which is no secret
    /// @param name empty for a token
    public record Entry(String id, String name, String description) {

        public boolean isManaged() {
            return description.equals(DESCRIPTION);
        }

        private boolean isOfUser() {
            return !isManaged() && !id.startsWith(SecuritySettings.RESERVED_IDS);
        }

        private static Entry of(JsonNode json, String idField) throws JsonException {
            return new Entry(
                    Json.text(json, idField),
                    json.path("Name").asText(),
                    json.path("Description").asText());
        }
    }

    /// Those of these variables whose token the cluster doesn't know. None where ACLs are off.
    public ApiAnswer<List<Variable<String>>> unknown(List<Variable<String>> variables) {
        List<Variable<String>> unknown = new ArrayList<>();
        for (Variable<String> variable : variables) {
            Optional<String> token = agent.security().read(variable).value();
            if (token.isEmpty()) {
                continue;
            }
            ApiAnswer<Boolean> answer = knows(token.get());
            if (!(answer instanceof ApiAnswer.Ok(Boolean isKnown))) {
                return answer.map(_ -> unknown);
            }
            if (!isKnown) {
                unknown.add(variable);
            }
        }
        return new ApiAnswer.Ok<>(unknown);
    }

    /// Whether the cluster knows a token. True where ACLs are off.
    public ApiAnswer<Boolean> knows(String token) {
        ApiRequest request = get("/v1/acl/token/self").withToken(token).accepting(401); // ACLs are off
        ApiAnswer<Headers> answer = agent.transport().headers(request);
        return answer instanceof ApiAnswer.Denied ? new ApiAnswer.Ok<>(false) : answer.map(_ -> true);
    }

    public static Problem problemOfUnknown(Variable<?> token) {
        return token.problem(
                "holds a token that the cluster doesn't know",
                "the leader creates it if it has the same value and a CONSUL_ACL_MANAGEMENT_TOKEN, so check the servers");
    }

    public ApiAnswer<List<Entry>> policies() {
        return agent.transport().list(get("/v1/acl/policies").needing(ACL_READ), json -> Entry.of(json, "ID"));
    }

    private ApiAnswer<List<Entry>> tokens() {
        return agent.transport().list(get("/v1/acl/tokens").needing(ACL_READ), json -> Entry.of(json, "AccessorID"));
    }

    public ApiAnswer<String> rules(Entry policy) {
        ApiRequest request = get("/v1/acl/policy/" + policy.id()).needing(ACL_READ);
        return agent.transport().json(request, json -> json.path("Rules").asText());
    }

    /// Creates a policy, or replaces the one with this id. Returns its id.
    public ApiAnswer<String> writePolicy(Optional<String> id, String name, String rules) {
        String path = id.isPresent() ? "/v1/acl/policy/" + id.get() : "/v1/acl/policy";
        return write(path, Json.newObject().put("Name", name).put("Rules", rules), "ID");
    }

    /// Returns the new token's accessor id.
    public ApiAnswer<String> createToken(String secret, String policy) {
        ObjectNode body = Json.newObject().put("SecretID", secret);
        body.putArray("Policies").addObject().put("Name", policy);
        return write("/v1/acl/token", body, "AccessorID");
    }

    private ApiAnswer<String> write(String path, ObjectNode body, String idField) {
        body.put("Description", DESCRIPTION);
        ApiRequest request = put(path).needing(AclRule.ACL_WRITE).withBody(body.toString());
        return agent.change(request, json -> Json.text(json, idField));
    }

    /// The policies and tokens that somebody added to the cluster, as `policy NAME` and `token ACCESSOR_ID`.
    public ApiAnswer<List<String>> addedByUsers() {
        return policies().then(policies -> tokens().map(tokens -> addedByUsers(policies, tokens)));
    }

    private static List<String> addedByUsers(List<Entry> policies, List<Entry> tokens) {
        List<String> added = new ArrayList<>();
        policies.stream().filter(Entry::isOfUser).forEach(policy -> added.add("policy " + policy.name()));
        // One token doesn't count: every cluster with ACLs has an initial management token.
        tokens.stream().filter(Entry::isOfUser).skip(1).forEach(token -> added.add("token " + token.id()));
        return added;
    }
}

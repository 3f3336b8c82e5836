package consul.launcher.agent.api;

import static consul.launcher.agent.api.ApiRequest.encode;
import static consul.launcher.agent.api.ApiRequest.get;
import static consul.launcher.agent.api.ApiRequest.put;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import consul.launcher.common.variable.Variable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import okhttp3.Headers;

/// Client for the cluster's ACL policies and tokens.
public record AclClient(ConsulClient agent) {

    /// The description of the policies and tokens that the launcher creates, by which it recognises them.
    public static final String DESCRIPTION = "Managed by consul-launcher";

    private static final String TOKEN_SELF = "/v1/acl/token/self";

    /// A policy, or a token.
    ///
    /// @param id the policy's id, or the token's accessor id, which is not secret
    /// @param name empty for a token
    /// @param isLocal whether this is a local token, which is valid in one datacenter and isn't replicated
    public record Entry(String id, String name, String description, boolean isLocal) {

        public boolean isManaged() {
            return description.equals(DESCRIPTION);
        }

        private static Entry of(JsonNode json, String idField) throws JsonException {
            return new Entry(
                    Json.text(json, idField),
                    json.path("Name").asText(),
                    json.path("Description").asText(),
                    json.path("Local").asBoolean());
        }
    }

    /// Returns the variables whose token the cluster doesn't know. The list is empty if ACLs are off.
    public ApiAnswer<List<Variable<String>>> unknown(List<Variable<String>> variables) {
        return unknown(variables, this::knows);
    }

    /// For a secondary datacenter: returns the variables whose token is neither known to the primary datacenter nor a
    /// local token.
    ApiAnswer<List<Variable<String>>> unknownToPrimary(List<Variable<String>> variables, String primary) {
        return unknown(
                variables,
                token -> knowsAt(TOKEN_SELF + "?dc=" + encode(primary), token)
                        .then(isKnown -> isKnown ? new ApiAnswer.Ok<>(true) : isLocal(token)));
    }

    private ApiAnswer<List<Variable<String>>> unknown(
            List<Variable<String>> variables, Function<String, ApiAnswer<Boolean>> knows) {
        List<Variable<String>> unknown = new ArrayList<>();
        for (Variable<String> variable : variables) {
            Optional<String> token = agent.security().read(variable).value();
            if (token.isEmpty()) {
                continue;
            }
            ApiAnswer<Boolean> answer = knows.apply(token.get());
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
        return knowsAt(TOKEN_SELF, token);
    }

    private ApiAnswer<Boolean> knowsAt(String path, String token) {
        ApiRequest request = get(path).withToken(token).accepting(401); // ACLs are off
        ApiAnswer<Headers> answer = agent.transport().headers(request);
        return answer.isTokenDenied() ? new ApiAnswer.Ok<>(false) : answer.map(_ -> true);
    }

    private ApiAnswer<Boolean> isLocal(String token) {
        ApiAnswer<Entry> answer =
                agent.transport().json(get(TOKEN_SELF).withToken(token), json -> Entry.of(json, "AccessorID"));
        return answer.isTokenDenied() ? new ApiAnswer.Ok<>(false) : answer.map(Entry::isLocal);
    }

    public ApiAnswer<List<Entry>> policies() {
        return agent.transport().list(get("/v1/acl/policies").needing(AclRule.ACL_READ), json -> Entry.of(json, "ID"));
    }

    public ApiAnswer<String> rules(Entry policy) {
        ApiRequest request = get("/v1/acl/policy/" + policy.id()).needing(AclRule.ACL_READ);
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
}

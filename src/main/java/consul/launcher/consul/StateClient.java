package consul.launcher.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import consul.launcher.config.InstanceId;
import consul.launcher.json.Json;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Client for the cluster's replicated state, as far as snapshots and recovery need it: keys, a lock, nodes and tokens,
/// and the service that shows how old the newest snapshot is.
///
/// @param agent client of the agent that is asked
public record StateClient(ConsulClient agent) {

    /// The service that shows how old the newest snapshot is.
    public static final String SNAPSHOT_SERVICE = "consul-snapshot";

    /// The key of the cluster's id, which it gets with its first snapshot. Where it exists, nothing is restored by
    /// itself.
    public static final String CLUSTER_ID = "consul-launcher/cluster";

    /// The key of the id that a cluster has until then, and of the lock for a restore.
    public static final String BLANK_ID = "consul-launcher/new-cluster";

    private static final String KEYS = "key_prefix \"consul-launcher/\" = \"write\"";
    private static final String SESSIONS = "session = \"write\"";
    private static final String ACL = "acl = \"read\"";

    /// Consul's own policies and its anonymous token have ids that begin so.
    private static final String BUILT_IN = "00000000-0000-0000-0000-0000000000";

    /// Reads a key; empty if there is none.
    ///
    /// @param stale whether this server's own copy is enough
    public ApiAnswer<Optional<String>> key(String key, boolean stale) {
        return orWithout404(
                agent.call("GET", "/v1/kv/" + key + "?raw&" + (stale ? "stale" : "consistent"), KEYS, "", Optional::of),
                Optional.empty());
    }

    public ApiAnswer<Boolean> create(String key, String value) {
        return agent.call("PUT", "/v1/kv/" + key + "?cas=0", KEYS, value, StateClient::isTrue);
    }

    /// Takes a lock, or keeps it; false while another session has it.
    public ApiAnswer<Boolean> lock(String key, String value, String session) {
        return agent.call("PUT", "/v1/kv/" + key + "?acquire=" + session, KEYS, value, StateClient::isTrue);
    }

    /// Creates a session, which ends between one and two times `life` after it was renewed last.
    public ApiAnswer<String> session(Duration life) {
        String body = Json.newObject()
                .put("Name", "consul-launcher")
                .put("TTL", life.toSeconds() + "s")
                .toString();
        return agent.call("PUT", "/v1/session/create", SESSIONS, body, text -> Json.text(Json.parse(text), "ID"));
    }

    public ApiAnswer<String> renew(String session) {
        return agent.call("PUT", "/v1/session/renew/" + session, SESSIONS, "", text -> text);
    }

    /// Gives a lock back. A session that ends with its lock keeps others from it for 15 s more.
    public ApiAnswer<String> release(String key, String value, String session) {
        return agent.call("PUT", "/v1/kv/" + key + "?release=" + session, KEYS, value, text -> text);
    }

    /// The keys and, with a slash at the end, the directories at the top.
    public ApiAnswer<List<String>> keys() {
        return orWithout404(
                list("/v1/kv/?keys&separator=/&consistent", "key_prefix \"\" = \"list\"", Json::text), List.of());
    }

    public ApiAnswer<List<String>> nodes() {
        return list("/v1/catalog/nodes?consistent", AclRule.NODE_READ.text(), node -> Json.text(node, "Node"));
    }

    /// The EC2 instance in a member's node metadata; empty if the catalog has none or can't be read. A server that once
    /// had a leader answers this without one.
    public Optional<String> registeredInstance(Member member) {
        String name = URLEncoder.encode(member.name(), StandardCharsets.UTF_8).replace("+", "%20");
        String path = "/v1/catalog/node/" + name + "?stale";
        ApiAnswer<JsonNode> answer = agent.call("GET", path, AclRule.NODE_READ.text(), "", Json::parse);
        JsonNode node = answer.toOptional().orElse(MissingNode.getInstance()).path("Node");
        // An earlier server may have had the same name.
        if (!member.id().equals(Optional.of(node.path("ID").asText()))) {
            return Optional.empty();
        }
        return Optional.of(node.path("Meta").path(NodeInstance.KEY).asText()).filter(InstanceId::isOne);
    }

    /// The policies that Consul doesn't make itself, and the tokens beside the anonymous one. The first of these is the
    /// initial management token, which every cluster with ACLs has.
    public ApiAnswer<List<String>> tokensAndPolicies() {
        Json.Mapper<String> policy =
                json -> Json.text(json, "ID").startsWith(BUILT_IN) ? "" : "policy " + Json.text(json, "Name");
        return list("/v1/acl/policies", ACL, policy)
                .then(policies -> list("/v1/acl/tokens", ACL, json -> Json.text(json, "AccessorID"))
                        .then(tokens -> new ApiAnswer.Ok<>(Stream.concat(
                                        policies.stream().filter(text -> !text.isEmpty()),
                                        tokens.stream()
                                                .filter(id -> !id.startsWith(BUILT_IN))
                                                .skip(1)
                                                .map(id -> "token " + id))
                                .toList())));
    }

    private ApiAnswer<List<String>> list(String path, String rule, Json.Mapper<String> mapper) {
        return agent.call("GET", path, rule, "", text -> Json.list(text, mapper));
    }

    private static boolean isTrue(String text) {
        return text.strip().equals("true");
    }

    /// Registers a service without an address at the agent, or renews it, with a check that turns critical by itself.
    ///
    /// @param life until then
    /// @param note shown with the check
    public ApiAnswer<String> register(String service, Duration life, String note) {
        String rule = "service \"" + service + "\" = \"write\"";
        ObjectNode body = Json.newObject().put("Name", service);
        body.putObject("Check")
                .put("CheckID", service)
                .put("TTL", life.toSeconds() + "s")
                .put("Status", "passing");
        String path = "/v1/agent/check/pass/" + service + "?note="
                + URLEncoder.encode(note, StandardCharsets.UTF_8).replace("+", "%20");
        return agent.call("PUT", "/v1/agent/service/register", rule, body.toString(), text -> text)
                .then(_ -> agent.call("PUT", path, rule, "", text -> text));
    }

    /// Takes a service away from the agent, if it is there. Asked for first, since Consul logs a warning otherwise.
    public ApiAnswer<String> deregister(String service) {
        String rule = "service \"" + service + "\" = \"write\"";
        return orWithout404(
                agent.call("GET", "/v1/agent/service/" + service, rule, "", _ -> "")
                        .then(_ ->
                                agent.call("PUT", "/v1/agent/service/deregister/" + service, rule, "", text -> text)),
                "");
    }

    private static <T> ApiAnswer<T> orWithout404(ApiAnswer<T> answer, T none) {
        return answer instanceof ApiAnswer.Refused<T> refused && refused.status() == 404
                ? new ApiAnswer.Ok<>(none)
                : answer;
    }
}

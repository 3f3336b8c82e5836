package consul.launcher.agent.api;

import static consul.launcher.agent.api.ApiRequest.encode;
import static consul.launcher.agent.api.ApiRequest.get;
import static consul.launcher.agent.api.ApiRequest.put;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.common.text.InstanceId;
import java.time.Duration;
import java.util.Optional;

/// Client for the cluster's replicated state, as far as snapshots and recovery need it: keys and nodes.
///
/// @param agent client of the agent that is asked
public record StateClient(ConsulClient agent) {

    /// The beginning of all KV keys that the launcher writes.
    public static final String KEY_PREFIX = "consul-launcher/";

    /// The KV key of the cluster's id, which is written with the cluster's first snapshot.
    public static final String CLUSTER_ID = "consul-launcher/cluster";

    /// The ACL rule for the launcher's keys.
    public static final RequiredRule KEYS = new RequiredRule.Named("key_prefix", KEY_PREFIX, "write");

    /// A check-and-set that always fails, since raft's first entry is never a key.
    private static final String EMPTY_WRITE = """
            [{"KV": {"Verb": "cas", "Key": "consul-launcher/none", "Index": 1}}]""";

    /// Sends a write through raft that changes no key, and wakes no watch. It is a transaction, because Consul logs a
    /// denied `PUT /v1/kv`, but not a denied operation of a transaction.
    ///
    /// It doesn't check which agent answers: it changes nothing, and `/v1/agent/self` can hang while writes do.
    ///
    /// @return false if the token may not write
    public ApiAnswer<Boolean> writeNothing(Duration limit) {
        ApiRequest request = put(EmptyWriteRoute.PATH)
                .needing(KEYS)
                .withBody(EMPTY_WRITE)
                .accepting(409) // the transaction was rolled back
                .within(limit);
        return agent.transport().text(request, errors -> !errors.contains("Permission denied"));
    }

    /// Reads a key; empty if there is none.
    ///
    /// @param stale whether this server's own copy is enough
    public ApiAnswer<Optional<String>> key(String key, boolean stale) {
        String consistency = stale ? "stale" : "consistent";
        ApiRequest request = get("/v1/kv/" + key + "?raw&" + consistency).needing(KEYS);
        return orIfNotFound(agent.transport().text(request, Optional::of), Optional.empty());
    }

    /// Creates a key; false if it exists already.
    public ApiAnswer<Boolean> create(String key, String value) {
        return putKey(key + "?cas=0", value).map(StateClient::isTrue);
    }

    /// Writes a key, whether it exists or not.
    public ApiAnswer<String> write(String key, String value) {
        return putKey(key, value);
    }

    private ApiAnswer<String> putKey(String keyAndQuery, String value) {
        return agent.change(put("/v1/kv/" + keyAndQuery).needing(KEYS).withBody(value));
    }

    private static boolean isTrue(String text) {
        return text.strip().equals("true");
    }

    /// The EC2 instance in a member's node metadata; empty if the catalog has none or can't be read. A server that has
    /// had a leader before can answer this even without a leader.
    public Optional<String> registeredInstance(Member member) {
        ApiRequest request =
                get("/v1/catalog/node/" + encode(member.name()) + "?stale").needing(AclRule.NODE_READ);
        ApiAnswer<JsonNode> answer = agent.transport().json(request, json -> json.path("Node"));
        if (!(answer instanceof ApiAnswer.Ok(JsonNode node))) {
            return Optional.empty();
        }
        // An earlier server may have had the same name.
        if (!member.id().equals(Optional.of(node.path("ID").asText()))) {
            return Optional.empty();
        }
        String instance = node.path("Meta").path(NodeInstance.KEY).asText();
        return Optional.of(instance).filter(InstanceId::isOne);
    }

    private static <T> ApiAnswer<T> orIfNotFound(ApiAnswer<T> answer, T fallback) {
        return answer.isRefusedWith(404) ? new ApiAnswer.Ok<>(fallback) : answer;
    }
}

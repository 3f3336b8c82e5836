package consul.launcher.agent.api;

import static consul.launcher.agent.api.ApiRequest.encode;
import static consul.launcher.agent.api.ApiRequest.get;
import static consul.launcher.agent.api.ApiRequest.put;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import consul.launcher.common.json.Json;
import consul.launcher.common.text.InstanceId;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Client for the cluster's replicated state, as far as snapshots and recovery need it: keys, a lock, nodes and
/// config entries.
///
/// @param agent client of the agent that is asked
public record StateClient(ConsulClient agent) {

    /// The beginning of all KV keys that the launcher writes.
    public static final String KEY_PREFIX = "consul-launcher/";

    /// The KV key of the cluster's id, which is written with the cluster's first snapshot. If the key exists, no
    /// snapshot is restored automatically.
    public static final String CLUSTER_ID = "consul-launcher/cluster";

    /// The KV key of a new cluster's provisional id, until it has a [#CLUSTER_ID]. The key is also the lock for a
    /// restore.
    public static final String NEW_CLUSTER_ID = "consul-launcher/new-cluster";

    /// The KV key by which the leader's operator reports [RestoreState#WAITING]. It counts only while the
    /// cluster has no id.
    public static final String RESTORE_WAITS = "consul-launcher/restore-waits";

    /// The ACL rule for the launcher's keys.
    public static final String KEYS = AclRule.text("key_prefix", KEY_PREFIX, "write");

    private static final String SESSIONS = AclRule.text("session_prefix", "", "write");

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

    /// False if the key can't be read.
    public boolean lacksClusterId() {
        return key(CLUSTER_ID, /* stale= */ false) instanceof ApiAnswer.Ok(Optional<String> id) && id.isEmpty();
    }

    /// False if the key can't be read.
    boolean has(String key) {
        return key(key, /* stale= */ false) instanceof ApiAnswer.Ok(Optional<String> value) && value.isPresent();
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

    /// Takes a lock, or keeps it; false while another session has it.
    public ApiAnswer<Boolean> lock(String key, String value, String session) {
        return putKey(key + "?acquire=" + session, value).map(StateClient::isTrue);
    }

    /// Releases a lock. If its session expires instead, Consul's lock delay blocks the lock for another 15 s.
    public ApiAnswer<String> release(String key, String value, String session) {
        return putKey(key + "?release=" + session, value);
    }

    private ApiAnswer<String> putKey(String keyAndQuery, String value) {
        return agent.change(put("/v1/kv/" + keyAndQuery).needing(KEYS).withBody(value));
    }

    private static boolean isTrue(String text) {
        return text.strip().equals("true");
    }

    /// Creates a session, which ends between one and two times `ttl` after its last renewal.
    public ApiAnswer<String> session(Duration ttl) {
        ObjectNode body = Json.newObject().put("Name", "consul-launcher").put("TTL", ttl.toSeconds() + "s");
        ApiRequest request = put("/v1/session/create").needing(SESSIONS).withBody(body.toString());
        return agent.change(request, json -> Json.text(json, "ID"));
    }

    public ApiAnswer<String> renew(String session) {
        return agent.change(put("/v1/session/renew/" + session).needing(SESSIONS));
    }

    /// The top-level keys and directories. A directory ends with a slash.
    public ApiAnswer<List<String>> keys() {
        ApiRequest request = get("/v1/kv/?keys&separator=/&consistent").needing(AclRule.text("key_prefix", "", "list"));
        return orIfNotFound(agent.transport().list(request, Json::text), List.of());
    }

    /// The names of the catalog's nodes.
    public ApiAnswer<List<String>> nodes() {
        ApiRequest request = get("/v1/catalog/nodes?consistent").needing(AclRule.NODE_READ);
        return agent.transport().list(request, node -> Json.text(node, "Node"));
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

    /// How many config entries from the agent's `config_entries.bootstrap` are unchanged since Consul created them.
    public ApiAnswer<Integer> countBootstrappedEntries() {
        ApiRequest self = get("/v1/agent/self").needing(AclRule.AGENT_READ);
        return agent.transport().json(self, StateClient::bootstrapEntries).then(this::countUnchanged);
    }

    /// Each entry as `kind/name`, encoded for a URL path.
    private static Set<String> bootstrapEntries(JsonNode self) {
        Set<String> entries = new HashSet<>();
        for (JsonNode entry : self.at("/DebugConfig/ConfigEntryBootstrap")) {
            entries.add(encode(entry.path("Kind").asText()) + "/"
                    + encode(entry.path("Name").asText()));
        }
        return entries;
    }

    private ApiAnswer<Integer> countUnchanged(Set<String> entries) {
        int count = 0;
        for (String entry : entries) {
            ApiAnswer<Boolean> answer = isUnchanged(entry);
            if (!(answer instanceof ApiAnswer.Ok(Boolean unchanged))) {
                return answer.map(_ -> 0);
            }
            if (unchanged) {
                count++;
            }
        }
        return new ApiAnswer.Ok<>(count);
    }

    private ApiAnswer<Boolean> isUnchanged(String entry) {
        ApiRequest request = get("/v1/config/" + entry + "?consistent").needing(AclRule.SERVICE_READ);
        Json.Mapper<Boolean> unchanged = json -> Json.number(json, "CreateIndex") == Json.number(json, "ModifyIndex");
        return orIfNotFound(agent.transport().json(request, unchanged), false);
    }

    private static <T> ApiAnswer<T> orIfNotFound(ApiAnswer<T> answer, T fallback) {
        return answer.isRefusedWith(404) ? new ApiAnswer.Ok<>(fallback) : answer;
    }
}

package consul.launcher.agent.api;

import static consul.launcher.agent.api.ApiRequest.encode;
import static consul.launcher.agent.api.ApiRequest.get;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import consul.launcher.common.json.JsonList;
import consul.launcher.common.json.JsonMembers;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import okhttp3.Response;

/// Reads a node and its services from its agent and from the catalog. The leader answers for the catalog, since another
/// server may be behind. Both leave out what the token may not read, each by its own ACL settings.
public record CatalogClient(ConsulClient agent, Token token) {

    private static final Pattern LOCAL_SERVICE_ID = Pattern.compile("/[^/]*/ID");
    private static final Pattern CATALOG_SERVICE_ID = Pattern.compile("/Services/[0-9]+/ID");

    /// Sent since Consul 1.11, but not for the anonymous token.
    static final String FILTERED = "X-Consul-Results-Filtered-By-ACLs";

    public enum Token {
        LAUNCHER,
        /// The agent's default token, or else the anonymous one.
        DEFAULT
    }

    /// A node as its agent knows it.
    ///
    /// @param members the size of the gossip pool, with failed and left members
    /// @param hasAcls whether ACLs are on at this agent
    public record LocalNode(String name, String id, int members, boolean hasAcls) {}

    /// A node as the catalog has it.
    ///
    /// @param nodeId empty if the node was last registered without one
    /// @param services their ids
    /// @param isFiltered whether the leader says that it has left services out
    public record Entry(String nodeId, Set<String> services, boolean isFiltered) {}

    /// The check that the leader keeps for each member of the gossip pool.
    ///
    /// @param modifyIndex the raft index of its last change
    public record SerfHealth(boolean passes, long createIndex, long modifyIndex) {

        private static SerfHealth of(JsonNode check) throws JsonException {
            return new SerfHealth(
                    Json.text(check, "Status").equals("passing"),
                    Json.number(check, "CreateIndex"),
                    Json.number(check, "ModifyIndex"));
        }
    }

    public ApiAnswer<LocalNode> self() {
        ApiAnswer<LocalNode> answer = agent.transport().json(authorized(ConsulClient.SELF), CatalogClient::localNode);
        return answer.then(node -> agent.unlessForeign(node.id(), answer));
    }

    /// As [#self], but first asks whether the token may read this node's agent. Consul logs no denial for that.
    public ApiAnswer<LocalNode> selfIfAllowed(LocalNode node) {
        return agentAllows(node, AclRule.AGENT_READ, node.name())
                .then(allows -> allows ? self() : new ApiAnswer.Denied<>(AclRule.AGENT_READ.text()));
    }

    private static LocalNode localNode(JsonNode self) throws JsonException {
        return new LocalNode(
                Json.text(self.path("Config"), "NodeName"),
                Json.text(self.path("Config"), "NodeID"),
                (int) Json.number(self.at("/Stats/serf_lan"), "members"),
                self.at("/DebugConfig/ACLsEnabled").booleanValue());
    }

    /// The live member with this id, for a token that may not ask for [#self]. Only the members that the token may
    /// read are counted.
    public ApiAnswer<LocalNode> member(String id) {
        List<String> names = new ArrayList<>();
        JsonList.Visitor keepName = json -> {
            Member member = Member.of(json);
            if (member.status() == Member.Status.ALIVE
                    && id.equalsIgnoreCase(member.id().orElse(""))) {
                names.add(member.name());
            }
        };
        return agent.transport().stream(authorized(ConsulClient.MEMBERS), body -> JsonList.forEach(body, keepName))
                .then(count -> names.size() == 1
                        ? new ApiAnswer.Ok<>(new LocalNode(names.getFirst(), id, count, /* hasAcls= */ true))
                        : new ApiAnswer.Denied<>(AclRule.NODE_READ.text()));
    }

    /// The ids of the agent's own services.
    public ApiAnswer<Set<String>> localServices() {
        ApiRequest request = get("/v1/agent/services").needing(AclRule.SERVICE_READ);
        return agent.transport().send(authorized(request), response -> at(LOCAL_SERVICE_ID, idsIn(response)));
    }

    /// Denied if the leader says that it hides the node. Empty if the catalog lacks the node, or hides it silently.
    /// `/v1/catalog/node` won't do: it applies ACLs to a service's id, while the agent applies them to its name
    /// (`filterNodeServices` in Consul's source).
    public ApiAnswer<Optional<Entry>> entry(String node) {
        ApiRequest request =
                get("/v1/catalog/node-services/" + encode(node) + "?leader").needing(AclRule.NODE_READ);
        return agent.transport()
                .send(authorized(request), CatalogClient::entryIn)
                .then(answer -> answer);
    }

    private static ApiAnswer<Optional<Entry>> entryIn(Response response) throws IOException, JsonException {
        Map<String, String> ids = idsIn(response);
        boolean isFiltered = Boolean.parseBoolean(response.header(FILTERED));
        Optional<Entry> entry = Optional.ofNullable(ids.get("/Node/ID"))
                .map(id -> new Entry(id, at(CATALOG_SERVICE_ID, ids), isFiltered));
        return entry.isEmpty() && isFiltered
                ? new ApiAnswer.Denied<>(AclRule.NODE_READ.text())
                : new ApiAnswer.Ok<>(entry);
    }

    public ApiAnswer<Optional<SerfHealth>> serfHealth(String node) {
        String path = "/v1/health/node/" + encode(node) + "?leader&filter=" + encode("CheckID == serfHealth");
        return agent.transport()
                .list(authorized(get(path).needing(AclRule.NODE_READ)), SerfHealth::of)
                .map(checks -> checks.stream().findFirst());
    }

    /// Whether the leader shows the token the servers' own service, which takes the rules for nodes and services. The
    /// agent can't be asked for that: it may allow what the servers deny.
    public ApiAnswer<Boolean> leaderShowsServers() {
        ApiRequest request = get("/v1/catalog/service/consul?leader").needing(AclRule.NODE_READ);
        return agent.transport().stream(authorized(request), body -> JsonList.forEach(body, _ -> {}) > 0);
    }

    /// Whether the agent shows the token each service that no rule names.
    public ApiAnswer<Boolean> agentShowsServices(LocalNode node) {
        return agentAllows(node, AclRule.SERVICE_READ, "");
    }

    /// Whether the token may read this node, by the agent's ACL settings.
    public ApiAnswer<Boolean> agentShowsNode(LocalNode node) {
        return agentAllows(node, AclRule.NODE_READ, node.name());
    }

    private ApiAnswer<Boolean> agentAllows(LocalNode node, AclRule rule, String name) {
        if (!node.hasAcls()) {
            return new ApiAnswer.Ok<>(true);
        }
        List<AclRule> rules = List.of(rule);
        return agent.transport()
                .text(authorized(AclRule.request(rules, name)), text -> AclRule.denied(rules, text))
                .map(Set::isEmpty);
    }

    private static Map<String, String> idsIn(Response response) throws IOException, JsonException {
        return JsonMembers.named("ID", response.body().charStream());
    }

    private static Set<String> at(Pattern place, Map<String, String> byPointer) {
        Set<String> values = new HashSet<>();
        byPointer.forEach((pointer, value) -> {
            if (place.matcher(pointer).matches()) {
                values.add(value);
            }
        });
        return values;
    }

    private ApiRequest authorized(ApiRequest request) {
        return token == Token.LAUNCHER ? request : request.withToken(ApiTokens.NONE);
    }
}

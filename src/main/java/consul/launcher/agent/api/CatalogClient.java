package consul.launcher.agent.api;

import static consul.launcher.agent.api.ApiRequest.encode;
import static consul.launcher.agent.api.ApiRequest.get;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import consul.launcher.common.json.JsonList;
import consul.launcher.common.json.JsonMembers;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// Reads a node and its services from its agent and from the catalog. Consul leaves out what a token may not read, so
/// only answers to the same token can be compared. The leader answers for the catalog, since another server may be
/// behind.
public record CatalogClient(ConsulClient agent, Token token) {

    private static final Pattern LOCAL_SERVICE_ID = Pattern.compile("/[^/]*/ID");
    private static final Pattern CATALOG_SERVICE_ID = Pattern.compile("/Services/[0-9]+/ID");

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
    public record Entry(String nodeId, Set<String> services) {}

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
        return ids(get("/v1/agent/services").needing("service = \"read\"")).map(ids -> at(LOCAL_SERVICE_ID, ids));
    }

    /// Empty if the catalog lacks the node, or hides it. `/v1/catalog/node` won't do: it applies ACLs to a service's
    /// id, while the agent applies them to its name (`filterNodeServices` in Consul's source).
    public ApiAnswer<Optional<Entry>> entry(String node) {
        return ids(get("/v1/catalog/node-services/" + encode(node) + "?leader").needing(AclRule.NODE_READ))
                .map(ids ->
                        Optional.ofNullable(ids.get("/Node/ID")).map(id -> new Entry(id, at(CATALOG_SERVICE_ID, ids))));
    }

    public ApiAnswer<Optional<SerfHealth>> serfHealth(String node) {
        String path = "/v1/health/node/" + encode(node) + "?leader&filter=" + encode("CheckID == serfHealth");
        return agent.transport()
                .list(authorized(get(path).needing(AclRule.NODE_READ)), SerfHealth::of)
                .map(checks -> checks.stream().findFirst());
    }

    /// Whether the token may read the node. An agent without ACLs can't tell whether the servers have them. It then
    /// counts if they show their own service.
    public ApiAnswer<Boolean> mayRead(LocalNode node) {
        if (!node.hasAcls()) {
            ApiRequest servers = get("/v1/catalog/service/consul?leader").needing(AclRule.NODE_READ);
            return agent.transport().stream(authorized(servers), body -> JsonList.forEach(body, _ -> {}) > 0);
        }
        List<AclRule> rules = List.of(AclRule.NODE_READ);
        return agent.transport()
                .text(authorized(AclRule.request(rules, node.name())), text -> AclRule.denied(rules, text))
                .map(Set::isEmpty);
    }

    private ApiAnswer<Map<String, String>> ids(ApiRequest request) {
        return agent.transport().stream(authorized(request), body -> JsonMembers.named("ID", body));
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

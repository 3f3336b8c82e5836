package consul.launcher.agent.api;

import static consul.launcher.agent.api.ApiRequest.delete;
import static consul.launcher.agent.api.ApiRequest.encode;
import static consul.launcher.agent.api.ApiRequest.get;
import static consul.launcher.agent.api.ApiRequest.post;
import static consul.launcher.agent.api.ApiRequest.put;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.agent.api.ApiAnswer.Denied;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Foreign;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import consul.launcher.common.json.JsonList;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.ConsulApiSettings.Address;
import consul.launcher.common.settings.SecuritySettings;
import consul.launcher.common.tls.TlsException;
import consul.launcher.common.variable.Problem;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Client of an agent's HTTP API, for Consul 1.8 and later. A request is sent once per token, and is limited in time
/// and size. A response that isn't in Consul's format counts as [ApiAnswer.Refused]. Safe for several threads.
public final class ConsulClient {

    /// Serf gives up on an address after 10 s, and a name can have several.
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(25);

    /// Timeout for other servers. It is short because the caller waits for all of them.
    private static final Duration OTHER_SERVER_TIMEOUT = Duration.ofSeconds(3);

    /// A read that any server answers from its own state.
    static final String STALE_READ = "/v1/catalog/service/consul-launcher-none?stale";

    /// How long a snapshot's transfer may stall. The leader sends nothing while it creates or restores a snapshot.
    private static final Duration SNAPSHOT_STALL_TIMEOUT = Duration.ofMinutes(5);

    private static final ApiRequest LEADER = get("/v1/status/leader");
    private static final ApiRequest PEERS = get("/v1/status/peers");
    static final ApiRequest SELF = get("/v1/agent/self").needing(AclRule.AGENT_READ);
    private static final ApiRequest LOCAL_SNAPSHOT = forSnapshot(get("/v1/snapshot?stale"));
    static final ApiRequest MEMBERS = get("/v1/agent/members").needing(AclRule.NODE_READ);

    private final AgentTransport transport;

    /// Null if any agent may answer.
    private final @Nullable ExpectedNode expected;

    private ConsulClient(AgentTransport transport, @Nullable ExpectedNode expected) {
        this.transport = transport;
        this.expected = expected;
    }

    /// Opens any agent's API.
    ///
    /// @param timeout for the connection, and again for the response
    /// @throws TlsException if the settings' certificates or keys can't be used
    public ConsulClient(Address address, ConsulApiSettings settings, Duration timeout) throws TlsException {
        this(address, settings, timeout, _ -> {});
    }

    /// As above.
    ///
    /// @param problems receives a warning when the [ConnectionLimit] is reached
    public ConsulClient(Address address, ConsulApiSettings settings, Duration timeout, Consumer<Problem> problems)
            throws TlsException {
        this(new AgentTransport(ApiLocation.fixed(address), settings, timeout, problems, Optional.empty()), null);
        transport.checkCertificates();
    }

    /// Opens the API of the agent that this launcher started. Files that the settings name are read again when they
    /// change; while one can't be used, the agent counts as unreachable.
    ///
    /// @param own identifies the agent; another agent at the address gets no request that changes anything
    /// @param problems receives each problem with the token file, once per change of that file, and a warning when
    ///     the [ConnectionLimit] is reached
    public static ConsulClient own(
            ApiLocation location,
            ConsulApiSettings settings,
            ExpectedNode own,
            Duration timeout,
            Consumer<Problem> problems) {
        return new ConsulClient(new AgentTransport(location, settings, timeout, problems, own.name()), own);
    }

    /// The API of another server's agent, with the same port, token and certificates.
    ///
    /// @param host a literal address without brackets
    public ConsulClient at(String host) {
        return at(host, OTHER_SERVER_TIMEOUT);
    }

    /// As above, with this timeout for the response. A connection must be made within it, and within 3 s.
    public ConsulClient at(String host, Duration limit) {
        return new ConsulClient(transport.at(host, limit), null);
    }

    public Address address() {
        return transport.address();
    }

    public SecuritySettings security() {
        return transport.security();
    }

    /// The leader's raft address; an empty string if this agent knows no leader. Needs no token.
    public ApiAnswer<String> leader() {
        ApiAnswer<String> answer = leaderOrRefusal();
        return answer.isRefusedWith(500) ? new Ok<>("") : answer;
    }

    /// As [#leader], but returns the HTTP 500 of a client that reaches no server as a refusal. Consul logs that case as
    /// an error.
    public ApiAnswer<String> leaderOrRefusal() {
        return transport.json(LEADER, JsonNode::asText);
    }

    /// As above, for a caller that waits while a client tries one server after the other.
    public ApiAnswer<String> leaderOrRefusal(Duration limit) {
        return transport.json(LEADER.within(limit), JsonNode::asText);
    }

    /// A read that the agent has to forward to the leader, which answers from memory. There is no such service, so the
    /// answer is an empty list with or without ACLs. The parameter overrides `discovery_max_stale`.
    public ApiAnswer<String> readFromLeader(Duration limit) {
        return transport.text(
                get("/v1/catalog/service/consul-launcher-none?leader").within(limit));
    }

    /// The same read, which the leader answers only after raft has confirmed that it still leads.
    public ApiAnswer<String> readConsistently(Duration limit) {
        return transport.text(
                get("/v1/catalog/service/consul-launcher-none?consistent").within(limit));
    }

    /// The same read, which a server that knows its leader answers from its own state.
    public ApiAnswer<String> readOwnState(Duration limit) {
        return transport.text(get(STALE_READ).within(limit));
    }

    /// An index that the leader's raft log has reached, from the latest change of a check or of a network coordinate.
    /// Needs no token, since Consul also gives the index of a list that ACLs have emptied.
    public ApiAnswer<Long> reachedIndex() {
        ApiAnswer<Long> ofChecks = indexOf("/v1/health/state/critical?leader");
        ApiAnswer<Long> ofCoordinates = indexOf("/v1/coordinate/nodes?leader");
        // Either is a lower bound by itself.
        return switch (ofCoordinates) {
            case Ok(Long index) when ofChecks instanceof Failed -> new Ok<>(index);
            case Ok(Long index) -> ofChecks.map(other -> Math.max(index, other));
            case Failed<?> _ -> ofChecks;
        };
    }

    private ApiAnswer<Long> indexOf(String path) {
        return transport.send(get(path), response -> {
            String index = String.valueOf(response.header("X-Consul-Index"));
            if (!index.matches("[0-9]{1,18}")) {
                throw new JsonException("it has no X-Consul-Index");
            }
            return Long.parseLong(index);
        });
    }

    /// Checks whether the agent serves HTTP, by requesting a page that needs neither a token nor a server.
    public ApiLiveness liveness(Duration limit) {
        return transport.liveness(get("/").within(limit));
    }

    /// The raft addresses of the configuration's servers. A client agent asks a server for them.
    public ApiAnswer<List<String>> peers() {
        return transport.list(PEERS, Json::text);
    }

    /// As above, for a caller that waits while a client tries one server after the other.
    public ApiAnswer<List<String>> peers(Duration limit) {
        return transport.list(PEERS.within(limit), Json::text);
    }

    /// The status of each of the agent's checks that the token may see, by the check's id.
    public ApiAnswer<Map<String, String>> checkStatuses(Duration limit) {
        ApiRequest request =
                get("/v1/agent/checks").needing(AclRule.SERVICE_READ).within(limit);
        return transport.json(request, checks -> {
            Map<String, String> statuses = new HashMap<>();
            for (JsonNode check : checks) {
                statuses.put(Json.text(check, "CheckID"), Json.text(check, "Status"));
            }
            return statuses;
        });
    }

    /// The agent's own node id. Parses nothing else: whether a server is ready must not depend on how its version
    /// prints its raft statistics.
    public ApiAnswer<String> nodeId() {
        ApiAnswer<String> answer = transport.json(SELF, json -> Json.text(json.path("Config"), "NodeID"));
        return answer.then(id -> unlessForeign(id, answer));
    }

    /// The agent's description of itself, with raft statistics if it is a server.
    public ApiAnswer<AgentSelf> self() {
        ApiAnswer<AgentSelf> answer = transport.json(SELF, AgentSelf::of);
        return answer.then(self -> unlessForeign(self.nodeId(), answer));
    }

    <T> ApiAnswer<T> unlessForeign(String nodeId, ApiAnswer<T> answer) {
        if (expected == null) {
            return answer;
        }
        Optional<String> why = expected.differs(nodeId);
        if (why.isEmpty()) {
            return answer;
        }
        return new Foreign<>("the agent at " + address() + " is not the one that this launcher started: " + why.get());
    }

    /// Whether the agent reports that ACLs are off. A newer Consul then logs the request of [#lacking] as an error.
    public boolean hasAclsOff() {
        return switch (transport.json(SELF, json -> json.at("/DebugConfig/ACLsEnabled"))) {
            case Ok(JsonNode enabled) -> enabled.isBoolean() && !enabled.booleanValue();
            // The requests that follow then only cause that error.
            case Failed<?> _ -> false;
        };
    }

    /// Whether the agent has a gossip key.
    public ApiAnswer<Boolean> encryptsGossip() {
        return transport.json(SELF, ConsulClient::encryptsGossip);
    }

    static boolean encryptsGossip(JsonNode self) throws JsonException {
        return Json.text(self.at("/Stats/serf_lan"), "encrypted").equals("true");
    }

    /// The service mesh's trust domain, which a cluster generates once, read from this server's own data. Needs no
    /// token. Refused with `connect.enabled = false`, which was the default before Consul 1.14.
    public ApiAnswer<String> trustDomain() {
        return transport.json(get("/v1/connect/ca/roots?stale"), json -> Json.text(json, "TrustDomain"));
    }

    /// Which of these rules the token lacks; none if ACLs are off. A token that Consul doesn't know is `Denied`. Uses
    /// the endpoint of Consul's UI, which checks rules without side effects and doesn't log the missing ones.
    ///
    /// @param node the agent's node name; without it, the rules must hold for all nodes
    public ApiAnswer<Set<AclRule>> lacking(Set<AclRule> rules, Optional<String> node) {
        List<AclRule> asked = rules.stream().filter(this::needsPolicy).toList();
        ApiAnswer<Set<AclRule>> answer =
                transport.text(AclRule.request(asked, node.orElse("")), text -> AclRule.denied(asked, text));
        // If `http_config` forbids the question, a read still shows a token that is useless.
        if (answer.restriction().isPresent() && asked.contains(AclRule.AGENT_READ) && self().isTokenDenied()) {
            return new Ok<>(Set.of(AclRule.AGENT_READ));
        }
        return answer;
    }

    /// The `agent_recovery` token already grants `agent` read and write, but the request of [#lacking] isn't sent with
    /// that token.
    private boolean needsPolicy(AclRule rule) {
        boolean hasRecoveryToken =
                security().managesAcls() && security().recoveryToken().isPresent();
        return !hasRecoveryToken || (rule != AclRule.AGENT_READ && rule != AclRule.AGENT_WRITE);
    }

    /// Whether ACLs may leave somebody out of [#members]. Consul doesn't say so before 1.11, or without a token, so the
    /// token's rule for nodes in general counts too.
    public ApiAnswer<Boolean> mayHideMembers() {
        ApiAnswer<Boolean> filtered =
                transport.send(MEMBERS, response -> Boolean.parseBoolean(response.header(CatalogClient.FILTERED)));
        return switch (filtered) {
            case Ok(Boolean isFiltered) when isFiltered -> filtered;
            case Ok<Boolean> _, Failed<Boolean> _ ->
                lacking(Set.of(AclRule.NODE_READ), Optional.empty()).map(rules -> !rules.isEmpty());
        };
    }

    /// The gossip pool of the datacenter. Consul doesn't deny this request, but leaves out the members that the token
    /// may not see. An agent is always a member itself, so an empty list means that access is denied.
    public ApiAnswer<List<Member>> members() {
        return membersThat(_ -> true);
    }

    /// The servers of the gossip pool, in any status; empty if it has only clients. Clients are dropped while the list
    /// arrives, so memory doesn't grow with their number.
    public ApiAnswer<List<Member>> servers() {
        return membersThat(Member::isServer);
    }

    private ApiAnswer<List<Member>> membersThat(Predicate<Member> wanted) {
        List<Member> kept = new ArrayList<>();
        JsonList.Visitor keepIfWanted = json -> {
            Member member = Member.of(json);
            if (wanted.test(member)) {
                kept.add(member);
            }
        };
        ApiAnswer<Integer> listed = transport.stream(MEMBERS, body -> JsonList.forEach(body, keepIfWanted));
        return listed.then(count -> count == 0 ? new Denied<>(MEMBERS.ruleText()) : new Ok<>(kept));
    }

    /// The leader's view of its servers; empty in the first seconds after an election. Refused without a leader.
    public ApiAnswer<List<AutopilotServer>> autopilotHealth() {
        ApiRequest request = get("/v1/operator/autopilot/health")
                .needing(AclRule.OPERATOR_READ)
                .accepting(429); // a server is unhealthy
        return transport.json(request, AutopilotServer::list);
    }

    /// The raft ids in the leader's configuration. A server's own configuration is only as new as its log.
    public ApiAnswer<List<String>> raftIds() {
        ApiRequest request = get("/v1/operator/raft/configuration").needing(AclRule.OPERATOR_READ);
        return transport.json(request, json -> Json.list(json, "Servers", server -> Json.text(server, "ID")));
    }

    /// The servers of this server's own raft configuration.
    public ApiAnswer<List<RaftServer>> ownRaftServers() {
        ApiRequest request = get("/v1/operator/raft/configuration?stale").needing(AclRule.OPERATOR_READ);
        return transport.json(request, json -> Json.list(json, "Servers", RaftServer::of));
    }

    /// Autopilot's `min_quorum`, as the cluster's state has it.
    public ApiAnswer<Long> minQuorum() {
        ApiRequest request = get("/v1/operator/autopilot/configuration").needing(AclRule.OPERATOR_READ);
        return transport.json(request, json -> Json.number(json, "MinQuorum"));
    }

    /// Joins the agent to another. Never give it its own address: that counts as a success.
    ///
    /// @param other a name or an address, with or without the port of gossip
    public ApiAnswer<String> join(String other) {
        return change(put("/v1/agent/join/" + encode(other))
                .needing(AclRule.AGENT_WRITE)
                .within(JOIN_TIMEOUT));
    }

    /// Makes the agent leave the cluster and exit. The agent answers when it has left, which takes a server some
    /// seconds (`leave_drain_time`, 5 s by default). It may also exit before it has answered.
    public ApiAnswer<String> leave(Duration limit) {
        return change(put("/v1/agent/leave").needing(AclRule.AGENT_WRITE).within(limit));
    }

    /// Makes the leader transfer leadership to a voter of its choice. Consul before 1.15 refuses this with 404 or 405.
    ///
    /// @return whether leadership was transferred
    public ApiAnswer<Boolean> transferLeader() {
        return requestTransfer("");
    }

    /// As above, to the voter with this raft id.
    public ApiAnswer<Boolean> transferLeaderTo(String id) {
        return requestTransfer("?id=" + encode(id));
    }

    private ApiAnswer<Boolean> requestTransfer(String query) {
        ApiRequest request = post("/v1/operator/raft/transfer-leader" + query).needing(AclRule.OPERATOR_WRITE);
        return change(request, json -> Json.flag(json, "Success"));
    }

    /// Makes the leader take a server out of the raft configuration, and answers when that is committed. Consul
    /// refuses it for the last voter, and for an id that isn't there.
    public ApiAnswer<String> removePeer(String id) {
        return change(delete("/v1/operator/raft/peer?id=" + encode(id)).needing(AclRule.OPERATOR_WRITE));
    }

    /// Copies a snapshot of the cluster's state, as its leader has it, into a file.
    public ApiAnswer<Path> saveSnapshot(Path to, LongConsumer progress) {
        return transport.download(forSnapshot(get("/v1/snapshot")), to, progress);
    }

    /// Replaces the cluster's state by that of a snapshot.
    public ApiAnswer<Path> restoreSnapshot(Path from, LongConsumer progress) {
        return afterNodeCheck(() -> transport.upload(forSnapshot(put("/v1/snapshot")), from, progress));
    }

    /// Makes this server take a raft snapshot of its own state, which needs no leader, and copies it into a file.
    public ApiAnswer<Path> takeLocalSnapshot(Path to, LongConsumer progress) {
        return transport.download(LOCAL_SNAPSHOT, to, progress);
    }

    /// As above, but only for the server's own raft directory: Consul answers when the snapshot is there.
    public ApiAnswer<?> takeLocalSnapshot(Duration limit) {
        return afterNodeCheck(() -> transport.headers(LOCAL_SNAPSHOT.within(limit)));
    }

    /// A snapshot holds all tokens, so it needs a management token.
    private static ApiRequest forSnapshot(ApiRequest request) {
        return request.needing(AclRule.ACL_WRITE).within(SNAPSHOT_STALL_TIMEOUT);
    }

    /// For the reads of [StateClient]. Writes go through [#change].
    AgentTransport transport() {
        return transport;
    }

    /// Sends a request that changes something, but only if the agent at the address is the expected one.
    ApiAnswer<String> change(ApiRequest request) {
        return afterNodeCheck(() -> transport.text(request));
    }

    <T> ApiAnswer<T> change(ApiRequest request, Json.Mapper<T> mapper) {
        return afterNodeCheck(() -> transport.json(request, mapper));
    }

    private <T> ApiAnswer<T> afterNodeCheck(Supplier<ApiAnswer<T>> request) {
        if (expected == null) {
            return request.get();
        }
        return nodeId().then(_ -> request.get());
    }
}

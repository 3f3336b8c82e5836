package consul.launcher.consul;

import consul.launcher.config.ConsulApiSettings;
import consul.launcher.config.ConsulApiSettings.Address;
import consul.launcher.config.DirectoryListing;
import consul.launcher.config.Problem;
import consul.launcher.config.ResourceLimits;
import consul.launcher.consul.ApiAnswer.Denied;
import consul.launcher.consul.ApiAnswer.Foreign;
import consul.launcher.consul.ApiAnswer.Ok;
import consul.launcher.consul.ApiAnswer.Refused;
import consul.launcher.consul.ApiAnswer.Unreachable;
import consul.launcher.http.Http;
import consul.launcher.http.HttpException;
import consul.launcher.http.HttpResponse;
import consul.launcher.http.UnixSocketFactory;
import consul.launcher.json.Json;
import consul.launcher.json.JsonException;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import okhttp3.Dns;
import okhttp3.HttpUrl;
import okhttp3.Request;
import org.jspecify.annotations.Nullable;

/// Client of an agent's HTTP API, for Consul 1.8 and later. Each request is made once, bounded in time and size; a
/// document that Consul wouldn't send is a refusal. Safe for several threads.
public final class ConsulClient {

    private static final int MAX_BODY = 4 * 1024 * 1024;
    private static final int MAX_ERROR = 200;

    /// The rule of requests that are sent without a token.
    private static final String NO_RULE = "none";

    /// Serf gives up on an address after 10 s, and a name can have several.
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(25);

    /// What only a management token may do, since a snapshot has all tokens.
    private static final String MANAGEMENT = "acl = \"write\"";

    /// Other servers are asked while something waits for all of them.
    private static final Duration OTHERS_TIMEOUT = Duration.ofSeconds(3);

    /// Consul holds a request for 7 s while it looks for the leader (`rpc_hold_timeout`). A health check has 5 s.
    private static final Duration LEADER_READ_TIMEOUT = Duration.ofSeconds(3);

    /// The leader makes a snapshot before it sends the first byte, and answers when a restored one is in use.
    private static final Duration SNAPSHOT_PAUSE = Duration.ofMinutes(5);

    /// How requests reach the agent.
    ///
    /// @param url what stands before their paths
    /// @param headers the token
    private record Session(Http http, String url, Map<String, String> headers) {}

    private interface Exchange {
        HttpResponse run() throws IOException;
    }

    interface Parser<T> {
        T parse(String text) throws JsonException;
    }

    private final Address address;
    private final Duration timeout;
    private final ConsulApiSettings settings;
    private final Optional<ExpectedNode> own;
    private final Consumer<Problem> problems;

    private @Nullable Session session;

    /// The state of the settings' files that the session is made of, or that none could be made of.
    private String files = "";

    private ConsulClient(
            Address address,
            ConsulApiSettings settings,
            Optional<ExpectedNode> own,
            Duration timeout,
            Consumer<Problem> problems) {
        this.address = address;
        this.settings = settings;
        this.own = own;
        this.timeout = timeout;
        this.problems = problems;
    }

    /// Opens any agent's API.
    ///
    /// @param timeout for the connection, and again for the response
    /// @throws TlsException if the settings' certificates or keys can't be used
    public ConsulClient(Address address, ConsulApiSettings settings, Duration timeout) throws TlsException {
        this(address, settings, Optional.empty(), timeout, _ -> {});
        session();
    }

    /// Opens the API of the agent that this launcher started. Files that the settings name are read again when they
    /// change; while one can't be used, the agent counts as unreachable.
    ///
    /// @param own tells this agent from any other at the address, which is never told to do anything
    /// @param problems gets what is wrong with the token's file, once per change
    public static ConsulClient own(
            Address address,
            ConsulApiSettings settings,
            ExpectedNode own,
            Duration timeout,
            Consumer<Problem> problems) {
        return new ConsulClient(address, settings, Optional.of(own), timeout, problems);
    }

    /// The API of another server's agent, which is reached as this one is. While it can't be, whatever the reason, that
    /// agent counts as unreachable.
    ///
    /// @param host a literal address without brackets
    public ConsulClient at(String host) {
        return at(host, OTHERS_TIMEOUT);
    }

    /// As above, with this timeout for the connection, and again for the response.
    public ConsulClient at(String host, Duration limit) {
        Address other = switch (address) {
            case Address.Tcp tcp -> new Address.Tcp(tcp.https(), host, tcp.port(), tcp.path());
            case Address.Unix _ -> new Address.Tcp(settings.requiresTls(), host, ConsulApiSettings.PORT);
        };
        return new ConsulClient(other, settings, Optional.empty(), limit, _ -> {});
    }

    public Address address() {
        return address;
    }

    /// The status that an idle launcher polls. Needs no token.
    ///
    /// @param contact whether to ask when the agent, a server, last heard from the leader
    public AgentStatus status(boolean contact) {
        long asked = System.nanoTime();
        return new AgentStatus(leader(), contact ? lastContact() : Optional.empty(), asked);
    }

    /// The leader's raft address, empty if this agent knows none. Needs no token.
    public ApiAnswer<String> leader() {
        ApiAnswer<String> answer =
                get("/v1/status/leader", NO_RULE, text -> Json.parse(text).asText());
        // From a client that knows no server.
        return answer instanceof Refused<String> refused && refused.status() == 500 ? new Ok<>("") : answer;
    }

    /// A read that the agent has to forward to the leader, which answers from memory. There is no such service, so the
    /// answer is an empty list with or without ACLs. The parameter overrides `discovery_max_stale`.
    ApiAnswer<String> readFromLeader() {
        String path = "/v1/catalog/service/consul-launcher-none?leader";
        return call("GET", path, NO_RULE, "", LEADER_READ_TIMEOUT, 200, text -> text);
    }

    /// From the headers of a stale read, <https://developer.hashicorp.com/consul/api-docs/features/consistency>.
    /// There is no such service, and a token that may not see one gets the same.
    private Optional<Duration> lastContact() {
        try {
            HttpResponse response = send("GET", "/v1/health/service/consul-launcher-none?stale", NO_RULE, "", timeout);
            // A server that never heard from a leader names the time since the year 1.
            return response.header("X-Consul-KnownLeader").equals(Optional.of("true"))
                    ? response.header("X-Consul-LastContact")
                            .map(Long::parseLong)
                            .map(Duration::ofMillis)
                            .filter(since -> !since.isNegative() && since.toDays() < 365)
                    : Optional.empty();
        } catch (IOException | NumberFormatException e) {
            return Optional.empty();
        }
    }

    /// The raft addresses of the configuration's servers. A client agent asks a server for them.
    public ApiAnswer<List<String>> peers() {
        return get("/v1/status/peers", NO_RULE, text -> Json.list(text, Json::text));
    }

    /// The agent's own node id. Parses nothing else: whether a server is ready must not depend on how its version
    /// prints its raft statistics.
    public ApiAnswer<String> nodeId() {
        return self(json -> Json.text(json.path("Config"), "NodeID"), id -> id);
    }

    /// The agent's description of itself, with raft statistics if it is a server.
    public ApiAnswer<AgentSelf> self() {
        return self(AgentSelf::of, AgentSelf::nodeId);
    }

    private <T> ApiAnswer<T> self(Json.Mapper<T> mapper, Function<T, String> nodeId) {
        return get("/v1/agent/self", AclRule.AGENT_READ.text(), text -> mapper.map(Json.parse(text)))
                .then(self -> own.flatMap(node -> node.differs(nodeId.apply(self)))
                        .<ApiAnswer<T>>map(why -> new Foreign<>(
                                "the agent at " + address + " is not the one that this launcher started: " + why))
                        .orElse(new Ok<>(self)));
    }

    /// Which of these rules the token lacks; none where ACLs are off. A token that Consul doesn't know is `Denied`.
    /// Asked of the endpoint of Consul's own UI, which checks rules without any effect and logs nothing.
    ///
    /// @param node the agent's node name; empty if it isn't known
    public ApiAnswer<Set<AclRule>> lacking(Set<AclRule> rules, String node) {
        List<AclRule> asked = List.copyOf(rules);
        String question = AclRule.requestBody(asked, node);
        return call("POST", "/v1/internal/acl/authorize", "a valid secret ID", question, timeout, 401, text -> {
            Set<AclRule> lacking = EnumSet.noneOf(AclRule.class);
            if (text.contains("ACL support disabled")) {
                return lacking;
            }
            List<Boolean> allowed = Json.list(text, each -> Json.flag(each, "Allow"));
            if (allowed.size() != asked.size()) {
                throw new JsonException(asked.size() + " answers are expected");
            }
            for (int i = 0; i < asked.size(); i++) {
                if (!allowed.get(i)) {
                    lacking.add(asked.get(i));
                }
            }
            return lacking;
        });
    }

    /// The gossip pool of the datacenter. Consul leaves out what a token may not see instead of refusing; since an
    /// agent is always a member itself, an empty list is a denial.
    public ApiAnswer<List<Member>> members() {
        return get("/v1/agent/members", AclRule.NODE_READ.text(), text -> Json.list(text, Member::of))
                .then(members -> members.isEmpty() ? new Denied<>(AclRule.NODE_READ.text()) : new Ok<>(members));
    }

    /// The leader's view of its servers; empty in the first seconds after an election. Without a leader it is
    /// refused.
    public ApiAnswer<List<AutopilotServer>> autopilotHealth() {
        // It comes with status 429 while a server is unhealthy.
        String path = "/v1/operator/autopilot/health";
        return call("GET", path, AclRule.OPERATOR_READ.text(), "", timeout, 429, AutopilotServer::list);
    }

    /// Joins the agent to another. Never give it its own address: that counts as a success.
    ///
    /// @param other a name or an address, with or without the port of gossip
    public ApiAnswer<String> join(String other) {
        // Of the two ways to write a blank only %20 is good in a path.
        String segment = URLEncoder.encode(other, StandardCharsets.UTF_8).replace("+", "%20");
        return tell("PUT", "/v1/agent/join/" + segment, AclRule.AGENT_WRITE.text(), JOIN_TIMEOUT, text -> text);
    }

    /// Makes the agent leave the cluster and end. It answers when it has left, which takes a server some seconds
    /// (`leave_drain_time`, 5 s by default), or ends before it has answered.
    public ApiAnswer<String> leave(Duration limit) {
        return tell("PUT", "/v1/agent/leave", AclRule.AGENT_WRITE.text(), limit, text -> text);
    }

    /// Makes the leader hand over to another voter, of its choice. Consul before 1.15 refuses it with 404 or 405.
    ///
    /// @return whether it did
    public ApiAnswer<Boolean> transferLeader() {
        return requestTransfer("");
    }

    /// As above, to the voter with this raft id.
    public ApiAnswer<Boolean> transferLeaderTo(String id) {
        return requestTransfer(idQuery(id));
    }

    private ApiAnswer<Boolean> requestTransfer(String query) {
        return tell(
                "POST",
                "/v1/operator/raft/transfer-leader" + query,
                AclRule.OPERATOR_WRITE.text(),
                timeout,
                text -> Json.flag(Json.parse(text), "Success"));
    }

    /// Makes the leader take a server out of the raft configuration, and answers when that is committed. Consul
    /// refuses it for the last voter, and for an id that isn't there.
    public ApiAnswer<String> removePeer(String id) {
        String path = "/v1/operator/raft/peer" + idQuery(id);
        return tell("DELETE", path, AclRule.OPERATOR_WRITE.text(), timeout, text -> text);
    }

    private static String idQuery(String id) {
        return "?id=" + URLEncoder.encode(id, StandardCharsets.UTF_8);
    }

    /// Copies a snapshot of the cluster's state, as its leader has it, into a file.
    public ApiAnswer<Path> saveSnapshot(Path to, LongConsumer progress) {
        return transfer("GET", to, progress);
    }

    /// Replaces the cluster's state by that of a snapshot.
    public ApiAnswer<Path> restoreSnapshot(Path from, LongConsumer progress) {
        return own.isEmpty() ? transfer("PUT", from, progress) : nodeId().then(_ -> transfer("PUT", from, progress));
    }

    /// Makes this server take a raft snapshot of its own state, which needs no leader. The copy that it sends is
    /// dropped.
    public ApiAnswer<Path> takeLocalSnapshot() {
        return transfer("GET", "/v1/snapshot?stale", Path.of("/dev/null"), _ -> {});
    }

    private ApiAnswer<Path> transfer(String method, Path file, LongConsumer progress) {
        return transfer(method, "/v1/snapshot", file, progress);
    }

    private ApiAnswer<Path> transfer(String method, String path, Path file, LongConsumer progress) {
        return answer(MANAGEMENT, 200, _ -> file, () -> {
            Session used = session();
            Request request = Http.request(method, used.url() + path, used.headers(), "");
            Http http = used.http();
            return method.equals("GET")
                    ? http.download(request, file, SNAPSHOT_PAUSE, progress)
                    : http.upload(request, file, SNAPSHOT_PAUSE, progress);
        });
    }

    /// Sends a request that changes something; to the launcher's own agent only after a check of its node id.
    private <T> ApiAnswer<T> tell(String method, String path, String rule, Duration limit, Parser<T> parser) {
        return own.isEmpty()
                ? call(method, path, rule, "", limit, 200, parser)
                : nodeId().then(_ -> call(method, path, rule, "", limit, 200, parser));
    }

    private <T> ApiAnswer<T> get(String path, String rule, Parser<T> parser) {
        return call("GET", path, rule, "", timeout, 200, parser);
    }

    /// For the other client of this package: as [#get], and as [#tell] with a body.
    <T> ApiAnswer<T> call(String method, String path, String rule, String body, Parser<T> parser) {
        return own.isEmpty() || method.equals("GET")
                ? call(method, path, rule, body, timeout, 200, parser)
                : nodeId().then(_ -> call(method, path, rule, body, timeout, 200, parser));
    }

    /// @param alsoFine a status that comes with a document too
    private <T> ApiAnswer<T> call(
            String method, String path, String rule, String body, Duration limit, int alsoFine, Parser<T> parser) {
        return answer(rule, alsoFine, parser, () -> send(method, path, rule, body, limit));
    }

    private <T> ApiAnswer<T> answer(String rule, int alsoFine, Parser<T> parser, Exchange exchange) {
        try {
            HttpResponse response = exchange.run();
            int status = response.status();
            if (status == 200 || status == alsoFine) {
                return new Ok<>(parser.parse(response.body()));
            }
            String text = response.body().strip();
            return status == 401 || status == 403
                    ? new Denied<>(rule)
                    : new Refused<>(status, text.length() <= MAX_ERROR ? text : text.substring(0, MAX_ERROR) + "…");
        } catch (JsonException e) {
            return new Refused<>(200, "not what Consul answers: " + e.getMessage());
        } catch (IOException e) {
            return new Unreachable<>(
                    ResourceLimits.describe(e).orElse("no answer from " + address + ": " + e.getMessage()),
                    e instanceof HttpException http && http.isSent());
        }
    }

    private HttpResponse send(String method, String path, String rule, String body, Duration limit) throws IOException {
        Session used = session();
        Map<String, String> headers = rule.equals(NO_RULE) ? Map.of() : used.headers();
        return used.http().send(Http.request(method, used.url() + path, headers, body), limit, MAX_BODY);
    }

    /// Renewed when a file that the settings name has changed: tokens and certificates are made after the start, and
    /// rotate.
    private synchronized Session session() throws TlsException {
        // Taken before the files are read: a change in between is noticed next time.
        String now = settings.files().stream().map(ConsulClient::state).collect(Collectors.joining());
        Session current = session;
        if (current == null || !now.equals(files)) {
            try {
                Session renewed = open(settings.withTokenOfFile(now.equals(files) ? _ -> {} : problems));
                session = renewed;
                return renewed;
            } catch (TlsException e) {
                // In the middle of a rotation the old certificates are still good.
                if (current == null) {
                    throw e;
                }
            } finally {
                files = now;
            }
        }
        return current;
    }

    /// Changes with the content of a file, or of the files in a directory.
    private static String state(Path path) {
        try {
            StringBuilder state = new StringBuilder();
            for (Path file : Files.isDirectory(path) ? DirectoryListing.of(path) : List.of(path)) {
                state.append(file).append(Files.readAttributes(file, "unix:ino,lastModifiedTime,size"));
            }
            return state.toString();
        } catch (IOException e) {
            return e.toString();
        }
    }

    private static Session openCleartext(Address.Tcp tcp, Map<String, String> headers) {
        if (HttpUrl.parse(tcp.toString()) != null) {
            return new Session(new Http(Http.cleartext()), tcp.toString(), headers);
        }
        // okhttp's URLs can't hold every host that the JDK can, such as an IPv6 address with a zone.
        Http http = new Http(Http.cleartext().dns(_ -> Dns.SYSTEM.lookup(tcp.host())));
        return new Session(http, new Address.Tcp(false, "localhost", tcp.port(), tcp.path()).toString(), headers);
    }

    private Session open(ConsulApiSettings current) throws TlsException {
        Map<String, String> headers =
                current.token().map(token -> Map.of("X-Consul-Token", token)).orElse(Map.of());
        return switch (address) {
            case Address.Unix(Path socket) ->
                new Session(
                        new Http(Http.cleartext().socketFactory(new UnixSocketFactory(socket))),
                        "http://localhost",
                        headers);
            case Address.Tcp tcp when !tcp.https() -> openCleartext(tcp, headers);
            case Address.Tcp tcp -> {
                // Asked for by the name that its certificate has, and found where it is.
                String name = current.tls().serverName().orElse(tcp.host());
                String url = new Address.Tcp(true, name, tcp.port(), tcp.path()).toString();
                yield new Session(Tls.client(current.tls(), tcp.host()), url, headers);
            }
        };
    }
}

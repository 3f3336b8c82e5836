package consul.launcher.testkit;

import static consul.launcher.testkit.MockServers.reply;

import com.fasterxml.jackson.databind.node.TextNode;
import consul.launcher.agent.api.ApiLocation;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.ExpectedNode;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.RaftServer;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.tls.TlsException;
import consul.launcher.common.variable.Environment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import mockwebserver3.RecordedRequest;

/// The API of a Consul agent that says what a test wants, in the form of Consul 1.8.7.
public final class FakeAgent implements AutoCloseable {

    private final MockWebServer server = MockServers.create();

    /// What was asked, with its method where that isn't GET.
    public final List<String> asked = new CopyOnWriteArrayList<>();

    /// The beginnings of paths that the token may not read.
    public final Set<String> denied = new ConcurrentSkipListSet<>();

    /// The beginnings of paths whose requests fail, as at an overloaded agent.
    public final Set<String> failing = new ConcurrentSkipListSet<>();

    /// Consul's KV; and what else is answered, by path.
    public final Map<String, String> keys = new ConcurrentHashMap<>();

    /// The node's metadata.
    public final Map<String, String> meta = new ConcurrentHashMap<>();

    /// Told of each question, before it is answered.
    public volatile Consumer<String> onAsked = _ -> {};

    private final String host;

    public final String name;
    public final String id;
    public volatile String ip;
    public volatile int gossipPort = 8301;
    public volatile boolean isServer = true;
    public volatile boolean down;
    public volatile boolean encryptsGossip = true;

    public volatile String primaryDatacenter = "dc1";
    public volatile String leader = "";
    public volatile String state = "Follower";
    public volatile String contact = "50ms";
    public volatile long term = 2;
    public volatile long index = 100;
    public volatile long applied = 100;
    public volatile List<RaftServer> configuration = List.of();
    public volatile List<Member> members = List.of();

    /// Answers of paths that take the place of the agent's own, each once.
    public final Map<String, MockResponse> next = new ConcurrentHashMap<>();

    /// The ids of servers that autopilot calls unhealthy.
    public final Set<String> unhealthy = new ConcurrentSkipListSet<>();

    /// The last index that autopilot has of a server, by its id. The others have [#index].
    public final Map<String, Long> lastIndexes = new ConcurrentHashMap<>();

    /// @param letter names the instance `i-0000000x`, the node `id-x`
    /// @param number ends the address 10.0.0.x
    public FakeAgent(String letter, int number) {
        this(letter, "10.0.0." + number, "127.0.0.1", 0);
    }

    private FakeAgent(String letter, String ip, String host, int port) {
        this.name = "i-0000000" + letter;
        this.id = "id-" + letter;
        this.ip = ip;
        this.host = host;
        keys.put("/v1/catalog/datacenters", "[\"dc1\"]");
        server.setDispatcher(MockServers.answering(this::dispatch));
        try {
            server.start(InetAddress.ofLiteral(host), port);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// One that listens at its gossip address, as other servers expect.
    ///
    /// @param port 0 for any
    public static FakeAgent at(String letter, String loopbackAddress, int port) {
        return new FakeAgent(letter, loopbackAddress, loopbackAddress, port);
    }

    public int port() {
        return server.getPort();
    }

    private MockResponse dispatch(RecordedRequest request) {
        String path = String.valueOf(request.getTarget());
        String method = String.valueOf(request.getMethod());
        String question = method.equals("GET") ? path : method + " " + path;
        asked.add(question);
        onAsked.accept(question);
        return answer(path);
    }

    public ConsulClient open() {
        return open(Map.of());
    }

    public ConsulClient open(Map<String, String> variables) {
        ConsulApiSettings settings = ConsulApiSettings.from(new Environment(variables));
        var address = new ConsulApiSettings.Address.Tcp(false, host, server.getPort());
        try {
            return new ConsulClient(address, settings, Duration.ofSeconds(30));
        } catch (TlsException e) {
            throw new AssertionError(e);
        }
    }

    /// As the launcher opens the agent that it started.
    public ConsulClient own(ExpectedNode node) {
        return own(node, host);
    }

    public ConsulClient own(ExpectedNode node, String hostName) {
        return ConsulClient.own(
                ApiLocation.fixed(new ConsulApiSettings.Address.Tcp(false, hostName, server.getPort())),
                ConsulApiSettings.from(new Environment(Map.of())),
                node,
                Duration.ofSeconds(30),
                _ -> {});
    }

    public String url() {
        return "http://" + host + ":" + server.getPort();
    }

    public String raftAddress() {
        return ip + ":8300";
    }

    public RaftServer asVoter() {
        return new RaftServer(id, raftAddress(), true);
    }

    public Member as(Member.Status status) {
        return new Member(
                name, ip, gossipPort, status, Map.of("id", id, "port", "8300", "role", isServer ? "consul" : "node"));
    }

    /// Those questions that begin so.
    public long asked(String beginning) {
        return asked.stream().filter(question -> question.startsWith(beginning)).count();
    }

    private MockResponse answer(String path) {
        MockResponse once = next.remove(path);
        if (once != null) {
            return once;
        }
        if (down || failing.stream().anyMatch(path::startsWith)) {
            return reply(503, "down");
        }
        if (denied.stream().anyMatch(path::startsWith)) {
            return reply(403, "Permission denied");
        }
        if (path.startsWith("/v1/agent/join/")) {
            return reply(200, "");
        }
        return switch (path) {
            case "/v1/operator/autopilot/health" -> reply(200, health());
            case "/v1/operator/raft/transfer-leader" -> reply(200, "{\"Success\": true}");
            case "/v1/operator/raft/configuration", "/v1/operator/raft/configuration?stale" -> reply(200, health());
            case "/v1/txn" -> reply(409, "{\"Errors\": [{\"What\": \"failed to set key, index is stale\"}]}");
            case "/v1/agent/leave" -> reply(200, "");
            case "/v1/status/leader" -> reply(200, "\"" + leader + "\"");
            case "/v1/status/peers" ->
                reply(
                        200,
                        configuration.stream()
                                .map(one -> "\"" + one.address() + "\"")
                                .collect(Collectors.joining(",", "[", "]")));
            case "/v1/health/state/critical?leader", "/v1/coordinate/nodes?leader" ->
                reply(200, "[]").newBuilder().addHeader("X-Consul-Index", index).build();
            case "/v1/agent/self" -> reply(200, self());
            case "/v1/agent/members" -> reply(200, members());
            default -> {
                String value = keys.get(path.replaceFirst("^/v1/kv/", "").replaceFirst("\\?.*", ""));
                yield value == null ? reply(404, path) : reply(200, value);
            }
        };
    }

    private String self() {
        String stats =
                "\"serf_lan\": {\"members\": \"" + members.size() + "\", \"encrypted\": \"" + encryptsGossip + "\"}";
        if (isServer) {
            List<String> servers = new ArrayList<>();
            for (RaftServer one : configuration) {
                servers.add("{Suffrage:" + (one.voter() ? "Voter" : "Nonvoter") + " ID:" + one.id() + " Address:"
                        + one.address() + "}");
            }
            stats += """
                    , "raft": {"state": "%s", "term": "%d", "last_log_term": "%d", "last_log_index": "%d",
                    "last_snapshot_term": "0", "last_snapshot_index": "0", "commit_index": "%d",
                    "applied_index": "%d", "last_contact": "%s", "latest_configuration": "[%s]"}""".formatted(
                            state,
                            term,
                            configuration.isEmpty() ? 0 : term,
                            configuration.isEmpty() ? 0 : index,
                            configuration.isEmpty() ? 0 : index,
                            applied,
                            contact,
                            String.join(" ", servers));
        }
        return """
                {"Config": {"NodeName": "%s", "NodeID": "%s", "Datacenter": "dc1", "Server": %s, "Version": "1.8.7",
                            "PrimaryDatacenter": "%s"},
                 "Member": %s, "Meta": {%s}, "Stats": {%s}}""".formatted(
                        name, id, isServer, primaryDatacenter, member(as(Member.Status.ALIVE)), pairs(meta), stats);
    }

    private String members() {
        return members.stream().map(this::member).collect(Collectors.joining(",", "[", "]"));
    }

    private static String pairs(Map<String, String> values) {
        return values.entrySet().stream()
                .map(pair -> "\"" + pair.getKey() + "\": " + new TextNode(pair.getValue()))
                .collect(Collectors.joining(", "));
    }

    private String member(Member member) {
        String tags = pairs(member.tags());
        return "{\"Name\": " + new TextNode(member.name()) + ", \"Addr\": \"" + member.address() + "\", \"Port\": "
                + member.port() + ", \"Status\": "
                + List.of(Member.Status.values()).indexOf(member.status()) + ", \"Tags\": {" + tags + "}}";
    }

    /// Autopilot's answer, which has the fields of the raft configuration too.
    public String health() {
        return configuration.stream().map(this::healthOf).collect(Collectors.joining(",", "{\"Servers\": [", "]}"));
    }

    /// This agent stands in for a server that isn't on loopback, so that no request leaves the machine.
    private String healthOf(RaftServer one) {
        String address = one.address().startsWith("127.") ? one.address() : host + ":8300";
        return """
                {"ID": "%s", "Name": "%s", "SerfStatus": "alive", "Leader": %s, "Voter": %s, "Healthy": %s,
                 "LastIndex": %d, "Address": "%s"}""".formatted(
                        one.id(),
                        one.id().replace("id-", "i-0000000"),
                        one.address().equals(leader),
                        one.voter(),
                        !unhealthy.contains(one.id()),
                        lastIndexes.getOrDefault(one.id(), index),
                        address);
    }

    /// The paths that were asked, each once.
    public Set<String> askedOnce() {
        return new TreeSet<>(asked);
    }

    @Override
    public void close() {
        server.close();
    }
}

package consul.launcher.testkit;

import static consul.launcher.testkit.Unchecked.io;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A Consul agent behind its launcher, running on one loopback address.
public final class LocalAgent {

    /// How the launcher's warning and the problem of `doctor` begin.
    public static final String CATALOG_WARNING = "the catalog doesn't match this agent";

    /// How the launcher's line begins when it has decided that a server leaves.
    public static final String LEAVE_DECISION = "launcher: leaving the cluster: ";

    private static final int ASK_MILLIS = 20_000;

    private static final int TAIL_LINES = 15;

    /// One of `/v1/agent/members`. The tools run without a JSON library.
    private static final Pattern MEMBER = Pattern.compile(
            "\\{\"Name\":\"([^\"]*)\",\"Addr\":\"([^\"]*)\",\"Port\":(\\d+),\"Tags\":\\{[^}]*\"role\":\"(\\w+)\"[^}]*},\"Status\":(\\d)");

    private static final Pattern RAFT_SERVER =
            Pattern.compile("\"ID\":\"([^\"]+)\"[^}]*\"Address\":\"([^\"]+)\"[^}]*\"Voter\":(true|false)");

    /// By serf's number: <https://pkg.go.dev/github.com/hashicorp/serf/serf#MemberStatus>
    private static final List<String> STATUS = List.of("none", "alive", "leaving", "left", "failed");

    /// What to start.
    ///
    /// @param id the EC2 instance's, which becomes the node's name
    /// @param address of the instance and the agent's API; on dual stack the one of IPv4
    public record Spec(Role role, String id, String address, String zone, IpStack stack) {

        public static Spec server(String id, String address) {
            return new Spec(Role.SERVER, id, address, "eu-central-1a", IpStack.SINGLE);
        }

        public static Spec client(String id, String address) {
            return new Spec(Role.CLIENT, id, address, "eu-central-1a", IpStack.SINGLE);
        }

        /// Its address with a port, as Consul writes it.
        public String at(int port) {
            return withPort(address, port);
        }

        /// The address that gossip and raft know it by.
        public String advertised() {
            return stack == IpStack.DUAL ? IpStack.ipv6Of(address) : address;
        }

        public String raftAddress() {
            return withPort(advertised(), 8300);
        }

        private static String withPort(String host, int port) {
            return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
        }

        /// Its instance, for the EC2 mock's command `launch`.
        public String instance() {
            String ipv6 = stack == IpStack.SINGLE ? "" : ",ipv6=" + IpStack.ipv6Of(address);
            return "id=" + id + ",address=" + address + ipv6 + ",zone=" + zone;
        }

        public Spec on(IpStack other) {
            return new Spec(role, id, address, zone, other);
        }

        public Spec inZone(String other) {
            return new Spec(role, id, address, other, stack);
        }
    }

    public enum Role {
        SERVER,
        CLIENT
    }

    private final Spec spec;
    private final Map<String, String> environment;
    private final Path log;
    private final Running process;
    private final Supplier<String> token;
    private volatile boolean stopped;

    LocalAgent(Spec spec, Map<String, String> environment, Path log, Running process, Supplier<String> token) {
        this.token = token;
        this.spec = spec;
        this.environment = Map.copyOf(environment);
        this.log = log;
        this.process = process;
    }

    /// The same agent, asked with this ACL token; without one for an empty text.
    public LocalAgent as(String secret) {
        return new LocalAgent(spec, environment, log, process, () -> secret);
    }

    public Spec spec() {
        return spec;
    }

    /// What its launcher was told.
    public Map<String, String> environment() {
        return environment;
    }

    /// What launcher and Consul wrote, both streams.
    public String log() {
        return io(() -> Files.readString(log));
    }

    public Running process() {
        return process;
    }

    /// Consul's data directory.
    public Path data() {
        return Path.of(String.valueOf(environment.get("CONSUL_DATA_DIR")));
    }

    /// Whether its Consul answers, with or without a leader.
    public boolean answers() {
        return get("/v1/status/leader").isPresent();
    }

    /// The address of the leader it knows, `127.0.0.11:8300` for example.
    public Optional<String> leader() {
        return get("/v1/status/leader").map(LocalAgent::unquoted).filter(address -> !address.isEmpty());
    }

    /// Whether its Consul has the endpoint for that, as 1.15 and newer do. It refuses a GET, so nothing is transferred.
    public boolean canTransferLeadership() {
        return get("/v1/operator/raft/transfer-leader", HttpURLConnection.HTTP_BAD_METHOD)
                .isPresent();
    }

    /// The addresses in its raft configuration; none while it doesn't answer.
    public List<String> peers() {
        String list = get("/v1/status/peers").orElse("[]").strip();
        return Arrays.stream(list.substring(1, list.length() - 1).split(",", -1))
                .map(LocalAgent::unquoted)
                .filter(address -> !address.isEmpty())
                .sorted()
                .toList();
    }

    /// An entry of a raft configuration.
    public record RaftServer(String id, String address, boolean isVoter) {}

    /// Its own raft configuration, in the order of the addresses; empty while it doesn't answer.
    public List<RaftServer> raftServers() {
        return RAFT_SERVER
                .matcher(get("/v1/operator/raft/configuration?stale").orElse(""))
                .results()
                .map(found -> new RaftServer(found.group(1), found.group(2), Boolean.parseBoolean(found.group(3))))
                .sorted(Comparator.comparing(RaftServer::address))
                .toList();
    }

    /// The addresses of the voters in its own raft configuration; none while it doesn't answer.
    public List<String> voters() {
        return raftServers().stream()
                .filter(RaftServer::isVoter)
                .map(RaftServer::address)
                .toList();
    }

    /// Whether its log has the entry that added it. This reads raft's statistics, since a new server passes even
    /// stale reads on to the leader.
    public boolean isInOwnRaftConfiguration() {
        return get("/v1/agent/self").orElse("").contains(" Address:" + spec.raftAddress());
    }

    /// A member of the cluster as an agent sees it.
    ///
    /// @param address IP address and gossip port
    /// @param status `alive`, `leaving`, `left` or `failed`
    /// @param type `server` or `client`
    public record Member(String node, String address, String status, String type) {}

    /// The members in the order of their names; none while it doesn't answer.
    public List<Member> members() {
        return MEMBER.matcher(get("/v1/agent/members").orElse(""))
                .results()
                .map(found -> new Member(
                        found.group(1),
                        found.group(2) + ":" + found.group(3),
                        STATUS.get(Integer.parseInt(found.group(5))),
                        found.group(4).equals("consul") ? "server" : "client"))
                .sorted(Comparator.comparing(Member::node))
                .toList();
    }

    /// The ids of the nodes that it sees alive.
    public Set<String> living() {
        return members().stream()
                .filter(member -> member.status().equals("alive"))
                .map(Member::node)
                .collect(Collectors.toSet());
    }

    /// The processes below its launcher that run this program.
    public List<ProcessHandle> processes(String program) {
        try (Stream<ProcessHandle> all = ProcessHandle.of(process.pid()).stream()
                .flatMap(launcher -> Stream.concat(Stream.of(launcher), launcher.descendants()))) {
            return all.filter(each -> each.info().command().orElse("").endsWith("/" + program))
                    .toList();
        }
    }

    /// Sends a signal, such as `STOP`, to its Consul and not to its launcher.
    public void signalConsul(String signal) {
        processes("consul").forEach(consul -> Running.send(signal, Long.toString(consul.pid())));
    }

    /// Its JVM with this command: `run` for the launcher, `operate` for the operator.
    public Optional<ProcessHandle> jvm(String command) {
        return processes("java").stream()
                .filter(jvm -> wordsOf(jvm).contains(command))
                .findFirst();
    }

    /// Empty if the process has ended. [ProcessHandle.Info#arguments] has none for a command line above 4,096 bytes.
    private static List<String> wordsOf(ProcessHandle process) {
        try {
            Path file = Path.of("/proc", Long.toString(process.pid()), "cmdline");
            return List.of(Files.readString(file, StandardCharsets.ISO_8859_1).split("\0", -1));
        } catch (IOException e) {
            return List.of();
        }
    }

    /// How another node is doing in this agent's eyes, `alive` for example.
    public Optional<String> statusOf(String node) {
        return members().stream()
                .filter(member -> member.node().equals(node))
                .map(Member::status)
                .findFirst();
    }

    /// Waits until this agent sees another node so.
    public void awaitStatus(String node, String status) {
        LocalCluster.until(
                () -> node + " to be seen as " + status + " by " + this + ", who sees " + members(),
                () -> statusOf(node).equals(Optional.of(status)));
    }

    /// Waits until its log has a text.
    public void awaitLog(String text) {
        LocalCluster.until(() -> "'" + text + "' in the log of " + this + ":\n" + log(), () -> log().contains(text));
    }

    /// Waits until its raft configuration has this many members; it knows none while a leader is elected.
    public void awaitPeers(int count) {
        LocalCluster.until(() -> count + " raft peers of " + this + ", not " + peers(), () -> peers().size() == count);
    }

    /// Whether its launcher says so to health checks.
    public boolean isReady() {
        return Files.exists(data().resolve(".launcher-ready"));
    }

    /// The last lines of its log.
    public String logTail() {
        List<String> lines = log().lines().toList();
        return String.join("\n", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
    }

    /// Stops it as a container engine does, and returns its exit code.
    public int stop() {
        stopped = true;
        process.signal("TERM");
        return process.await().exitCode();
    }

    /// As above, and kills what is left after the timeout. Does nothing to one that has ended.
    public void stop(Duration timeout) {
        stopped = true;
        if (process.isAlive()) {
            process.signal("TERM");
            process.onExit()
                    .thenApply(_ -> true)
                    .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
        process.close();
    }

    /// Ends launcher and Consul without a word, as an instance that is gone. Returns when all of it is, and so its
    /// ports are free.
    public void kill() {
        stopped = true;
        process.close();
    }

    /// Whether it should run: it wasn't stopped.
    boolean isExpected() {
        return !stopped;
    }

    /// Asks its HTTP API: the body of a 200 answer; empty for everything else.
    public Optional<String> get(String path) {
        return get(path, HttpURLConnection.HTTP_OK);
    }

    /// As above, for the body of an answer with this status.
    public Optional<String> get(String path, int status) {
        return get(path, status, ASK_MILLIS);
    }

    /// As above, for one that waits no longer than this for the answer.
    public Optional<String> get(String path, int status, int millis) {
        try {
            HttpURLConnection connection = open(path);
            connection.setReadTimeout(millis);
            if (connection.getResponseCode() != status) {
                // Consul serves no more than 200 connections of a client.
                connection.disconnect();
                return Optional.empty();
            }
            try (InputStream body = status < HttpURLConnection.HTTP_BAD_REQUEST
                    ? connection.getInputStream()
                    : connection.getErrorStream()) {
                // An error without a body has no stream, such as the answer for a missing key.
                return Optional.of(body == null ? "" : new String(body.readAllBytes(), StandardCharsets.UTF_8));
            }
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /// Sends a PUT to its HTTP API; returns the status, or 0 where there is no answer.
    public int put(String path, String body) {
        return put(path, body, ASK_MILLIS);
    }

    /// As above, for one that waits no longer than this for a connection, and again for the answer.
    public int put(String path, String body, int millis) {
        return send("PUT", path, body, millis);
    }

    /// As [#put], with a POST.
    public int post(String path, String body) {
        return send("POST", path, body, ASK_MILLIS);
    }

    /// As [#put], with a DELETE.
    public int delete(String path) {
        return send("DELETE", path, "", ASK_MILLIS);
    }

    private int send(String method, String path, String body, int millis) {
        return request(method, path, body, millis).status();
    }

    /// An answer of the HTTP API.
    ///
    /// @param status 0 where there is no answer
    /// @param body empty unless the status is 200
    public record Reply(int status, String body) {}

    /// Sends any request, and waits no longer than this for a connection, and again for the answer.
    public Reply request(String method, String path, String body, int millis) {
        try {
            HttpURLConnection connection = open(path);
            connection.setConnectTimeout(millis);
            connection.setReadTimeout(millis);
            connection.setRequestMethod(method);
            if (!method.equals("GET")) {
                connection.setDoOutput(true);
                connection.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
            }
            int status = connection.getResponseCode();
            byte[] answer = status == HttpURLConnection.HTTP_OK
                    ? connection.getInputStream().readAllBytes()
                    : new byte[0];
            connection.disconnect();
            return new Reply(status, new String(answer, StandardCharsets.UTF_8));
        } catch (IOException e) {
            return new Reply(0, "");
        }
    }

    private HttpURLConnection open(String path) throws IOException {
        HttpURLConnection connection = (HttpURLConnection)
                URI.create("http://" + spec.at(8500) + path).toURL().openConnection();
        connection.setConnectTimeout(ASK_MILLIS);
        connection.setReadTimeout(ASK_MILLIS);
        if (!token.get().isEmpty()) {
            connection.setRequestProperty("X-Consul-Token", token.get());
        }
        return connection;
    }

    private static String unquoted(String json) {
        return json.strip().replace("\"", "");
    }

    @Override
    public String toString() {
        return spec.id() + " at " + spec.address();
    }
}

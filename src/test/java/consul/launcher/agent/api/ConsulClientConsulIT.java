package consul.launcher.agent.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.tls.TlsException;
import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Part;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Subnet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Every call against a real agent, by every way in which its API can be reached.
final class ConsulClientConsulIT {

    private static final Subnet SUBNET = Subnet.reserve();
    private static final String SERVER = SUBNET.address(1);
    private static final String OTHER = SUBNET.address(2);

    @TempDir
    Path home;

    private final RealConsul consul = RealConsul.find();
    private final List<Running> agents = new ArrayList<>();

    @AfterEach
    void close() {
        agents.forEach(Running::close);
        // The next test's agents listen where these did.
        agents.forEach(Running::await);
    }

    private Running agent(String address, String configuration, String... arguments) throws IOException {
        Path file = home.resolve(address + ".json");
        Files.writeString(file, configuration);
        String node = "-node=node-" + address.substring(address.length() - 1);
        agents.add(
                consul.command("agent", "-bind=" + address, node, "-config-file=" + file, "-log-level=warn", arguments)
                        .start());
        return agents.getLast();
    }

    private Running devServer() throws IOException {
        return agent(SERVER, "{}", "-dev", "-client=" + SERVER);
    }

    private Running client(String address) throws IOException {
        return agent(address, "{}", "-client=" + address, "-data-dir=" + home.resolve("data-" + address));
    }

    private static ConsulApiSettings settings(Map<String, String> variables) {
        Settings all = Settings.read(new Environment(variables));
        all.problems(Part.CONSUL_API).forEach(problem -> {
            throw new AssertionError(problem.line());
        });
        return all.consulApi();
    }

    private static Map<String, String> http(String address) {
        return Map.of("CONSUL_HTTP_ADDR", address + ":8500");
    }

    private static <T> T ask(Map<String, String> variables, Function<ConsulClient, T> question) {
        ConsulApiSettings settings = settings(variables);
        try {
            ConsulClient agent = new ConsulClient(settings.address().orElseThrow(), settings, Duration.ofSeconds(20));
            return question.apply(agent);
        } catch (TlsException e) {
            throw new AssertionError(e);
        }
    }

    private static <T> T got(Map<String, String> variables, Function<ConsulClient, ApiAnswer<T>> question) {
        ApiAnswer<T> answer = ask(variables, question);
        if (answer instanceof ApiAnswer.Ok<T> ok) {
            return ok.value();
        }
        throw new AssertionError(answer.describe());
    }

    private String awaitLeader(Map<String, String> variables) {
        return Eventually.value(
                () -> "a leader known by " + variables + ": " + ask(variables, ConsulClient::leader) + agents,
                () -> Optional.of(got(variables, ConsulClient::leader)).filter(address -> !address.isEmpty()));
    }

    @Test
    void asksAServerEverythingItKnows() throws IOException {
        devServer();
        Map<String, String> server = http(SERVER);

        assertEquals(SERVER + ":8300", awaitLeader(server));
        assertEquals(List.of(SERVER + ":8300"), got(server, ConsulClient::peers));

        AgentSelf self = got(server, ConsulClient::self);
        assertEquals("node-1", self.nodeName());
        assertTrue(self.server());
        RaftStats raft = self.raft().orElseThrow();
        assertEquals("Leader", raft.state());
        assertEquals(Optional.of(Duration.ZERO), raft.lastContact());
        assertTrue(raft.lastIndex() > 0 && raft.lastTerm() > 0, raft.toString());

        Member member = got(server, ConsulClient::members).getFirst();
        assertEquals("node-1", member.name());
        assertEquals(SERVER, member.address());
        assertEquals(Member.Status.ALIVE, member.status());
        assertTrue(member.isServer());
        assertEquals(Optional.of(self.nodeId()), member.id());

        assertEquals(List.of(new RaftServer(self.nodeId(), SERVER + ":8300", true)), raft.configuration());

        Eventually.until(
                "a healthy server",
                () -> got(server, ConsulClient::autopilotHealth)
                        .equals(List.of(new AutopilotServer(
                                self.nodeId(),
                                self.nodeName(),
                                SERVER + ":8300",
                                "alive",
                                true,
                                true,
                                true,
                                got(server, ConsulClient::self)
                                        .raft()
                                        .orElseThrow()
                                        .lastIndex()))));
        assertEquals(List.of(self.nodeId()), got(server, ConsulClient::raftIds));
    }

    @Test
    void joinsAClientThatKnewNoServerAndLetsItLeave() throws IOException {
        devServer();
        awaitLeader(http(SERVER));
        Running running = client(OTHER);
        Map<String, String> client = http(OTHER);
        Eventually.until(
                "a client that answers", () -> ask(client, ConsulClient::self) instanceof ApiAnswer.Ok<AgentSelf>);

        assertEquals("", got(client, ConsulClient::leader));
        assertInstanceOf(ApiAnswer.Refused.class, ask(client, ConsulClient::peers));
        assertFalse(got(client, ConsulClient::self).server());
        assertEquals(Optional.empty(), got(client, ConsulClient::self).raft());

        assertEquals(new ApiAnswer.Ok<>(""), ask(client, api -> api.join(SERVER + ":8301")));
        assertEquals(SERVER + ":8300", awaitLeader(client));
        assertEquals(2, got(client, ConsulClient::members).size());

        ApiAnswer<String> left = ask(client, api -> api.leave(Duration.ofSeconds(40)));
        running.await().exits(0);
        assertFalse(left instanceof ApiAnswer.Denied || left instanceof ApiAnswer.Refused, left.describe());
        Eventually.until(
                "the server to see that it left",
                () -> got(http(SERVER), ConsulClient::members).stream()
                        .anyMatch(member -> member.name().equals("node-2") && member.status() == Member.Status.LEFT));
    }

    @Test
    void saysWhyAnAgentCanNotBeJoined() throws IOException {
        devServer();
        awaitLeader(http(SERVER));

        ApiAnswer<String> answer = ask(http(SERVER), api -> api.join(SUBNET.address(99) + ":8301"));

        assertTrue(answer.describe().contains(SUBNET.address(99)), answer.describe());
        assertInstanceOf(ApiAnswer.Refused.class, answer);
    }

    @Test
    void asksAServerWithoutALeader() throws IOException {
        agent(SERVER, "{}", "-server", "-bootstrap-expect=3", "-client=" + SERVER, "-data-dir=" + home.resolve("data"));
        Map<String, String> server = http(SERVER);
        Eventually.until(
                "a server that answers", () -> ask(server, ConsulClient::self) instanceof ApiAnswer.Ok<AgentSelf>);

        assertEquals("", got(server, ConsulClient::leader));
        RaftStats raft = got(server, ConsulClient::self).raft().orElseThrow();
        assertEquals(List.of(), raft.configuration());
        assertEquals(Optional.empty(), raft.lastContact());
        assertEquals(0, raft.lastIndex());
        ApiAnswer.Refused<?> refused =
                assertInstanceOf(ApiAnswer.Refused.class, ask(server, ConsulClient::autopilotHealth));
        assertTrue(refused.text().contains("No cluster leader"), refused.describe());
    }

    /// The case of a lost quorum: what its configuration and log are must be known without any leader, also after the
    /// server was started anew.
    @Test
    void asksAServerThatLostItsPeersAndWasStartedAgain() throws IOException {
        String data = "-data-dir=" + home.resolve("data");
        String fast = "{\"performance\": {\"raft_multiplier\": 1}}";
        Map<String, String> server = http(SERVER);
        Running first = agent(SERVER, fast, "-server", "-bootstrap-expect=2", "-client=" + SERVER, data);
        Running peer = agent(
                OTHER,
                fast,
                "-server",
                "-bootstrap-expect=2",
                "-client=" + OTHER,
                "-data-dir=" + home.resolve("data-2"),
                "-retry-join=" + SERVER,
                "-retry-interval=1s");
        awaitLeader(server);
        List<RaftServer> whole = Eventually.value(
                () -> "two servers in the configuration",
                () -> Optional.of(configuration(server)).filter(configuration -> configuration.size() == 2));

        peer.close();
        Eventually.until(
                "the leader to step down",
                () -> got(server, ConsulClient::leader).isEmpty());
        assertEquals(whole, configuration(server));
        RaftStats before = got(server, ConsulClient::self).raft().orElseThrow();
        assertTrue(before.lastContact().isPresent(), before.toString());

        first.close();
        first.await();
        agent(SERVER, fast, "-server", "-bootstrap-expect=2", "-client=" + SERVER, data);
        Eventually.until(
                "the server to answer again", () -> ask(server, ConsulClient::self) instanceof ApiAnswer.Ok<AgentSelf>);

        assertEquals(whole, configuration(server));
        RaftStats after = got(server, ConsulClient::self).raft().orElseThrow();
        assertEquals(before.lastTerm(), after.lastTerm());
        assertEquals(before.lastIndex(), after.lastIndex());
        assertEquals(Optional.empty(), after.lastContact());
    }

    private static List<RaftServer> configuration(Map<String, String> server) {
        return got(server, ConsulClient::self).raft().orElseThrow().configuration();
    }

    @Test
    void asksByTlsInBothDirections() throws IOException {
        tls("ca", "create");
        tls("cert", "create", "-server", "-dc=dc1");
        tls("cert", "create", "-client", "-dc=dc1");
        agent(SERVER, """
                {"verify_incoming": true, "ca_file": "%1$s/consul-agent-ca.pem",
                 "cert_file": "%1$s/dc1-server-consul-0.pem", "key_file": "%1$s/dc1-server-consul-0-key.pem",
                 "ports": {"http": -1, "https": 8501, "grpc": -1}}
                """.formatted(home), "-dev", "-client=" + SERVER);
        Map<String, String> whole = new HashMap<>(Map.of(
                "CONSUL_HTTP_ADDR", "https://" + SERVER + ":8501",
                "CONSUL_CACERT", home + "/consul-agent-ca.pem",
                "CONSUL_CLIENT_CERT", home + "/dc1-client-consul-0.pem",
                "CONSUL_CLIENT_KEY", home + "/dc1-client-consul-0-key.pem",
                "CONSUL_TLS_SERVER_NAME", "server.dc1.consul"));

        assertEquals(SERVER + ":8300", awaitLeader(whole));
        assertUnreachable(whole, "CONSUL_TLS_SERVER_NAME", "not verified");
        assertUnreachable(whole, "CONSUL_CACERT", "certificat");
        // The end of the connection can be faster than the agent's reason.
        assertUnreachable(whole, "CONSUL_CLIENT_CERT", "https://" + SERVER);

        Map<String, String> unverified = new HashMap<>(whole);
        unverified.keySet().removeAll(List.of("CONSUL_TLS_SERVER_NAME", "CONSUL_CACERT"));
        unverified.put("CONSUL_HTTP_SSL_VERIFY", "false");
        assertEquals(SERVER + ":8300", got(unverified, ConsulClient::leader));

        Map<String, String> directory = new HashMap<>(whole);
        directory.remove("CONSUL_CACERT");
        Path authorities = Files.createDirectory(home.resolve("authorities"));
        Files.copy(home.resolve("consul-agent-ca.pem"), authorities.resolve("ca.pem"));
        directory.put("CONSUL_CAPATH", authorities.toString());
        assertEquals(SERVER + ":8300", got(directory, ConsulClient::leader));
    }

    private static void assertUnreachable(Map<String, String> whole, String without, String because) {
        Map<String, String> variables = new HashMap<>(whole);
        variables.remove(without);
        if (without.equals("CONSUL_CLIENT_CERT")) {
            variables.remove("CONSUL_CLIENT_KEY");
        }

        ApiAnswer<AgentSelf> answer = ask(variables, ConsulClient::self);

        assertInstanceOf(ApiAnswer.Unreachable.class, answer, without);
        assertTrue(answer.describe().contains(because), without + ": " + answer.describe());
    }

    private void tls(String... arguments) {
        consul.command("tls", arguments).in(home).run().exits(0);
    }

    @Test
    void namesTheRulesThatAreMissingWithoutAToken() throws IOException {
        agent(SERVER, """
                {"acl": {"enabled": true, "default_policy": "deny", "tokens": {"master": "root-token"}}}
                """, "-dev", "-client=" + SERVER);
        Map<String, String> without = http(SERVER);
        Map<String, String> with = new HashMap<>(without);
        Path file = Files.writeString(home.resolve("token"), "root-token\n");
        with.put("CONSUL_HTTP_TOKEN_FILE", file.toString());
        awaitLeader(without);
        Eventually.until(
                "the token to be known", () -> ask(with, ConsulClient::self) instanceof ApiAnswer.Ok<AgentSelf>);

        assertEquals(List.of(SERVER + ":8300"), got(without, ConsulClient::peers));
        assertEquals(
                new ApiAnswer.Denied<>("agent_prefix \"\" { policy = \"read\" }"), ask(without, ConsulClient::self));
        assertEquals(
                new ApiAnswer.Denied<>("node_prefix \"\" { policy = \"read\" }"), ask(without, ConsulClient::members));
        assertEquals(new ApiAnswer.Denied<>("operator = \"read\""), ask(without, ConsulClient::autopilotHealth));
        assertEquals(
                new ApiAnswer.Denied<>("agent_prefix \"\" { policy = \"write\" }"),
                ask(without, api -> api.join(OTHER)));
        assertEquals(
                new ApiAnswer.Denied<>("agent_prefix \"\" { policy = \"write\" }"),
                ask(without, api -> api.leave(Duration.ofSeconds(40))));
        assertEquals("node-1", got(with, ConsulClient::self).nodeName());
        assertEquals(1, got(with, ConsulClient::members).size());
        Map<String, String> unknown = new HashMap<>(without);
        unknown.put("CONSUL_HTTP_TOKEN", "11111111-1111-1111-1111-111111111111");
        assertEquals(new ApiAnswer.Denied<>("operator = \"read\""), ask(unknown, ConsulClient::autopilotHealth));
    }

    @Test
    void printsRulesThatConsulTakesInAPolicy() throws IOException {
        agent(SERVER, """
                {"acl": {"enabled": true, "tokens": {"master": "root-token"}}}
                """, "-dev", "-client=" + SERVER);
        List<String> rules = Stream.of(AclRule.values()).map(AclRule::text).toList();

        for (String rule : Stream.concat(rules.stream(), Stream.of(StateClient.KEYS.text()))
                .toList()) {
            String name = "-name=p" + Integer.toUnsignedString(rule.hashCode());
            Command create = consul.command(
                    "acl",
                    "policy",
                    "create",
                    "-http-addr=" + SERVER + ":8500",
                    "-token=root-token",
                    name,
                    "-rules=" + rule);
            Eventually.until("a policy with " + rule, () -> create.run().exitCode() == 0);
        }
    }

    @Test
    void namesTheKeyOfHttpConfigThatForbidsARequest() throws IOException {
        agent(SERVER, """
                {"http_config": {"allow_write_http_from": ["192.0.2.0/24"], "block_endpoints": ["/v1/operator"]}}
                """, "-dev", "-client=" + SERVER);
        Map<String, String> variables = http(SERVER);
        awaitLeader(variables);

        String write = ask(variables, api -> api.join(OTHER)).describe();
        String read = ask(variables, ConsulClient::autopilotHealth).describe();

        assertTrue(write.startsWith("http_config.allow_write_http_from forbids"), write);
        assertTrue(read.startsWith("http_config.block_endpoints forbids"), read);
    }
}

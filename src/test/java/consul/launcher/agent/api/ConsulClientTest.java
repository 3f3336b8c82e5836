package consul.launcher.agent.api;

import static consul.launcher.testkit.MockServers.reply;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.ConsulApiSettings.Address;
import consul.launcher.common.tls.TlsException;
import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Problem;
import consul.launcher.testkit.MockServers;
import consul.launcher.testkit.ScriptedServer;
import consul.launcher.watch.health.AgentObservation;
import consul.launcher.watch.health.ConditionProbe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.stream.Stream;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import mockwebserver3.RecordedRequest;
import mockwebserver3.SocketEffect;
import okhttp3.tls.HandshakeCertificates;
import okhttp3.tls.HeldCertificate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
final class ConsulClientTest {

    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final String RAFT_STATS = """
            {"Config": {"Datacenter": "dc1", "NodeName": "i-1", "NodeID": "id-1", "Server": true, "Version": "1.8.7",
                        "New": {}},
             "Member": {"Name": "i-1", "Addr": "10.0.0.1", "Port": 8301, "Status": 1,
                        "Tags": {"id": "id-1", "port": "8300", "role": "consul"}},
             "Stats": {"raft": {"applied_index": "90", "commit_index": "91", "last_contact": "%s",
                                "last_log_index": "%s", "last_log_term": "3", "last_snapshot_index": "%s",
                                "last_snapshot_term": "2",
                                "latest_configuration": "[{Suffrage:Voter ID:id-1 Address:10.0.0.1:8300} {Suffrage:Nonvoter ID:id-2 Address:[2001:db8::1]:8300}]",
                                "state": "Follower", "term": "7", "num_peers": "2"}}}
            """;

    private static final List<RaftServer> CONFIGURATION =
            List.of(new RaftServer("id-1", "10.0.0.1:8300", true), new RaftServer("id-2", "[2001:db8::1]:8300", false));

    private static final ExpectedNode ANY = new ExpectedNode(Optional.empty(), Path.of("/none"));

    @AutoClose
    private final ScriptedServer server = new ScriptedServer();

    private <T> T ask(Function<ConsulClient, T> question) {
        try {
            ConsulClient agent = new ConsulClient(
                    new Address.Tcp(false, "127.0.0.1", server.server.getPort(), "/proxy"),
                    settings(Map.of("CONSUL_HTTP_TOKEN", "a-token")),
                    PATIENCE);
            return question.apply(agent);
        } catch (TlsException e) {
            throw new AssertionError(e);
        }
    }

    private static ConsulApiSettings settings(Map<String, String> environment) {
        return ConsulApiSettings.from(new Environment(environment));
    }

    private <T> T got(String body, Function<ConsulClient, ApiAnswer<T>> question) {
        server.answers(200, body);
        ApiAnswer<T> answer = ask(question);
        if (answer instanceof ApiAnswer.Ok<T> ok) {
            return ok.value();
        }
        throw new AssertionError(answer.describe());
    }

    @Test
    void readsWhatAServerSaysOfItself() {
        assertEquals(
                new AgentSelf(
                        "i-1",
                        "id-1",
                        "dc1",
                        "1.8.7",
                        true,
                        new Member(
                                "i-1",
                                "10.0.0.1",
                                8301,
                                Member.Status.ALIVE,
                                Map.of("id", "id-1", "port", "8300", "role", "consul")),
                        Map.of(),
                        Optional.of(new RaftStats(
                                "Follower", 3, 100, 91, 90, Optional.of(Duration.ofMillis(1500)), CONFIGURATION))),
                got(RAFT_STATS.formatted("1.5s", "100", "50"), ConsulClient::self));
    }

    @ParameterizedTest
    @CsvSource({"100, 50, 100, 3", "0, 50, 50, 2", "50, 50, 50, 3"})
    void knowsItsLastEntryBehindASnapshotToo(String log, String snapshot, long index, long term) {
        RaftStats raft = got(RAFT_STATS.formatted("0", log, snapshot), ConsulClient::self)
                .raft()
                .orElseThrow();

        assertEquals(index, raft.lastIndex());
        assertEquals(term, raft.lastTerm());
    }

    @Test
    void readsTheMembersWithTheirTags() {
        List<Member> members = got("""
                [{"Name": "i-1", "Addr": "10.0.0.1", "Port": 8301, "Status": 1,
                  "Tags": {"role": "consul", "id": "id-1", "expect": "3"}, "ProtocolMin": 1},
                 {"Name": "i-2", "Addr": "10.0.0.2", "Port": 8301, "Status": 4, "Tags": {"role": "node", "id": ""}},
                 {"Name": "i-3", "Addr": "10.0.0.3", "Port": 8301, "Status": 99, "Tags": {}}]
                """, ConsulClient::members);

        assertEquals(
                new Member(
                        "i-1",
                        "10.0.0.1",
                        8301,
                        Member.Status.ALIVE,
                        Map.of("role", "consul", "id", "id-1", "expect", "3")),
                members.getFirst());
        assertTrue(members.get(0).isServer());
        assertFalse(members.get(1).isServer());
        assertEquals(Optional.of("id-1"), members.get(0).id());
        assertEquals(Optional.empty(), members.get(1).id());
        assertEquals(Member.Status.FAILED, members.get(1).status());
        assertEquals(Member.Status.NONE, members.get(2).status());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "", "[", "{}",
                "[{}]", "[{Suffrage:Voter ID:x}]", "[{Suffrage:Voter Address:a:1 ID:x}]",
                "[{Suffrage:Voter ID:x Address:a:1]", "[x {Suffrage:Voter ID:x Address:a:1}]"
            })
    void refusesAConfigurationThatItCanNotRead(String text) {
        server.answers(
                200,
                RAFT_STATS
                        .formatted("never", "11", "0")
                        .replaceFirst("\\[\\{Suffrage[^\"]*", Matcher.quoteReplacement(text)));

        assertTrue(refused(ask(ConsulClient::self)).describe().contains("latest_configuration"));
    }

    @ParameterizedTest
    @CsvSource({
        "10.0.0.1, /proxy/v1/agent/join/10.0.0.1",
        "[::1]:8301, /proxy/v1/agent/join/%5B%3A%3A1%5D%3A8301",
        "../leave, /proxy/v1/agent/join/..%2Fleave",
        "a b?c, /proxy/v1/agent/join/a%20b%3Fc"
    })
    void joinsWhatItIsToldToAndNothingElse(String address, String target) {
        server.answers(200, "");

        assertEquals(new ApiAnswer.Ok<>(""), ask(api -> api.join(address)));
        RecordedRequest request = server.request();
        assertEquals("PUT " + target, request.getMethod() + " " + request.getTarget());
        assertEquals("a-token", request.getHeaders().get("X-Consul-Token"));
    }

    /// Consul allows no other method for it.
    @Test
    void transfersLeadershipByPost() {
        assertEquals(true, got("{\"Success\": true}", ConsulClient::transferLeader));
        assertEquals(false, got("{\"Success\": false}", ConsulClient::transferLeader));
        RecordedRequest request = server.request();
        assertEquals("POST /proxy/v1/operator/raft/transfer-leader", request.getMethod() + " " + request.getTarget());
    }

    @ParameterizedTest
    @ValueSource(ints = {404, 405})
    void passesOnWhatAnOlderConsulSaysThatDoesNotHaveTheCall(int status) {
        server.answers(status, "method POST not allowed");

        ApiAnswer.Refused<Boolean> refused = refused(ask(ConsulClient::transferLeader));
        assertEquals(status, refused.status());
    }

    @SuppressWarnings("unchecked")
    private static <T> ApiAnswer.Refused<T> refused(ApiAnswer<T> answer) {
        return assertInstanceOf(ApiAnswer.Refused.class, answer);
    }

    static Stream<Arguments> questions() {
        List<Function<ConsulClient, ApiAnswer<?>>> questions = List.of(
                ConsulClient::peers,
                ConsulClient::self,
                ConsulClient::nodeId,
                ConsulClient::members,
                ConsulClient::servers,
                ConsulClient::autopilotHealth,
                ConsulClient::transferLeader);
        List<String> bodies = List.of(
                "",
                "null",
                "{}",
                "[",
                "[1]",
                "[{}]",
                "[{\"Name\": \"i-1\"}",
                "{\"Servers\": null}",
                "[" + "1,".repeat(500_000) + "1]",
                "[" + "[],".repeat(1_000_000) + "[]]",
                "{\"Config\": {\"NodeID\": \"x\"}, \"Servers\": [" + "{},".repeat(1_000_000) + "{}]}",
                "[" + "\"\",".repeat(1_000_000) + "1]",
                "{\"Servers\": [{}], \"Index\": 1}",
                "<html>Sign in</html>",
                "{\"Config\": {}}",
                "[".repeat(100_000));
        return questions.stream().flatMap(question -> bodies.stream().map(body -> Arguments.of(question, body)));
    }

    @ParameterizedTest
    @MethodSource("questions")
    void refusesWhatConsulDoesNotAnswer(Function<ConsulClient, ApiAnswer<?>> question, String body) {
        server.answers(200, body);

        ApiAnswer<?> answer = ask(question);

        assertInstanceOf(ApiAnswer.Refused.class, answer, answer.describe());
        assertTrue(answer.describe().contains("not what Consul answers"), answer.describe());
    }

    /// An agent that doesn't answer may be leaving; one that was never reached isn't.
    @ParameterizedTest
    @ValueSource(strings = {"no connection", "closed at once", "silence"})
    void tellsWhatWasNotSentFromWhatWasNotAnswered(String what) {
        boolean sent = what.equals("silence");
        if (what.equals("no connection")) {
            server.close();
        }
        server.answers(new MockResponse.Builder()
                .onResponseStart(sent ? SocketEffect.Stall.INSTANCE : new SocketEffect.CloseSocket()));

        ApiAnswer<String> left = ask(api -> api.leave(sent ? Duration.ofMillis(300) : PATIENCE));

        assertEquals(sent, assertInstanceOf(ApiAnswer.Unreachable.class, left).sent(), left.describe());
    }

    static Stream<Arguments> ids(@TempDir Path data) throws IOException {
        Path none = Files.createDirectory(data.resolve("none"));
        Path long_ = Files.createDirectory(data.resolve("long"));
        Files.writeString(data.resolve("node-id"), "AB-1\n");
        Files.writeString(long_.resolve("node-id"), "ab-1".repeat(1000));
        return Stream.of(
                Arguments.of(new ExpectedNode(Optional.empty(), data), "ab-1", ""),
                Arguments.of(new ExpectedNode(Optional.of("AB-1"), none), "ab-1", ""),
                Arguments.of(new ExpectedNode(Optional.of("ab-1"), none), "ab-2", "this launcher's agent has ab-1"),
                Arguments.of(new ExpectedNode(Optional.empty(), data), "ab-2", "node-id has another one"),
                Arguments.of(new ExpectedNode(Optional.empty(), none), "ab-1", "there is no " + none),
                Arguments.of(new ExpectedNode(Optional.empty(), long_), "ab-1", "holds no node id"));
    }

    /// By the node id, as Consul reads it.
    @ParameterizedTest
    @MethodSource("ids")
    void knowsTheAgentThatTheLauncherStarted(ExpectedNode own, String nodeId, String why) {
        String self = "{\"Config\": {\"NodeID\": \"" + nodeId + "\"}}";
        server.answers(200, self);
        server.answers(200, self);
        server.answers(200, "");
        ConsulClient api = own(false, server.server, Map.of(), own, _ -> {});
        ApiAnswer<String> id = api.nodeId();
        ApiAnswer<String> left = api.leave(PATIENCE);

        assertEquals(why.isEmpty(), id instanceof ApiAnswer.Ok, id.describe());
        assertTrue(id.describe().contains(why), id.describe());
        assertEquals(why.isEmpty() ? 3 : 2, server.count(), left.describe());
    }

    private static ConsulClient own(
            boolean https,
            MockWebServer at,
            Map<String, String> environment,
            ExpectedNode node,
            Consumer<Problem> problems) {
        return ConsulClient.own(
                ApiLocation.fixed(new Address.Tcp(https, https ? "localhost" : "127.0.0.1", at.getPort())),
                settings(environment),
                node,
                PATIENCE,
                problems);
    }

    /// From a client that knows no server.
    @Test
    void takesAnErrorForNoLeader() {
        server.answers(500, "No known Consul servers");
        server.answers(200, "<html>Sign in</html>");

        assertEquals(new ApiAnswer.Ok<>(""), ask(ConsulClient::leader));
        assertTrue(ask(ConsulClient::leader).describe().contains("not what Consul answers"));
    }

    @Test
    void looksAtAnAgentWithoutAToken() throws InterruptedException {
        server.answers(200, "\"10.0.0.1:8300\"");

        assertTrue(AgentObservation.of(ask(ConsulClient::leader)).hasLeader());

        RecordedRequest leader = server.request();
        assertEquals("/proxy/v1/status/leader", leader.getTarget());
        assertNull(leader.getHeaders().get("X-Consul-Token"));
    }

    /// A gossip pool whose last members are servers, with the tags that Consul sets.
    private static String pool(int clients, int servers) {
        List<String> members = new ArrayList<>();
        for (int i = 0; i < clients + servers; i++) {
            members.add("""
                    {"Name":"i-%017d","Addr":"10.0.%d.%d","Port":8301,"Tags":{"acls":"1","ap":"default",
                    "build":"1.21.0:4e96098f","dc":"dc1","id":"%036d","role":"%s","segment":"","vsn":"2","vsn_max":"3",
                    "vsn_min":"2"},"Status":1,"ProtocolMin":1,"ProtocolMax":5,"ProtocolCur":2,"DelegateMin":2,
                    "DelegateMax":5,"DelegateCur":4}""".formatted(i, i / 256, i % 256, i, i < clients ? "node" : "consul"));
        }
        return members.toString();
    }

    @Test
    void readsAListThatIsLargerThanADocumentMayBe() {
        assertEquals(15_003, got(pool(15_000, 3), ConsulClient::members).size());
    }

    @Test
    void keepsOnlyTheServersOfThePool() {
        List<Member> servers = got(pool(5000, 3), ConsulClient::servers);

        assertEquals(3, servers.size());
        assertTrue(servers.stream().allMatch(Member::isServer));
    }

    @Test
    void tellsAPoolWithoutServersFromADenial() {
        assertEquals(List.of(), got(pool(1, 0), ConsulClient::servers));

        server.answers(200, "[]");
        assertInstanceOf(ApiAnswer.Denied.class, ask(ConsulClient::servers));
    }

    @Test
    void takesAListThatIsCutOffForNoAnswer() {
        server.answers(new MockResponse.Builder().body(pool(100, 3)).onResponseBody(new SocketEffect.CloseSocket()));

        assertInstanceOf(ApiAnswer.Unreachable.class, ask(ConsulClient::members));
    }

    @Test
    void takesAHostThatNoUrlCanHoldForUnreachable() throws TlsException {
        ConsulClient agent = new ConsulClient(new Address.Tcp(true, "a..b", 1), settings(Map.of()), PATIENCE);

        assertInstanceOf(ApiAnswer.Unreachable.class, agent.leader());
    }

    @ParameterizedTest
    @ValueSource(ints = {404, 501, 502})
    void quotesNoPageOfAnotherProgram(int status) {
        server.answers(status, "no route; your token is beef");

        assertEquals("HTTP " + status, ask(ConsulClient::peers).describe());
    }

    @Test
    void shortensWhatARefusalSays() {
        server.answers(503, "x".repeat(10_000));

        String text = ask(ConsulClient::peers).describe();

        assertTrue(text.startsWith("HTTP 503 xxx") && text.length() < 420, text);
    }

    @Test
    void namesTheAddressThatDoesNotAnswer() {
        server.close();

        String text = ask(ConsulClient::leader).describe();

        assertTrue(text.startsWith("no answer from " + server.url() + "/proxy: "), text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            [{'ID':'id-1','Voter':true,'Healthy':true,'SerfStatus':'alive'}] |
            [{'ID':'id-1','Voter':true,'Healthy':false,'SerfStatus':'failed'}] | this server is a voter, but not healthy: serf status failed
            [{'ID':'id-1','Voter':false,'Healthy':true,'SerfStatus':'alive'}] | this server is not a voter yet
            [{'ID':'other','Voter':true,'Healthy':true,'SerfStatus':'alive'}] | this agent is not a server in the raft configuration
            # in the first seconds after an election.
            null | autopilot has no health data yet, as in the first seconds after an election
            []   | autopilot has no health data yet, as in the first seconds after an election
            """)
    void isAHealthyVoterWhereAutopilotSaysSo(String servers, @Nullable String why) {
        server.answers(200, RAFT_STATS.formatted("10ms", 91, 0));
        server.answers(429, "{\"Healthy\": false, \"Servers\": " + servers.replace('\'', '"') + "}");

        assertEquals(Optional.ofNullable(why), ask(ConsulClientTest::problemOfVote));
    }

    @Test
    void isNoHealthyVoterBeforeTheLeaderReplicatesToIt() {
        server.answers(200, RAFT_STATS.replace("\"91\"", "\"0\"").formatted("10ms", 91, 0));
        server.answers(200, """
                {"Healthy": true, "Servers": [{"ID": "id-1", "Voter": true, "Healthy": true, "SerfStatus": "alive"}]}
                """);

        assertEquals(
                Optional.of("this server is a voter, but the leader doesn't replicate to it yet"),
                ask(ConsulClientTest::problemOfVote));
    }

    /// A token is often made by help of the agent that is to start.
    @Test
    void readsTheTokenWhenItsFileAppearsAndChanges(@TempDir Path home) throws Exception {
        Path file = home.resolve("token");
        List<String> problems = new ArrayList<>();
        var environment = Map.of("CONSUL_HTTP_TOKEN_FILE", file.toString());
        ConsulClient agent = own(false, server.server, environment, ANY, problem -> problems.add(problem.line()));
        assertNull(sent(agent));
        assertNull(sent(agent));
        assertEquals(1, problems.size(), problems::toString);

        Files.writeString(file, "first\n");
        assertEquals("first", sent(agent));

        Files.writeString(home.resolve("new"), "other\n");
        Files.move(home.resolve("new"), file, StandardCopyOption.REPLACE_EXISTING);
        assertEquals("other", sent(agent));
        assertEquals(1, problems.size(), problems::toString);
    }

    private @Nullable String sent(ConsulClient agent) {
        server.answers(200, "[]");
        agent.members();
        return server.request().getHeaders().get("X-Consul-Token");
    }

    /// A CA that isn't there yet, and one that is renewed with the server's certificate.
    @Test
    void readsTheAuthorityWhenItAppearsAndRotates(@TempDir Path home) throws Exception {
        HeldCertificate.Builder authority = new HeldCertificate.Builder().addSubjectAlternativeName("localhost");
        HeldCertificate old = authority.build();
        HeldCertificate renewed = authority.build();
        try (MockWebServer first = https(old);
                MockWebServer second = https(renewed)) {
            for (String variable : List.of("CONSUL_CACERT", "CONSUL_CAPATH")) {
                Path directory = Files.createDirectories(home.resolve(variable));
                Path file = directory.resolve("ca.pem");
                var environment = Map.of(variable, (variable.equals("CONSUL_CACERT") ? file : directory).toString());
                ConsulClient atFirst = own(true, first, environment, ANY, _ -> {});
                ConsulClient atSecond = own(true, second, environment, ANY, _ -> {});
                assertInstanceOf(ApiAnswer.Unreachable.class, atFirst.leader());
                Files.writeString(file, old.certificatePem());
                assertEquals(new ApiAnswer.Ok<>("10.0.0.1:8300"), atFirst.leader());
                assertInstanceOf(ApiAnswer.Unreachable.class, atSecond.leader());

                Files.writeString(file, "-----BEGIN CERTIFICATE-----\nhalf");
                assertEquals(new ApiAnswer.Ok<>("10.0.0.1:8300"), atFirst.leader(), "the old one is still good");

                Files.writeString(file, renewed.certificatePem());
                assertEquals(new ApiAnswer.Ok<>("10.0.0.1:8300"), atSecond.leader());
            }
        }
    }

    @Test
    void wantsAClientsCertificateWithItsKey() {
        ConsulApiSettings half = settings(Map.of("CONSUL_CLIENT_CERT", "/cert.pem"));

        TlsException e = assertThrows(
                TlsException.class, () -> new ConsulClient(new Address.Tcp(true, "localhost", 1), half, PATIENCE));
        assertTrue(String.valueOf(e.getMessage()).contains("belong together"), e::toString);
    }

    private static MockWebServer https(HeldCertificate certificate) throws IOException {
        MockWebServer secure = MockServers.create();
        secure.useHttps(new HandshakeCertificates.Builder()
                .heldCertificate(certificate)
                .build()
                .sslSocketFactory());
        secure.setDispatcher(MockServers.answering(_ -> reply(200, "\"10.0.0.1:8300\"")));
        secure.start();
        return secure;
    }

    private static Optional<String> problemOfVote(ConsulClient client) {
        ApiAnswer<Optional<String>> vote = ConditionProbe.problemOfVote(client);
        return vote instanceof ApiAnswer.Ok(Optional<String> problem) ? problem : Optional.of(vote.describe());
    }
}

package consul.launcher.agent.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.variable.Environment;
import consul.launcher.testkit.Answers;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Subnet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// What a real Consul logs while the launcher polls it with a token that lacks a rule.
final class DeniedRequestsConsulIT {

    private static final String MANAGEMENT = UUID.randomUUID().toString();
    private static final String TOKEN = UUID.randomUUID().toString();
    private static final String NODE_ID = UUID.randomUUID().toString();
    private static final int POLLS = 5;

    /// A request that polls repeat, with the narrowest rule that allows it.
    @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
    enum Poll {
        HEALTH("/v1/operator/autopilot/health", "operator = \"read\"", ConsulClient::autopilotHealth),
        SELF("/v1/agent/self", "agent \"own\" { policy = \"read\" }", ConsulClient::self),
        CLUSTER_ID(
                "/v1/kv/",
                "key \"consul-launcher/cluster\" { policy = \"read\" }",
                agent -> new StateClient(agent).key(StateClient.CLUSTER_ID, /* stale= */ false)),
        SERVICE(
                "/v1/agent/service/register",
                "service \"consul-snapshot\" { policy = \"write\" }\nagent \"own\" { policy = \"read\" }",
                agent -> new SnapshotService(agent, InstantSource.system()).show(Instant.EPOCH, ""));

        private final String path;
        private final String rule;
        private final Function<ConsulClient, ApiAnswer<?>> request;

        Poll(String path, String rule, Function<ConsulClient, ApiAnswer<?>> request) {
            this.path = path;
            this.rule = rule;
            this.request = request;
        }
    }

    private final String address = Subnet.reserve().address(1);

    @TempDir
    private Path home;

    @AutoClose
    private Running server;

    /// These have errors, since Consul doesn't know the management token at first.
    private int linesOfStart;

    @BeforeEach
    void start() throws IOException {
        Path configuration = Files.writeString(home.resolve("acl.json"), """
                {"acl": {"enabled": true, "default_policy": "deny", "tokens": {"master": "%s"}},
                 "node_name": "own", "node_id": "%s"}""".formatted(MANAGEMENT, NODE_ID));
        server = RealConsul.find()
                .command("agent", "-dev", "-bind=" + address, "-client=" + address, "-config-file=" + configuration)
                .to(home.resolve("log"))
                .start();
        Eventually.until(
                () -> "a policy: " + server,
                () -> acl().writePolicy(Optional.empty(), "own", "") instanceof ApiAnswer.Ok);
        linesOfStart = Files.readAllLines(home.resolve("log")).size();
    }

    @ParameterizedTest
    @EnumSource
    void isDeniedOnceAndWorksAsSoonAsTheTokenHasTheRule(Poll poll) throws IOException {
        createToken();
        // A change is sent only to an agent that has named itself.
        allow(poll == Poll.SERVICE ? Poll.SELF.rule : "");
        ConsulClient agent = open(TOKEN);

        for (int i = 0; i < POLLS; i++) {
            assertInstanceOf(ApiAnswer.Denied.class, poll.request.apply(agent));
        }
        allow(poll.rule);

        Eventually.until(
                () -> poll.request.apply(agent).describe(), () -> poll.request.apply(agent) instanceof ApiAnswer.Ok);
        assertEquals(1, errorsAbout(poll.path));
    }

    @Test
    void costsNoSecondErrorWhileTheTokenIsUnknown() throws IOException {
        ConsulClient agent = open(TOKEN);
        allow(Poll.SELF.rule);

        for (int i = 0; i < POLLS; i++) {
            assertInstanceOf(ApiAnswer.Denied.class, agent.self());
        }
        createToken();

        assertInstanceOf(ApiAnswer.Ok.class, agent.self());
        assertEquals(POLLS, errorsAbout("/v1/agent/self") + errorsAbout("/v1/internal/acl/authorize"));
    }

    private long errorsAbout(String path) throws IOException {
        return Files.readAllLines(home.resolve("log")).stream()
                .skip(linesOfStart)
                .filter(line -> line.contains("Request error") && line.contains(path))
                .count();
    }

    private void createToken() {
        assertInstanceOf(ApiAnswer.Ok.class, acl().createToken(TOKEN, "own"));
    }

    private void allow(String rules) {
        Optional<String> id = Answers.value(acl().policies()).stream()
                .filter(AclClient.Entry::isManaged)
                .map(AclClient.Entry::id)
                .findFirst();
        assertInstanceOf(ApiAnswer.Ok.class, acl().writePolicy(id, "own", rules));
    }

    private AclClient acl() {
        return new AclClient(open(MANAGEMENT));
    }

    private ConsulClient open(String token) {
        return ConsulClient.own(
                ApiLocation.fixed(new ConsulApiSettings.Address.Tcp(false, address, 8500)),
                ConsulApiSettings.from(new Environment(Map.of("CONSUL_HTTP_TOKEN", token))),
                new ExpectedNode(Optional.of(NODE_ID), home, Optional.of("own")),
                Eventually.PATIENCE,
                _ -> {});
    }
}

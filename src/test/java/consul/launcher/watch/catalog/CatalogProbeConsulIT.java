package consul.launcher.watch.catalog;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.ExpectedNode;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Problem;
import consul.launcher.testkit.Answers;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What one observation shows of real agents, without the minutes for which a difference must last.
@Tag("slow")
final class CatalogProbeConsulIT extends CatalogFaults {

    private static final Pattern NODE_ID = Pattern.compile("flag -node-id=(\\S+)");

    private final Map<LocalAgent, ConsulClient> clients = new ConcurrentHashMap<>();

    CatalogProbeConsulIT() {
        super("exec");
    }

    @Override
    void awaitFault(LocalCluster cluster, LocalAgent client, String difference, String remedy) {
        Problem found = LocalCluster.value(
                () -> difference + " in " + observe(client),
                () -> match(client)
                        .difference()
                        .filter(problem -> problem.what().contains(difference)));
        assertTrue(found.remedy().contains(remedy), found::line);
    }

    @Override
    void awaitMatch(LocalCluster cluster, LocalAgent client) {
        LocalCluster.until(
                () -> "a match, not " + observe(client), () -> match(client).matches());
    }

    @Test
    void matchesAServerAndItsSidecarProxyJustAfterARegistration() {
        LocalAgent server = plain.agents().getFirst();
        awaitMatch(plain, server);

        assertEquals(200, server.put("/v1/agent/service/register", json(WITH_SIDECAR)));

        CatalogObservation seen = Answers.value(observe(server));
        assertEquals(Set.of("a/b~c", "a/b~c-sidecar-proxy"), seen.services());
        assertEquals(Set.of(), seen.differences());
        String said = plain.ask(server, "doctor").exits(0).stdout();
        assertTrue(said.contains("catalog     ok"), said);
    }

    @Test
    void comparesOnlyTheServicesThatTheTokenMayRead() {
        Token narrow = createToken(OF_ONE_SERVICE);
        LocalAgent client = startWithAcls(31, narrow.secret(), createToken(ofAgents("")));
        register(client, "open");
        register(client, "secret");

        awaitMatch(withAcls, client);

        assertEquals(Set.of("open-1"), Answers.value(observe(client)).services());
    }

    @Test
    void knowsNothingOfANodeThatTheTokenMayNotRead() {
        Token blind = createToken("agent_prefix '' { policy = 'read' } service_prefix '' { policy = 'read' }");
        LocalAgent client = start(
                withAcls,
                32,
                blind.secret(),
                acls("deny", "agent = '" + createToken(ofAgents("")).secret() + "'"));
        register(client, "hidden");

        assertInstanceOf(ApiAnswer.Denied.class, observe(client));
    }

    @Test
    void knowsNothingIfTheTokenMayReadOnlyTheServersNodes() {
        String server = withAcls.agents().getFirst().spec().id();
        String rules =
                "agent_prefix '' { policy = 'read' } service_prefix '' { policy = 'read' } node '%s' { policy = 'read' }"
                        .formatted(server);
        Token narrow = createToken(rules);
        String agentToken = createToken(ofAgents("")).secret();
        LocalAgent client = start(withAcls, 37, narrow.secret(), acls("deny", "agent = '" + agentToken + "'"));
        register(client, "hidden");

        assertInstanceOf(ApiAnswer.Denied.class, observe(client));
    }

    @Test
    void knowsNothingIfOnlyTheServersHaveAcls() {
        assertInstanceOf(ApiAnswer.Denied.class, observe(start(withAcls, 33, "")));
    }

    /// A client without `default_policy` allows everything.
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            34 | agent_prefix '' { policy = 'read' }
            35 | node_prefix '' { policy = 'read' }
            """)
    void knowsNothingIfTheClientAllowsWhatTheServersDeny(int number, String rules) {
        String agentToken = createToken(ofAgents("")).secret();
        String acls = acls("allow", "agent = '" + agentToken + "'");
        LocalAgent client = start(withAcls, number, createToken(rules).secret(), acls);
        register(client, "hidden");

        awaitUnknown(client);
    }

    @Test
    void knowsNothingIfTheClientDeniesWhatTheServersAllow(@TempDir Path directory) {
        try (LocalCluster lax = LocalCluster.ofBuiltLauncher(directory, List.of(subnet.address(13)))) {
            formWithAcls(lax, 13, "allow");
            Token blind = createToken(lax.agents().getFirst(), "node_prefix '' { policy = 'read' }");
            LocalAgent client = start(lax, 36, blind.secret(), acls("deny", ""));
            register(client, "hidden");

            awaitUnknown(client);
        }
    }

    /// For its first seconds, a client of Consul 1.8 is in the legacy ACL mode, where it has the servers' policy.
    private void awaitUnknown(LocalAgent client) {
        LocalCluster.until(() -> "a denial, not " + observe(client), () -> observe(client) instanceof ApiAnswer.Denied);
    }

    private CatalogMatch match(LocalAgent agent) {
        return observe(agent) instanceof ApiAnswer.Ok(CatalogObservation seen)
                ? CatalogMatch.UNKNOWN.after(seen, Instant.EPOCH)
                : CatalogMatch.UNKNOWN;
    }

    /// A new probe each time, since one that was denied skips observations.
    private ApiAnswer<CatalogObservation> observe(LocalAgent agent) {
        ConsulClient client = clients.computeIfAbsent(agent, CatalogProbeConsulIT::connect);
        return new CatalogProbe(client, new ExpectedNode(derivedNodeId(agent), agent.data()), Instant::now).observe();
    }

    private static ConsulClient connect(LocalAgent agent) {
        var address = new ConsulApiSettings.Address.Tcp(false, agent.spec().address(), 8500);
        ConsulApiSettings settings = ConsulApiSettings.from(new Environment(agent.environment()));
        return Unchecked.io(() -> new ConsulClient(address, settings, Eventually.PATIENCE));
    }

    /// An id that the launcher passes as a flag isn't in the data directory.
    private static Optional<String> derivedNodeId(LocalAgent agent) {
        return NODE_ID.matcher(agent.log()).results().map(flag -> flag.group(1)).findFirst();
    }
}

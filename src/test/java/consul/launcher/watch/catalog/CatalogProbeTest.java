package consul.launcher.watch.catalog;

import static consul.launcher.testkit.MockServers.reply;
import static consul.launcher.watch.catalog.CatalogFaults.json;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ExpectedNode;
import consul.launcher.agent.api.Member;
import consul.launcher.testkit.Answers;
import consul.launcher.testkit.FakeAgent;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import mockwebserver3.MockResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class CatalogProbeTest {

    private static final String SELF = "/v1/agent/self";
    private static final String SERVICES = "/v1/agent/services";
    private static final String AUTHORIZE = "/v1/internal/acl/authorize";
    private static final String ALLOWED = json("[{'Allow': true}]");
    private static final String NOT_ALLOWED = json("[{'Allow': false}]");
    private static final String WITHOUT_NODE = json("{'Node': null, 'Services': null}");
    private static final String WEB = json("{'web': {'ID': 'web'}}");
    private static final String WITHOUT_SERVICES =
            json("{'Node': {'ID': 'id-1', 'Meta': {'ID': 'x'}}, 'Services': null}");

    @AutoClose
    private final FakeAgent agent = new FakeAgent("1", 1);

    private final String entry = "/v1/catalog/node-services/" + agent.name;
    private Instant now = Instant.EPOCH;
    private final CatalogProbe probe = probeOf(agent.id);

    @BeforeEach
    void matchTheCatalog() {
        agent.members = List.of(agent.as(Member.Status.ALIVE));
        agent.keys.put(SERVICES, "{}");
        agent.keys.put(entry, WITHOUT_SERVICES);
        agent.keys.put(
                "/v1/health/node/" + agent.name, json("[{'Status': 'passing', 'CreateIndex': 1, 'ModifyIndex': 1}]"));
        agent.keys.put("/v1/catalog/service/consul", "[{}]");
    }

    @Test
    void readsTwiceAtTheServersOrThriceIfSomethingDiffers() {
        assertEquals(Set.of(), differences());
        assertEquals(2, agent.asked.size() - agent.asked("/v1/agent/"));

        agent.asked.clear();
        agent.keys.put(SERVICES, WEB);
        assertEquals(Set.of(new Difference(Difference.Kind.MISSING_SERVICE, "web")), differences());
        assertEquals(3, agent.asked.size() - agent.asked("/v1/agent/"));
        assertEquals(0, agent.asked("/v1/agent/members"));
    }

    @Test
    void ignoresAServiceThatIsRemovedDuringTheObservation() {
        agent.next.put(SERVICES, reply(200, WEB));

        assertEquals(Set.of(), differences());
    }

    @Test
    void knowsNothingOfAServiceThatTheLeaderMayHaveHidden() {
        filterEntryTo(WITHOUT_SERVICES);
        agent.keys.put(SERVICES, WEB);

        assertInstanceOf(ApiAnswer.Denied.class, probe.observe());
    }

    @Test
    void knowsNothingOfANodeThatTheLeaderHasFilteredOut() {
        filterEntryTo(WITHOUT_NODE);

        assertInstanceOf(ApiAnswer.Denied.class, probe.observe());
    }

    @Test
    void callsANodeMissingOnlyIfTheTokenMayReadIt() {
        agent.denied.add(SELF);
        agent.keys.put(entry, WITHOUT_NODE);

        agent.keys.put(AUTHORIZE, ALLOWED);
        assertEquals(Set.of(Difference.SERF_HEALTH), differences());

        agent.keys.put(AUTHORIZE, NOT_ALLOWED);
        assertInstanceOf(ApiAnswer.Denied.class, probe.observe());
    }

    @Test
    void asksOnlyOnceForADescriptionThatIsDenied() {
        agent.denied.add(SELF);
        agent.keys.put(SERVICES, WEB);

        assertEquals(1, differences().size());
        assertEquals(1, differences().size());
        assertEquals(1, agent.asked(SELF));
    }

    @Test
    void repeatsADeniedRequestAtAHostNameOnlyOnceItIsAllowed() {
        var expected = new ExpectedNode(Optional.of(agent.id), Path.of("unused"));
        var named = new CatalogProbe(agent.own(expected, "agent.test"), expected, () -> now);
        agent.denied.add(SELF);
        agent.keys.put(AUTHORIZE, NOT_ALLOWED);
        for (int i = 0; i < 20; i++) {
            assertInstanceOf(ApiAnswer.Denied.class, named.observe());
        }
        assertEquals(1, agent.asked(SELF));

        agent.denied.clear();
        agent.keys.put(AUTHORIZE, ALLOWED);
        assertTrue(Stream.generate(named::observe).limit(20).anyMatch(ApiAnswer.Ok.class::isInstance));
    }

    @Test
    void triesUnknownTokensLessAndLessOften() {
        agent.denied.add("/");
        for (int i = 0; i < 40; i++) {
            now = now.plusSeconds(42);
            assertInstanceOf(ApiAnswer.Denied.class, probe.observe());
        }

        assertTrue(agent.asked.size() <= 20, agent.asked::toString);
    }

    @Test
    void knowsNothingIfAnotherAgentAnswers() {
        assertInstanceOf(ApiAnswer.Foreign.class, probeOf("another").observe());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "[]", "<html>", "{\"Node\": {\"ID\": \"id-1\"}, \"Services\": ["})
    void knowsNothingFromADamagedAnswer(String text) {
        agent.keys.put(entry, text);

        assertInstanceOf(ApiAnswer.Refused.class, probe.observe());
    }

    private void filterEntryTo(String body) {
        MockResponse filtered = reply(200, body)
                .newBuilder()
                .addHeader("X-Consul-Results-Filtered-By-ACLs", "true")
                .build();
        agent.onAsked = _ -> agent.next.put(entry + "?leader", filtered);
    }

    private Set<Difference> differences() {
        return Answers.value(probe.observe()).differences();
    }

    private CatalogProbe probeOf(String nodeId) {
        var expected = new ExpectedNode(Optional.of(nodeId), Path.of("unused"));
        return new CatalogProbe(agent.own(expected), expected, () -> now);
    }
}

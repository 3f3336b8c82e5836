package consul.launcher.agent.servers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Member;
import consul.launcher.testkit.Answers;
import consul.launcher.testkit.FakeAgent;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConsulAgentsTest {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    @AutoClose
    private final FakeAgent own = new FakeAgent("a", 1);

    @AutoClose
    private final FakeAgent other = new FakeAgent("b", 2);

    private final ConsulClient agent = own.open();
    private final ConsulAgents agents = new ConsulAgents(
            agent, host -> host.equals(other.ip) ? other.open() : other.open().at("127.0.0.99"));

    ConsulAgentsTest() {
        own.configuration = List.of(own.asVoter(), other.asVoter());
        other.configuration = own.configuration;
    }

    private ApiAnswer<AgentReport> ask() {
        return agents.ask(Set.of(other.ip), LIMIT).getOrDefault(other.ip, new ApiAnswer.Unreachable<>("", false));
    }

    private static AgentReport report(ApiAnswer<AgentReport> answer) {
        return Answers.value(answer);
    }

    @Test
    void tellsWhatAServerHolds() {
        other.leader = own.raftAddress();
        AgentReport report = report(ask());

        assertEquals("i-0000000b", report.name());
        assertEquals("id-b", report.raftId());
        assertEquals("10.0.0.2:8300", report.address());
        assertEquals(own.configuration, report.raft().configuration());
        assertEquals(100, report.raft().lastIndex());
        assertEquals("10.0.0.1:8300", report.leader());
        assertEquals("i-0000000a", report(agents.self()).name());
    }

    @Test
    void tellsBlankServersAndClientsFromHolders() {
        other.configuration = List.of();
        assertTrue(report(ask()).raft().hasNoData());

        other.isServer = false;
        assertTrue(report(ask()).raft().hasNoData());
        assertEquals("", report(ask()).raftId());
    }

    @Test
    void keepsApartWhichServerRefusesAndWhichIsNotThere() {
        other.denied.add("/v1/agent/self");
        assertEquals(new ApiAnswer.Denied<AgentReport>("agent_prefix \"\" { policy = \"read\" }"), ask());
        other.down = true;
        assertInstanceOf(ApiAnswer.Refused.class, ask());
        assertInstanceOf(
                ApiAnswer.Unreachable.class,
                agents.ask(Set.of("10.0.0.9"), LIMIT).get("10.0.0.9"));
        assertEquals(Map.of(), agents.ask(Set.of(), LIMIT));
    }

    @ParameterizedTest
    @CsvSource({
        "stack-17, i-0000000d, i-0000000d",
        "i-0000000b, i-0000000d, i-0000000d",
        "i-0000000b, nonsense, i-0000000b",
        "stack-17, '', stack-17"
    })
    void knowsAnInstanceByMetadataBeforeTheName(String name, String metadata, String known) {
        Member member = other.as(Member.Status.ALIVE);
        AgentSelf self = new AgentSelf(
                name, "id-b", "dc1", "1.8.7", true, member, Map.of("instance-id", metadata), Optional.empty());

        assertEquals(known, AgentReport.of(self, "").name());
    }

    @ParameterizedTest
    @CsvSource({"id-b, i-0000000d", "id-of-a-namesake, ''"})
    void believesTheCatalogOnlyForTheSameNodeId(String id, String instance) {
        own.keys.put(
                "/v1/catalog/node/" + other.name,
                "{\"Node\": {\"ID\": \"" + id + "\", \"Meta\": {\"instance-id\": \"i-0000000d\"}}}");

        assertEquals(
                instance,
                agents.registeredInstance(other.as(Member.Status.FAILED)).orElse(""));
    }

    @Test
    void asksOnlySoManyOfThousandsAtOnce() {
        AtomicInteger waiting = new AtomicInteger();
        ConsulAgents silent = new ConsulAgents(agent, _ -> {
            waiting.incrementAndGet();
            assertThrows(InterruptedException.class, new CountDownLatch(1)::await);
            throw new IllegalStateException("given up");
        });
        List<String> addresses =
                IntStream.range(0, 5000).mapToObj(i -> "host-" + i).toList();

        assertEquals(Map.of(), silent.ask(addresses, Duration.ofSeconds(1)));

        assertTrue(waiting.get() <= 64, waiting::toString);
    }

    @Test
    void asksAllOfMoreAgentsThanItAsksAtOnce() {
        List<String> addresses =
                IntStream.range(0, 100).mapToObj(i -> "host-" + i).toList();

        assertEquals(Set.copyOf(addresses), agents.ask(addresses, LIMIT).keySet());
    }
}

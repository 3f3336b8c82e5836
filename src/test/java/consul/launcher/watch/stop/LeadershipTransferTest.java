package consul.launcher.watch.stop;

import static consul.launcher.testkit.MockServers.reply;
import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.api.RaftServer;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.RecordedLog;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The leader of three voters, about to stop. The one fake agent answers for the other two as well.
final class LeadershipTransferTest {

    private static final String TRANSFER = "/v1/operator/raft/transfer-leader";

    @AutoClose
    private final FakeAgent agent = new FakeAgent("1", 1);

    private final RecordedLog log = new RecordedLog();

    @BeforeEach
    void lead() {
        agent.state = "Leader";
        agent.leader = agent.raftAddress();
        agent.configuration = List.of(
                agent.asVoter(),
                new RaftServer("id-2", "127.0.0.1:8302", true),
                new RaftServer("id-3", "127.0.0.1:8303", true));
    }

    private void transfer(Duration limit) throws InterruptedException {
        new LeadershipTransfer(agent.open(), log.log()).run((_, work) -> Thread.startVirtualThread(work), limit);
    }

    @ParameterizedTest
    @CsvSource({"Follower, 3", "Leader, 1"})
    void doesNothingToAFollowerOrTheOnlyVoter(String state, int voters) throws InterruptedException {
        agent.state = state;
        agent.configuration = agent.configuration.subList(0, voters);

        transfer(Eventually.PATIENCE);

        assertEquals(0, agent.asked("POST"));
        assertEquals("", log.toString());
    }

    @ParameterizedTest
    @CsvSource({"500", "503"})
    void triesEachVoterWhereConsulPicksADeadOne(int status) throws InterruptedException {
        agent.next.put(TRANSFER, reply(status, "connection refused"));
        agent.next.put(TRANSFER + "?id=id-2", reply(500, "connection refused"));
        agent.next.put(TRANSFER + "?id=id-3", reply(200, "{\"Success\": true}"));
        agent.onAsked = question -> {
            if (question.endsWith("id-3")) {
                agent.leader = "127.0.0.1:8303";
            }
        };

        transfer(Eventually.PATIENCE);

        log.assertHas("leadership handed over to 127.0.0.1:8303");
    }

    @ParameterizedTest
    @CsvSource({"403, 'the token needs operator = \"write\": set CONSUL_HTTP_TOKEN'", "404, needs Consul 1.15"})
    void asksOnceAndSaysWhatIsMissing(int status, String hint) throws InterruptedException {
        agent.next.put(TRANSFER, reply(status, ""));

        transfer(Eventually.PATIENCE);

        assertEquals(1, agent.asked("POST"));
        log.assertHas(hint);
    }

    @Test
    void triesAVoterThatLacksEntriesLast() throws InterruptedException {
        agent.lastIndexes.put("id-2", 99L);
        agent.next.put(TRANSFER, reply(500, "connection refused"));

        transfer(Eventually.PATIENCE);

        assertEquals(
                List.of("POST " + TRANSFER + "?id=id-3", "POST " + TRANSFER + "?id=id-2"),
                agent.asked.stream()
                        .filter(question -> question.contains("?id="))
                        .toList());
    }

    @Test
    void givesUpWhereNoOtherServerTakesOver() throws InterruptedException {
        transfer(Duration.ofMillis(300));

        assertEquals(0, log.count("leadership handed over"));
    }
}

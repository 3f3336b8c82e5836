package consul.launcher.watch;

import static consul.launcher.testkit.MockServers.reply;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.servers.ConsulAgents;
import consul.launcher.common.protocol.Duty;
import consul.launcher.testkit.Eventually;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/// Consul logs each request that fails, so the launcher avoids those. Its own log stays calm too.
final class QuietPollsTest extends WithWatch {

    @Test
    void triesALeaderThatIsOutOfReachLessAndLessOften() {
        agent.onAsked = _ -> agent.next.put(LEADER_READ, reply(500, "No cluster leader"));

        pollFortyTimes(AgentRole.SERVER);

        assertTrue(asked(LEADER_READ) <= 10, () -> asked(LEADER_READ) + " reads");
    }

    @Test
    void asksAClientWhoseServersDoNotAnswerLessAndLessOften() {
        agent.onAsked = _ -> agent.next.put(LEADER, reply(500, "rpc error getting client"));

        pollFortyTimes(AgentRole.CLIENT);

        assertTrue(asked(LEADER) <= 10, () -> asked(LEADER) + " questions");
    }

    @Test
    void describesTheOwnClientWithoutAskingForItsLeader() {
        agent.isServer = false;

        assertInstanceOf(ApiAnswer.Ok.class, new ConsulAgents(agent.open(), _ -> agent.open()).self());

        assertEquals(0, asked(LEADER));
    }

    @Test
    void neitherWarnsNorAsksAutopilotOnAServerThatIsOutOfItsCluster() {
        announceTheEndOfAServerThatMayLeave();
        duties.add(Duty.TERMINATION_HOOK);
        agent.leader = "";
        maxPolls = 3;

        watch(AgentRole.SERVER);
        awaitNotice();

        assertEquals(0, asked("/v1/operator/autopilot/health"));
        assertFalse(log.has("[WARN]"), log::toString);
    }

    @Test
    void doesNotReportTheClosedApiOfAnAgentThatWasToldToStop() {
        AgentWatch watch = watch(AgentRole.SERVER);
        awaitLog("ready: the agent knows a leader");

        watch.stopRequested("TERM");
        agent.close();
        awaitPolls(12);

        assertFalse(log.has("can't be asked for its leader") || log.has("API can't be reached"), log::toString);
        assertFalse(Files.exists(ready()));
    }

    @Test
    void readsNothingFromTheLeaderThroughAnAgentThatWasToldToStop() {
        AgentWatch watch = watch(AgentRole.SERVER);
        awaitLog("ready: the agent knows a leader");
        watch.stopRequested("TERM");
        awaitPolls(1);
        long reads = asked(LEADER_READ);

        awaitPolls(2);

        assertEquals(reads, asked(LEADER_READ));
    }

    private void pollFortyTimes(AgentRole role) {
        maxPolls = 40;
        watch(role);
        Eventually.until("the polls", () -> pauses.size() == maxPolls);
    }
}

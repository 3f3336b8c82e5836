package consul.launcher.watch;

import static consul.launcher.testkit.MockServers.reply;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.data.NewServerMark;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.protocol.Need;
import consul.launcher.testkit.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReadinessPollTest extends WithWatch {

    @Test
    void keepsTheAnswerToHealthChecks() {
        AgentWatch watch = watch(AgentRole.CLIENT);
        Eventually.until("the file", () -> Files.exists(ready()));

        agent.leader = "";
        Eventually.until("the file to go", () -> Files.notExists(ready()));

        agent.leader = "10.0.0.3:8300";
        Eventually.until("the file again", () -> Files.exists(ready()));

        watch.stopped();
        Eventually.until("no file without an agent", () -> Files.notExists(ready()));
        assertEquals(2, log.count("ready: the agent knows a leader"));
        assertEquals(1, log.count("not ready: "));
    }

    @Test
    void isNotReadyWhereTheLeaderIsOutOfReachButTellsTheRecoveryOfThatLeader() {
        agent.onAsked = _ -> agent.next.put(LEADER_READ, reply(500, "No cluster leader"));
        duties.add(Duty.QUORUM);
        watch(AgentRole.SERVER);
        awaitPolls(3);
        assertTrue(Files.notExists(ready()));
        assertEquals(List.of(Need.Cause.SERVERS_CHANGED), operators.causes());
        assertEquals(1, log.count("can't reach it: HTTP 500 No cluster leader"), log::toString);

        agent.onAsked = _ -> {};
        Eventually.until("the file", () -> Files.exists(ready()));
    }

    @Test
    void aNewServerIsReadyWithItsFirstLeader() throws IOException {
        new NewServerMark(directory).write(now);

        watch(AgentRole.SERVER);

        Eventually.until("the file", () -> Files.exists(ready()));
    }
}

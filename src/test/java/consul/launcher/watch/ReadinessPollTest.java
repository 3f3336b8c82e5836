package consul.launcher.watch;

import static consul.launcher.testkit.MockServers.reply;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.StateClient;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.data.NewServerMark;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.protocol.Need;
import consul.launcher.testkit.Eventually;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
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
    void isNotReadyBeforeANewClusterIsSettled() throws IOException {
        NewServerMark mark = new NewServerMark(directory);
        mark.write(now);
        awaitsRestore = true;
        agent.keys.put(StateClient.NEW_CLUSTER_ID, "new");
        watch(AgentRole.SERVER);
        awaitPolls(1);
        pass(Duration.ofMinutes(10));
        awaitPolls(1);
        assertTrue(Files.notExists(ready()));

        agent.keys.put(StateClient.CLUSTER_ID, "lost");

        Eventually.until("the file", () -> Files.exists(ready()));
        assertEquals(Optional.empty(), mark.read());
    }

    @Test
    void givesEachLeaderHalfAMinuteToBeginARestore() {
        awaitsRestore = true;
        watch(AgentRole.SERVER);
        awaitPolls(1);
        agent.leader = "";
        awaitPolls(2);
        pass(Duration.ofMinutes(1));

        agent.leader = "10.0.0.3:8300";
        awaitPolls(2);

        assertTrue(Files.notExists(ready()));
    }

    @Test
    void isReadyAfterHalfAMinuteIfNobodyBeginsARestore() {
        awaitsRestore = true;
        watch(AgentRole.SERVER);
        awaitPolls(1);
        assertTrue(Files.notExists(ready()));

        pass(Duration.ofSeconds(31));

        Eventually.until("the file", () -> Files.exists(ready()));
    }
}

package consul.launcher.watch.duty;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.servers.ConsulAgents;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.time.Timed;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.watch.health.AgentObservation;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class AgentStateTrackerTest {

    @AutoClose
    private final FakeAgent agent = new FakeAgent("1", 1);

    @AutoClose
    private final FakeAgent replacement = new FakeAgent("2", 2);

    @Test
    void listsANewServerAtThePollThatShowsItInTheRaftConfiguration(@TempDir Path data) {
        ConsulClient client = agent.open();
        var tracker = new AgentStateTracker(
                DutyProfiles.of(AgentRole.SERVER, Set.of(Duty.QUORUM), 3, agent.name, 0),
                new ConsulAgents(client, _ -> client),
                new LauncherFiles(data),
                () -> Instant.EPOCH,
                new RecordedLog().log());
        var status = AgentObservation.of(new ApiAnswer.Ok<>(agent.raftAddress()));
        agent.members = List.of(agent.as(Member.Status.ALIVE));
        agent.configuration = List.of(agent.asVoter());
        tracker.update(status);

        agent.members = List.of(agent.as(Member.Status.ALIVE), replacement.as(Member.Status.ALIVE));
        agent.configuration = List.of(agent.asVoter(), replacement.asVoter());
        tracker.update(status);

        AgentState agentState = tracker.agentState(new Timed<>(AgentState.Instance.IN_SERVICE, Instant.EPOCH));
        assertEquals(Set.copyOf(agent.members), agentState.servers().state().members());
    }
}

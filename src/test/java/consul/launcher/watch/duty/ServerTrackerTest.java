package consul.launcher.watch.duty;

import static consul.launcher.testkit.Requests.assertRepeatedAtMost;
import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.servers.ConsulAgents;
import consul.launcher.common.protocol.Duty;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.watch.health.AgentObservation;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ServerTrackerTest {

    private static final String MEMBERS = "/v1/agent/members";
    private static final String LEADER = "10.0.0.2:8300";
    private static final String NO_LEADER = "";

    @AutoClose
    private final FakeAgent agent = new FakeAgent("1", 1);

    private final RecordedLog log = new RecordedLog();
    private Instant now = Instant.EPOCH;
    private ServerTracker tracker;

    @BeforeEach
    void start() {
        agent.members = List.of(agent.as(Member.Status.ALIVE));
        register("i-0000000a");
        tracker = tracker(AgentRole.SERVER, Duty.QUORUM, Duty.REJOIN);
    }

    @Test
    void asksAClientOnlyWhileItHasNoLeader() {
        tracker = tracker(AgentRole.CLIENT, Duty.REJOIN);
        pollAfter(0, LEADER);
        assertEquals(List.of(), agent.asked);

        pollAfter(1, NO_LEADER);
        pollAfter(1, NO_LEADER);
        pollAfter(1, NO_LEADER);
        assertEquals(2, agent.asked(MEMBERS));
    }

    @Test
    void noticesAFailedServerWithinTwentySeconds() {
        pollAfter(0, LEADER);
        agent.members = List.of(agent.as(Member.Status.FAILED));

        pollAfter(19, LEADER);
        assertEquals(Instant.EPOCH, tracker.current().since());
        pollAfter(1, LEADER);
        assertEquals(now, tracker.current().since());
    }

    @Test
    void noticesAServerThatMovedToAnotherInstance() {
        pollAfter(0, LEADER);
        register("i-0000000b");

        pollAfter(300, LEADER);

        assertEquals(Map.of(agent.name, "i-0000000b"), tracker.current().state().instances());
    }

    @Test
    void takesAFailedRequestForNoChange() {
        pollAfter(0, LEADER);

        agent.keys.clear();
        pollAfter(300, LEADER);
        agent.down = true;
        pollAfter(300, LEADER);

        assertEquals(Instant.EPOCH, tracker.current().since());
    }

    @Test
    void readsTheCatalogAtOnceAfterAnOutage() {
        pollAfter(0, LEADER);
        pollAfter(1, NO_LEADER);
        register("i-0000000b");

        pollAfter(1, LEADER);

        assertEquals(Map.of(agent.name, "i-0000000b"), tracker.current().state().instances());
    }

    @Test
    void asksLessAndLessOftenAndSaysSoOnceIfTheTokenIsRefused() {
        agent.denied.add(MEMBERS);

        for (int i = 0; i < 180; i++) {
            pollAfter(1, NO_LEADER);
        }

        assertRepeatedAtMost(10, agent.asked(MEMBERS));
        assertEquals(1, log.count("can't be asked for its members"));
    }

    @Test
    void asksAgainWithinAMinuteHoweverLongTheTokenWasRefused() {
        agent.denied.add(MEMBERS);
        for (int i = 0; i < 300; i++) {
            pollAfter(1, NO_LEADER);
        }
        long asked = agent.asked(MEMBERS);

        pollAfter(60, NO_LEADER);

        assertEquals(asked + 1, agent.asked(MEMBERS));
    }

    private ServerTracker tracker(AgentRole role, Duty... duties) {
        ConsulClient client = agent.open();
        DutyProfile profile = DutyProfiles.of(role, Set.of(duties), 3, agent.name, 0);
        return new ServerTracker(profile, new ConsulAgents(client, _ -> client), () -> now, log.log());
    }

    private void register(String instance) {
        agent.keys.put("/v1/catalog/node/" + agent.name, """
                {"Node": {"ID": "id-1", "Address": "10.0.0.1", "Meta": {"instance-id": "%s"}}}""".formatted(instance));
    }

    private void pollAfter(int seconds, String leader) {
        now = now.plusSeconds(seconds);
        tracker.update(AgentObservation.of(new ApiAnswer.Ok<>(leader)));
    }
}

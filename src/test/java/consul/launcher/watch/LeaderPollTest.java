package consul.launcher.watch;

import static consul.launcher.testkit.MockServers.reply;
import static consul.launcher.testkit.Requests.assertRepeatedAtMost;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.testkit.Eventually;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import mockwebserver3.MockResponse;
import mockwebserver3.SocketEffect;
import org.junit.jupiter.api.Test;

final class LeaderPollTest extends WithWatch {

    /// HTTPS is wanted, or nobody listens.
    @Test
    void saysOnceWhyTheAgentCannotBeAsked() {
        agent.next.put(LEADER, reply(400, ""));
        agent.down = true;
        watch(AgentRole.SERVER);
        awaitPolls(30);

        assertEquals(1, log.count("the agent's API can't be reached"), log::toString);
        assertTrue(log.has("HTTP 503") && log.has("CONSUL_CACERT"), log::toString);
    }

    /// Each question for a leader is an error in the log of a client that finds no server.
    @Test
    void doesNotAskAClientForItsLeaderBeforeItSeesAServer() {
        Member client = new Member("n", "10.0.0.9", 8301, Member.Status.ALIVE, Map.of("role", "node"));
        agent.members = List.of(client, agent.as(Member.Status.FAILED));
        watch(AgentRole.CLIENT);
        Eventually.until("some polls", () -> asked(MEMBERS) >= 3);
        assertEquals(0, asked(LEADER));

        agent.members = List.of(client, agent.as(Member.Status.ALIVE));
        Eventually.until("it to be ready", () -> Files.exists(ready()));
        long asked = asked(MEMBERS);
        awaitPolls(3);
        assertEquals(asked, asked(MEMBERS), "one that is ready is only asked for its leader");
    }

    /// The agent doesn't listen yet when it is asked for its members, and does a moment later.
    @Test
    void doesNotAskAClientForItsLeaderWhenItCouldNotAskForMembers() {
        agent.members = List.of(agent.as(Member.Status.FAILED));
        agent.next.put(
                MEMBERS,
                new MockResponse.Builder()
                        .onResponseStart(SocketEffect.ShutdownConnection.INSTANCE)
                        .build());
        watch(AgentRole.CLIENT);
        Eventually.until("some polls", () -> asked(MEMBERS) >= 3);
        assertEquals(0, asked(LEADER));
    }

    @Test
    void asksAClientWhoseMembersAreHiddenLessAndLess() {
        agent.members = List.of();
        agent.leader = "";
        maxPolls = 40;
        watch(AgentRole.CLIENT);
        Eventually.until("40 polls", () -> pauses.size() == 40);

        assertRepeatedAtMost(12, asked(LEADER));
    }
}

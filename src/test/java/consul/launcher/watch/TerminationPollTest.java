package consul.launcher.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.command.AgentRole;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.protocol.Need;
import consul.launcher.testkit.Eventually;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TerminationPollTest extends WithWatch {

    /// What can't leave at the notice may be able to later.
    @Test
    void keepsTellingThatTheInstanceEndsWithoutAskingAgain() {
        watch(AgentRole.SERVER);
        awaitPolls(2);
        assertEquals(0, ends.get());

        agent.keys.put(SPOT, "{\"action\": \"terminate\", \"time\": \"2026-11-22T21:19:28Z\"}");
        awaitNotice();
        long asked = asked(SPOT);
        int before = ends.get();
        Eventually.until("it to be told again", () -> ends.get() > before + 2);
        assertEquals(asked, asked(SPOT), "a notice is kept, and not asked for again");
        log.assertHas("EC2 announces: the Spot instance is to terminate at 2026-11-22T21:19:28Z");
    }

    /// It comes back as it was.
    @Test
    void doesNotTakeHibernationForTheEndAndSaysItOnce() {
        agent.keys.put(SPOT, "{\"action\": \"hibernate\"}");
        watch(AgentRole.SERVER);
        Eventually.until("some checks", () -> asked(SPOT) > 3);

        assertEquals(0, ends.get());
        assertEquals(1, log.count("the Spot instance is to hibernate"));
    }

    @Test
    void asksAnEc2ThatDoesNotAnswerLessAndLess() {
        agent.keys.put("/latest/api/token", "<html>");
        maxPolls = 30;
        watch(AgentRole.SERVER);
        Eventually.until("30 polls", () -> pauses.size() == 30);

        // In the end every half minute, so that a Spot notice, two minutes ahead, is seen in time.
        assertEquals(List.of(1, 2, 3, 4, 6, 9, 13, 19, 25), pollsThatAskEc2());
        assertEquals(1, log.count("can't ask EC2 whether this instance is being terminated"));
    }

    @Test
    void callsForTheLaunchHookOfAServerInService() {
        announceTheEndOfAServerThatMayLeave();
        agent.keys.put(LIFECYCLE, "InService");
        duties.addAll(Set.of(Duty.LAUNCH_HOOK, Duty.TERMINATION_HOOK));
        watch(AgentRole.SERVER);
        Eventually.until("a need", () -> !operators.causes().isEmpty());
        awaitPolls(3);

        assertEquals(List.of(Need.Cause.IN_SERVICE), operators.causes());
    }

    /// Counted from 1.
    private List<Integer> pollsThatAskEc2() {
        Set<Integer> polls = new TreeSet<>();
        int poll = 0;
        for (String question : agent.asked) {
            if (question.equals(LEADER)) {
                poll++;
            } else if (question.contains("/latest/")) {
                polls.add(poll);
            }
        }
        return List.copyOf(polls);
    }

    @Test
    void letsTheLeaderLeaveLastIfAHookGivesItTime() {
        announceTheEndOfAServerThatMayLeave();
        duties.add(Duty.TERMINATION_HOOK);
        agent.state = "Leader";
        watch(AgentRole.SERVER);
        awaitPolls(2);
        assertEquals(0, ends.get());

        pass(Duration.ofSeconds(15));

        awaitNotice();
    }

    /// The server may be the leader, or its replacement may have no vote yet.
    @ParameterizedTest
    @CsvSource({"/v1/agent/self, 15", "/v1/operator/autopilot/health, 60"})
    void waitsForItsTurnToLeaveWhileARequestFails(String path, int seconds) {
        announceTheEndOfAServerThatMayLeave();
        duties.add(Duty.TERMINATION_HOOK);
        agent.failing.add(path);
        watch(AgentRole.SERVER);

        awaitPolls(2);
        assertEquals(0, ends.get());

        pass(Duration.ofSeconds(seconds));
        awaitNotice();
    }
}

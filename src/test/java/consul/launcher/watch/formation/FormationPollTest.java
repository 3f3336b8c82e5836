package consul.launcher.watch.formation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.testkit.RecordedLog;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class FormationPollTest {

    private static final String WARNING = "no leader yet: ";

    private final RecordedLog log = new RecordedLog();
    private Instant now = Instant.EPOCH;
    private ApiAnswer<Optional<FormationFacts>> answer = FormationProbe.NO_FIRST_START;
    private int looks;

    private final FormationPoll poll = new FormationPoll(this::look, now, log.log());

    @Test
    void warnsOnceAfterAMinute() {
        show("s1:expect=3", "-", "-");

        pass(59);
        assertEquals(0, log.count(WARNING), log::toString);
        pass(600);

        assertEquals(1, log.count(WARNING + "1 of the 3 expected servers"), log::toString);
        assertEquals(2, looks);
    }

    @Test
    void staysSilentWhileInstancesComeFourMinutesApart() {
        for (String servers : new String[] {"s1:expect=5", "s1:expect=5 s2", "s1:expect=5 s2 s3"}) {
            show(servers, "tag", "-");
            pass(240);
        }
        assertEquals(0, log.count(WARNING), log::toString);

        pass(90);

        assertEquals(1, log.count(WARNING + "3 of the 5"), log::toString);
    }

    @Test
    void waitsForNoInstanceIfOnlyASettingHelps() {
        show("s1:expect=3 s2:expect=2", "tag", "-");

        pass(60);

        assertEquals(1, log.count(WARNING + "the servers differ"), log::toString);
    }

    @Test
    void asksNothingOnceTheAgentHasHadALeader() {
        show("c9", "-", "-");
        pass(29);

        poll.poll(/* hasLeader= */ true, now);
        pass(600);

        assertEquals(0, looks);
    }

    @Test
    void leavesAnOutageAlone() {
        pass(600);

        assertEquals(1, looks);
        assertEquals("", log.toString());
    }

    @Test
    void saysOnceThatItMayNotLookAndAsksLessAndLessOften() {
        answer = new ApiAnswer.Denied<>("node = \"read\"");

        pass(600);

        assertEquals(5, looks);
        assertEquals(1, log.count("may not look for the cause"), log::toString);
    }

    @Test
    void namesTheCauseOnceItsTokenWorks() {
        answer = new ApiAnswer.Denied<>("node = \"read\"");
        pass(3600);
        show("s1:expect=3", "-", "-");

        pass(330);

        assertEquals(1, log.count(WARNING + "1 of the 3 expected servers"), log::toString);
    }

    private CompletableFuture<ApiAnswer<Optional<FormationFacts>>> look() {
        looks++;
        return CompletableFuture.completedFuture(answer);
    }

    private void show(String agents, String join, String more) {
        answer = new ApiAnswer.Ok<>(Optional.of(Facts.of(agents, join, more)));
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            now = now.plusSeconds(1);
            poll.poll(/* hasLeader= */ false, now);
        }
    }
}

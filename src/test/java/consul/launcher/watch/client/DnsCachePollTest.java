package consul.launcher.watch.client;

import static consul.launcher.testkit.MockServers.reply;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.RecordedControl;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.watch.dispatch.ConsulPause;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DnsCachePollTest {

    @AutoClose
    private final FakeAgent agent = new FakeAgent("1", 1);

    private final RecordedControl control = new RecordedControl();

    private DnsCachePoll poll;
    private ClientRestarts restarts;

    @BeforeEach
    void beReadyWithThreeServers(@TempDir Path directory) {
        RecordedLog log = new RecordedLog();
        var pause = new ConsulPause(control, new LauncherFiles(directory), InstantSource.system(), log.log());
        restarts = new ClientRestarts(pause, InstantSource.system(), log.log());
        poll = new DnsCachePoll(agent.open(), restarts, log.log());
        setAgent(true, false);
        pollWithServers(1, 2, 3);
    }

    @Test
    void restartsOnceAfterAnOutageThatReplacedAllServers() {
        poll.poll(false);
        pollWithServers(4, 5, 6);
        poll.poll(false);
        pollWithServers(4, 5, 6);

        assertEquals(List.of("stop", "start"), control.actions);
        assertFalse(restarts.isPending());
    }

    @Test
    void doesNotRestartAfterARecovery() {
        poll.poll(false);
        pollWithServers(3, 4, 5);

        assertEquals(List.of(), control.actions);
    }

    @Test
    void doesNotRestartAfterAnElectionAmongServersThatWereReplacedInTurn() {
        for (int i = 0; i < 12; i++) {
            pollWithServers(4, 5, 6);
        }
        poll.poll(false);
        pollWithServers(4, 5, 6);

        assertEquals(List.of(), control.actions);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, true"})
    void doesNotRestartAClientWhoseDnsFollowsByItself(boolean cache, boolean streaming) {
        setAgent(cache, streaming);
        poll.poll(false);
        pollWithServers(4, 5, 6);

        assertEquals(List.of(), control.actions);
    }

    private void setAgent(boolean cache, boolean streaming) {
        String self = """
                {"DebugConfig": {"DNSUseCache": %s, "UseStreamingBackend": %s}}""".formatted(cache, streaming);
        agent.next.put("/v1/agent/self", reply(200, self));
    }

    private void pollWithServers(int... numbers) {
        agent.configuration = IntStream.of(numbers)
                .mapToObj(number -> new RaftServer("id-" + number, "10.0.0." + number + ":8300", true))
                .toList();
        poll.poll(true);
        restarts.restartIfDue();
    }
}

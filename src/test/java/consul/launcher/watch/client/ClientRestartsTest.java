package consul.launcher.watch.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.testkit.RecordedControl;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.watch.client.ClientRestarts.Remedy;
import consul.launcher.watch.dispatch.ConsulPause;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClientRestartsTest {

    private final RecordedControl control = new RecordedControl();
    private final RecordedLog log = new RecordedLog();
    private Instant now = Instant.EPOCH;
    private ClientRestarts restarts;

    @BeforeEach
    void open(@TempDir Path directory) {
        var pause = new ConsulPause(control, new LauncherFiles(directory), () -> now, log.log());
        restarts = new ClientRestarts(pause, () -> now, log.log());
    }

    @Test
    void leavesConsulRunningAtTheBoundAndWarnsOnce() {
        restartEachMinute(20);

        assertEquals(15, count());
        assertEquals(1, log.count("it fails, but Consul is left running"), log::toString);
    }

    @Test
    void curesAFaultThatComesBackAfterALongHealthyTime() {
        restartEachMinute(16);

        now = now.plus(Duration.ofMinutes(10));
        restarts.sawReady();
        restartEachMinute(16);

        assertEquals(30, count());
        assertEquals(2, log.count("Consul is left running"), log::toString);
    }

    /// The client is ready in between.
    private void restartEachMinute(int times) {
        for (int i = 0; i < times; i++) {
            restartAfter(Duration.ofMinutes(1));
            restarts.sawReady();
        }
    }

    private void restartAfter(Duration pause) {
        now = now.plus(pause);
        if (restarts.allows(Remedy.SAME_COMMAND, "it fails")) {
            restarts.restart();
        }
    }

    private int count() {
        return Collections.frequency(control.actions, "stop");
    }
}

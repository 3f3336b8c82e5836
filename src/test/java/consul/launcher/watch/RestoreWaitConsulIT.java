package consul.launcher.watch;

import static org.junit.jupiter.api.Assertions.assertFalse;

import consul.launcher.consul.ApiAnswer;
import consul.launcher.consul.ConsulClient;
import consul.launcher.consul.StateClient;
import consul.launcher.datadir.NewServerMark;
import consul.launcher.settings.ConsulApiSettings;
import consul.launcher.settings.Settings;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.testkit.Running;
import consul.launcher.tls.TlsException;
import consul.launcher.variable.Environment;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A new server that waits for a restore, with a clock that the test moves.
final class RestoreWaitConsulIT {

    private static final String ADDRESS = "127.0.85.1";

    @TempDir
    private Path data;

    @AutoClose
    private Running server;

    private Instant now = Instant.parse("2026-12-17T12:00:00Z");
    private RestoreWait restore;

    @BeforeEach
    void start() throws TlsException {
        server = RealConsul.find()
                .command("agent", "-dev", "-bind=" + ADDRESS, "-client=" + ADDRESS)
                .start();
        ConsulClient agent = new ConsulClient(
                new ConsulApiSettings.Address.Tcp(false, ADDRESS, 8500),
                Settings.read(new Environment(Map.of())).consulApi(),
                Eventually.PATIENCE);
        Eventually.until(
                () -> "a write: " + server,
                () -> new StateClient(agent).create(StateClient.BLANK_ID, "new") instanceof ApiAnswer.Ok);
        restore = new RestoreWait(agent, new NewServerMark(data), true, () -> now, new RecordedLog().log());
    }

    @Test
    void goesOnWaitingAfterAFailedRead() {
        restore.poll();
        now = now.plus(Duration.ofMinutes(10));
        server.close();

        restore.poll();
        now = now.plus(Duration.ofMinutes(10));
        restore.poll();

        assertFalse(restore.isOver());
    }
}

package consul.launcher.watch;

import static org.junit.jupiter.api.Assertions.assertFalse;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.StateClient;
import consul.launcher.agent.data.NewServerMark;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.tls.TlsException;
import consul.launcher.common.variable.Environment;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Subnet;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A new server that waits for a restore, with a clock that the test moves.
final class RestoreWaitConsulIT {

    private static final String ADDRESS = Subnet.reserve().address(1);

    @TempDir
    private Path data;

    @AutoClose
    @SuppressWarnings("NullAway.Init") // each test starts it with settings of its own
    private Running server;

    private Instant now = Instant.parse("2026-12-17T12:00:00Z");

    private ConsulClient start(String configuration) throws TlsException {
        server = RealConsul.find()
                .command("agent", "-dev", "-bind=" + ADDRESS, "-client=" + ADDRESS, "-hcl=" + configuration)
                .start();
        return new ConsulClient(
                new ConsulApiSettings.Address.Tcp(false, ADDRESS, 8500),
                Settings.read(new Environment(Map.of("CONSUL_HTTP_TOKEN", "recovery")))
                        .consulApi(),
                Eventually.PATIENCE);
    }

    private RestoreWait waitAt(ConsulClient agent) {
        return new RestoreWait(agent, new NewServerMark(data), true, () -> now, new RecordedLog().log());
    }

    @Test
    void goesOnWaitingWhileASecondaryDatacenterCannotAskItsPrimary() throws TlsException {
        ConsulClient agent = start("""
                primary_datacenter = "away"
                acl { enabled = true default_policy = "deny" tokens { agent_master = "recovery" } }
                """);
        Eventually.until(
                () -> "a denial: " + server,
                () -> new StateClient(agent).key(StateClient.NEW_CLUSTER_ID, true) instanceof ApiAnswer.Denied);
        RestoreWait restore = waitAt(agent);

        restore.poll();
        now = now.plus(Duration.ofMinutes(10));
        restore.poll();

        assertFalse(restore.isOver());
    }

    @Test
    void goesOnWaitingAfterAFailedRead() throws TlsException {
        ConsulClient agent = start("");
        Eventually.until(
                () -> "a write: " + server,
                () -> new StateClient(agent).create(StateClient.NEW_CLUSTER_ID, "new") instanceof ApiAnswer.Ok);
        RestoreWait restore = waitAt(agent);

        restore.poll();
        now = now.plus(Duration.ofMinutes(10));
        server.close();

        restore.poll();
        now = now.plus(Duration.ofMinutes(10));
        restore.poll();

        assertFalse(restore.isOver());
    }
}

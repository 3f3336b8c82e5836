package consul.launcher.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Two containers with a real server on one volume. Neither sees the other's processes or network.
@NeedsRoot
final class SharedVolumeConsulIT extends WithScenario {

    @AutoClose
    private final Scenario next = onTheVolume();

    @AutoClose
    private final Scenario healthCheck = onTheVolume().inOwnNetwork();

    private Scenario onTheVolume() {
        return new Scenario().with("CONSUL_DATA_DIR", scenario.data().toString());
    }

    private static Running startServer(Scenario container) {
        return container
                .asInit("none")
                .inOwnNetwork()
                .withProgram("consul", RealConsul.find().binary())
                .withRealProgram("flock")
                .with("CONSUL_DISABLE_PERM_MGMT", "")
                .with("CHECKPOINT_DISABLE", "1")
                .with("CONSUL_LOCAL_CONFIG", "{\"performance\": {\"raft_multiplier\": 1}}")
                .start("agent", "-server", "-bootstrap-expect=1", "-node=n", "-bind=127.0.0.1");
    }

    private static void awaitLeadership(Running server) {
        Eventually.until(
                () -> "a leader in " + server, () -> server.stdoutSoFar().contains("leadership acquired"));
    }

    /// In exec mode Consul runs alone, as behind the official script.
    @Test
    void waitsForAServerWithoutALauncher() {
        try (Running old = startServer(scenario.with("CONSUL_LAUNCHER_MODE", "exec"))) {
            awaitLeadership(old);
            try (Running task = startServer(next)) {
                SharedVolumeProcessIT.awaitWaiting(task);
                assertFalse(Files.exists(next.localConfig()));

                Scenario.signalInit(old, "TERM");

                awaitLeadership(task);
            }
        }
    }

    @Test
    void leavesNoPasswordInTheReadyFile() {
        Path ready = scenario.data().resolve(".launcher-ready");
        try (Running _ = startServer(scenario.with("CONSUL_HTTP_ADDR", "u:HUNTER2@127.0.0.1:8500"))) {
            Eventually.until("readiness", () -> Files.size(ready) > 0);

            assertEquals("***@127.0.0.1:8500\n", Unchecked.read(ready));
        }
    }

    /// A deployment stops the old task only when the new one is healthy.
    @Test
    void isAsHealthyAsTheOldTaskWhileItWaits() {
        try (Running old = startServer(scenario)) {
            Eventually.until("readiness", () -> Files.exists(scenario.data().resolve(".launcher-ready")));
            try (Running task = startServer(next)) {
                SharedVolumeProcessIT.awaitWaiting(task);
                try (Running check = healthCheck.startLauncher("ready")) {
                    check.await().exits(0);
                }

                Scenario.signalInit(old, "TERM");

                awaitLeadership(task);
            }
        }
    }
}

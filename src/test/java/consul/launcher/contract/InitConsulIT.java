package consul.launcher.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Running;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A real Consul as a container has it, in PID and network namespaces of its own, behind each init. Consul logs each
/// signal, and a second one makes it give up its leave, which its exit code tells.
@NeedsRoot
@Tag("slow")
final class InitConsulIT extends WithScenario {

    /// Other combinations are in `InitProcessIT`, with a recorder in the place of Consul.
    @ParameterizedTest
    @CsvSource({
        "'', none, supervise",
        "'', dumb-init, supervise",
        "'', tini, supervise",
        "'', none, exec",
        "dumb-init, none, supervise",
        "tini -g --, dumb-init, supervise",
    })
    @DisplayName("rule 25: a real Consul gets a stop exactly once, and leaves")
    void isStoppedOnce(String outer, String inner, String mode) {
        scenario.behind(outer)
                .asInit(inner)
                .inOwnNetwork()
                .withProgram("consul", RealConsul.find().binary())
                .with("CONSUL_LAUNCHER_MODE", mode)
                .with("CONSUL_DISABLE_PERM_MGMT", "");

        try (Running container = scenario.start(
                "agent",
                "-dev",
                "-node=n",
                "-bind=127.0.0.1",
                "-hcl=leave_on_terminate = true skip_leave_on_interrupt = true")) {
            Eventually.until(
                    "Consul to be up: " + container,
                    () -> container.stdoutSoFar().contains("Synced node info"));
            Scenario.signalInit(container, "TERM");
            Running.Finished finished = container.await();

            assertEquals(0, finished.exitCode(), finished::toString);
            assertEquals(1, finished.stdout().split("Caught: signal=", -1).length - 1, finished::toString);
            assertTrue(finished.stdout().contains("Caught: signal=terminated"), finished::toString);
            assertTrue(finished.stdout().contains("Graceful exit completed"), finished::toString);
        }
    }
}

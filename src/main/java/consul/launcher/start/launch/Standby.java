package consul.launcher.start.launch;

import consul.launcher.agent.data.LockFile;
import consul.launcher.common.log.Log;
import consul.launcher.host.process.Supervisor;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/// Implements `CONSUL_STANDBY`: the standby client runs only while no other launcher wants the data directory.
///
/// So a new revision always runs in the ordinary task first, as it does without a standby client. The standby client
/// only gets a revision that has worked there.
record Standby(Path data, Log log) {

    private static final Duration INTERVAL = Duration.ofMillis(25);

    /// How long Consul has to end. Short, so that the other task starts nearly as early as without a standby client:
    /// Consul ignores TERM while it starts, and waits a second for blocking queries after it has closed its API.
    private static final Duration GRACE = Duration.ofMillis(200);

    /// Stops the agent as soon as another launcher waits for the data directory. The container then exits, and waits
    /// again after its restart.
    void handBackOnRequest(Supervisor supervisor) {
        LockFile request = LockFile.handBack(data);
        try {
            // The standby creates the file, because a waiting launcher changes nothing in a running agent's directory.
            request.create();
        } catch (IOException e) {
            log.warn("this standby can't be asked to hand the data directory back: " + e.getMessage());
        }
        Thread.ofPlatform().daemon().name("standby").start(() -> watch(request, supervisor));
    }

    private void watch(LockFile request, Supervisor supervisor) {
        try {
            while (!request.isHeld()) {
                Thread.sleep(INTERVAL);
            }
            log.info("another launcher waits for the data directory, so this standby hands it back and ends");
            supervisor.stopWithoutLeaving(GRACE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

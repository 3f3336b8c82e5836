package consul.launcher.watch.client;

import consul.launcher.common.log.Log;
import consul.launcher.watch.dispatch.ConsulPause;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/// Restarts a client's Consul, and bounds those restarts, whatever their cause.
public final class ClientRestarts {

    /// A client that is ready this long after its last restart counts as cured, and its restarts are forgotten.
    private static final Duration CURE = Duration.ofMinutes(10);

    private static final String TOPIC = "restarts";

    /// What Consul is started with. A changed command has a higher bound, so that it is still tried after many
    /// repetitions have failed.
    public enum Remedy {
        SAME_COMMAND(15),
        CHANGED_COMMAND(20);

        private final int bound;

        Remedy(int bound) {
            this.bound = bound;
        }
    }

    /// A step of each poll, which helps a Consul that is stuck in its start.
    public interface StartPoll {
        void poll(boolean isApiClosed, ClientRestarts restarts);
    }

    private final ConsulPause consul;
    private final InstantSource clock;
    private final Log log;

    private int count;
    private Instant last = Instant.MIN;

    public ClientRestarts(ConsulPause consul, InstantSource clock, Log log) {
        this.consul = consul;
        this.clock = clock;
        this.log = log;
    }

    /// Returns whether Consul may be restarted. Warns once if the bound is reached.
    ///
    /// @param fault why Consul should be restarted, for that warning
    public synchronized boolean allows(Remedy remedy, String fault) {
        if (count >= remedy.bound) {
            log.warnOnce(
                    TOPIC,
                    "bound",
                    fault + ", but Consul is left running: " + count + " restarts in a row haven't helped; see"
                            + " consul-launcher doctor");
            return false;
        }
        return true;
    }

    /// Call at each poll that finds the client ready.
    public synchronized void sawReady() {
        if (!clock.instant().isBefore(last.plus(CURE))) {
            count = 0;
            log.faults().clear(TOPIC);
        }
    }

    public synchronized void restart() {
        count++;
        consul.restartClient();
        last = clock.instant();
    }
}

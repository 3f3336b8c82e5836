package consul.launcher.watch.stop;

import consul.launcher.agent.data.DataFiles;
import consul.launcher.agent.data.StoredRegistrations;
import consul.launcher.common.log.Log;
import consul.launcher.common.time.Sleeper;
import consul.launcher.host.process.SupervisorListener.Way;
import consul.launcher.watch.context.WatchedAgent;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Stops a client that runs with `CONSUL_LEAVE=with-instance`.
///
/// ECS stops a daemon task as soon as it has told the instance's last application to stop (aws/amazon-ecs-agent#3829).
/// So on an instance that is being terminated, the client keeps running until the applications have deregistered their
/// services, and then leaves the cluster.
///
/// @param stopTimeout after which the supervisor kills the agent
public record ClientDrain(WatchedAgent agent, Duration stopTimeout, Sleeper sleeper, Log log) {

    /// The last part of the stop timeout, which is reserved for the leave itself. A leave takes about 4 s.
    private static final Duration TIME_TO_LEAVE = Duration.ofSeconds(10);

    private static final Duration PAUSE = Duration.ofMillis(250);

    /// Blocks until it is time to send the stop signal to the client.
    ///
    /// @param isTerminating asks EC2 whether the instance is being terminated
    public Way run(BooleanSupplier isTerminating) throws InterruptedException {
        Duration timeToLeave = Collections.min(List.of(TIME_TO_LEAVE, stopTimeout.dividedBy(2)));
        Instant deadline = agent.clock().instant().plus(stopTimeout).minus(timeToLeave);
        if (!isTerminating.getAsBoolean()) {
            return Way.SIGNAL;
        }
        try {
            awaitDeregistrations(deadline);
        } catch (IOException e) {
            log.warn("can't read which services are registered, so the client doesn't wait for them: " + e);
        }
        log.info("leaving the cluster: the instance is going away");
        return Way.INTERRUPT;
    }

    /// Reads the registrations from Consul's files. The API would also list the services that are defined in the
    /// configuration, which are never deregistered.
    private void awaitDeregistrations(Instant deadline) throws IOException, InterruptedException {
        var registrations = new StoredRegistrations(new DataFiles(agent.files().data()));
        List<StoredRegistrations.Service> services = registrations.services();
        if (!services.isEmpty()) {
            log.info("the instance is going away: the client serves until these are deregistered: " + services);
        }
        while (!services.isEmpty()) {
            if (!agent.clock().instant().isBefore(deadline)) {
                log.warn("CONSUL_STOP_TIMEOUT is nearly over, and these services are still registered: " + services);
                return;
            }
            sleeper.sleep(PAUSE);
            services = registrations.services();
        }
    }
}

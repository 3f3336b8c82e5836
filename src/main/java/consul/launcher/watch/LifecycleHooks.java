package consul.launcher.watch;

import consul.launcher.config.Log;
import consul.launcher.config.ResourceLimits;
import consul.launcher.config.Sleeper;
import consul.launcher.consul.AgentSelf;
import consul.launcher.consul.AutopilotServer;
import consul.launcher.consul.ConsulClient;
import consul.launcher.operator.aws.AutoScalingClient.Operation;
import consul.launcher.operator.aws.AwsFailure.AwsException;
import consul.launcher.watch.HookPolicy.Decision;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Answers the lifecycle hooks of a server's autoscaling group, as [HookPolicy] decides. Only the group's answers tell
/// whether it waits, so a launcher that was started again goes on where the last one ended.
public final class LifecycleHooks {

    /// The shortest heartbeat timeout that a hook can have is 30 s.
    private static final Duration BETWEEN_CALLS = Duration.ofSeconds(20);

    /// Between two questions whether a server whose Consul has ended is out of the raft configuration.
    private static final Duration BETWEEN_CHECKS = Duration.ofSeconds(2);

    /// A group may begin to wait for a new instance after that has started, but not later than this.
    private static final Duration LATEST_LAUNCH = Duration.ofMinutes(2);

    public interface Group {

        /// Blocks, 10 s at most.
        ///
        /// @return whether it waits because of the hook
        boolean send(Operation operation, String hook) throws AwsException;
    }

    private final Optional<Action> launch;
    private final Optional<Action> termination;
    private final int expected;
    private final ConsulClient agent;
    private final Group group;
    private final InstantSource clock;
    private final Log log;

    /// @param expected how many servers the cluster is to have; 0 if that isn't known
    public LifecycleHooks(
            Optional<String> launch,
            Optional<String> termination,
            int expected,
            ConsulClient agent,
            Group group,
            InstantSource clock,
            Log log) {
        this.clock = clock;
        this.log = log;
        this.launch = launch.map(hook -> new Action(hook, "launch hook " + hook, LATEST_LAUNCH));
        this.termination =
                termination.map(hook -> new Action(hook, "termination hook " + hook, HookPolicy.LONGEST_WAIT));
        this.expected = expected;
        this.agent = agent;
        this.group = group;
    }

    /// The regular poll.
    ///
    /// @param terminating whether the instance is about to end, and not in service or being put there
    /// @param leader whether the agent knows one
    void poll(boolean terminating, boolean leader) {
        if (terminating) {
            termination.ifPresent(action -> action.follow(HookPolicy.terminating(false, action.waited())));
        } else {
            launching(leader);
        }
    }

    /// Whether a server whose instance is about to end may leave the cluster already.
    boolean mayLeave() {
        if (termination.isEmpty()) {
            return true;
        }
        boolean leader = agent.self().toOptional().filter(AgentSelf::isLeader).isPresent();
        return HookPolicy.mayLeave(leader, servers(), termination.get().waited());
    }

    private List<AutopilotServer> servers() {
        return agent.autopilotHealth().toOptional().orElse(List.of());
    }

    private void launching(boolean leader) {
        launch.filter(action -> !action.over).ifPresent(action -> {
            List<AutopilotServer> seen = leader ? servers() : List.of();
            String ownId = seen.isEmpty() ? "" : agent.nodeId().toOptional().orElse("");
            action.follow(HookPolicy.launching(seen, ownId, expected, action.waited()));
        });
    }

    /// Lets the group end the instance of a server once it has left the cluster. On a thread of its own, since the
    /// launcher goes on until its instance ends. If it was told to stop, this moment is all there is.
    void completeTermination(BooleanSupplier hasLeft, AgentWatch.Threads threads, Sleeper sleeper) {
        if (termination.isEmpty()) {
            return;
        }
        CountDownLatch done = new CountDownLatch(1);
        threads.start("hook", () -> {
            try {
                if (awaitLeft(termination.get(), hasLeft, sleeper)) {
                    complete(termination.get(), sleeper);
                }
            } catch (RuntimeException | Error e) {
                log.error(ResourceLimits.explain(e, "a bug in completing the termination hook"));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                done.countDown();
            }
        });
        try {
            // Not much less than this is between the stop timeouts of Consul and of its container by default.
            done.await(4, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /// Keeps the group waiting meanwhile: as long as the instance lives, a server whose vote is needed can come back.
    ///
    /// @return false if the server hasn't left when the heartbeats end
    private static boolean awaitLeft(Action action, BooleanSupplier hasLeft, Sleeper sleeper)
            throws InterruptedException {
        while (!hasLeft.getAsBoolean()) {
            Decision decision = HookPolicy.terminating(false, action.waited());
            action.follow(decision);
            if (decision.operation().isEmpty()) {
                return false;
            }
            sleeper.sleep(BETWEEN_CHECKS);
        }
        return true;
    }

    /// The group may begin to wait later, after a load balancer has let go of the instance or a Spot notice has run
    /// out.
    private static void complete(Action action, Sleeper sleeper) throws InterruptedException {
        while (true) {
            action.follow(HookPolicy.terminating(true, action.waited()));
            if (action.over) {
                return;
            }
            sleeper.sleep(BETWEEN_CALLS);
        }
    }

    /// The lifecycle action that may be open because of one hook.
    private final class Action {

        private final String hook;
        private final String name;
        private final Duration latestBegin;
        private Optional<Instant> since = Optional.empty();
        private Optional<Operation> last = Optional.empty();
        private Instant next = Instant.MIN;
        private final Log reasons = log.withoutRepetitions();
        private String lastFailure = "";

        private volatile boolean over;

        /// @param latestBegin how long the group may take to open the action
        Action(String hook, String name, Duration latestBegin) {
            this.hook = hook;
            this.name = name;
            this.latestBegin = latestBegin;
        }

        synchronized Duration waited() {
            Instant now = clock.instant();
            since = since.or(() -> Optional.of(now));
            return Duration.between(since.get(), now);
        }

        /// Sends what was decided: a new decision at once, the same one every 20 seconds.
        synchronized void follow(Decision decision) {
            Instant now = clock.instant();
            if (decision.operation().equals(last) && now.isBefore(next)) {
                return;
            }
            last = decision.operation();
            next = now.plus(BETWEEN_CALLS);
            if (last.isEmpty()) {
                reasons.info(name + " gets no more heartbeats, and its default result decides: " + decision.reason());
                return;
            }
            boolean completes = last.get() == Operation.COMPLETE;
            try {
                if (group.send(last.get(), hook)) {
                    over = completes;
                    reasons.info(name + (completes ? " completed: " : " not completed yet: ") + decision.reason());
                } else {
                    over = waited().compareTo(latestBegin) > 0;
                }
            } catch (AwsException e) {
                over = waited().compareTo(HookPolicy.LONGEST_WAIT) > 0;
                if (!e.failure.detail().equals(lastFailure)) {
                    lastFailure = e.failure.detail();
                    log.warn(name + " can't be answered, and its default result decides when its time is over: "
                            + e.getMessage());
                }
            }
        }
    }
}

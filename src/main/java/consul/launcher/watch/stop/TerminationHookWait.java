package consul.launcher.watch.stop;

import consul.launcher.common.log.Log;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.time.Sleeper;
import consul.launcher.common.time.Timed;
import consul.launcher.watch.context.Threads;
import consul.launcher.watch.context.WatchedAgent;
import consul.launcher.watch.duty.AgentState;
import consul.launcher.watch.duty.WakeRule;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Keeps the operator working on the termination lifecycle hook after a leaving server's Consul has exited. The
/// operator sends heartbeats until the server is out of the raft configuration, and then completes the hook. As long as
/// the instance runs, a server whose vote is still needed can be started again.
///
/// @param terminating the instance's state before Consul ended
public record TerminationHookWait(
        WatchedAgent agent, Timed<AgentState.Instance> terminating, BooleanSupplier hasLeft, Sleeper sleeper, Log log) {

    /// The time between two requests to the other servers.
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(2);

    /// The time between two checks of whether the operator is done. Short, because a stopping container is waiting.
    private static final Duration COMPLETION_INTERVAL = Duration.ofMillis(250);

    /// Blocks for at most the limit. The work continues on its own thread for as long as the launcher runs.
    public void run(Threads threads, Duration limit) {
        CountDownLatch done = threads.start("departure", "completing the termination hook", log, () -> {
            try {
                answerHook();
            } finally {
                agent.controls().operators().close();
            }
        });
        try {
            done.await(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void answerHook() throws InterruptedException {
        while (!hasLeft.getAsBoolean()) {
            if (dispatch(terminating)) {
                return;
            }
            sleeper.sleep(CHECK_INTERVAL);
        }
        Timed<AgentState.Instance> left = new Timed<>(AgentState.Instance.LEFT, terminating.since());
        while (!dispatch(left)) {
            sleeper.sleep(COMPLETION_INTERVAL);
        }
    }

    /// Returns whether the operator has nothing more to do about the hook.
    private boolean dispatch(Timed<AgentState.Instance> instance) {
        AgentState agentState = AgentState.withoutAgent(agent.clock().instant(), instance);
        agent.controls().operators().update(new WakeRule(agent.profile(), agentState).needs(), agentState);
        return agent.controls().operators().isDone(Duty.TERMINATION_HOOK);
    }
}

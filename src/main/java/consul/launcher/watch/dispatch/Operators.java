package consul.launcher.watch.dispatch;

import consul.launcher.common.protocol.Duty;
import consul.launcher.common.protocol.Need;
import consul.launcher.watch.duty.AgentState;
import java.util.Map;

/// How the poll loop has the operator do its duties. No method waits for a duty to finish.
public interface Operators {

    /// Call at each poll. Sends the duties that are due to the operator.
    void update(Map<Duty, Need> needs, AgentState agentState);

    /// Whether the duty is needed now, and the operator has finished it.
    boolean isDone(Duty duty);

    /// Whether any operator has finished a step of the duty.
    boolean hasReplied(Duty duty);

    /// See [DutySchedule#awaitsFirstTry].
    boolean awaitsFirstTry(Duty duty);

    /// Stops all work permanently.
    void stop();

    /// Stops all work, and cleans up after it. Call it after Consul has exited. May block for a few seconds.
    void close();
}

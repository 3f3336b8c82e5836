package consul.launcher.watch.health;

import consul.launcher.common.protocol.Duty;
import consul.launcher.common.time.Timed;
import java.time.Duration;
import java.time.Instant;

/// Decides the answer of `consul-launcher health`. Pure.
///
/// ECS continues a deployment at the first success, and replaces the task after later failures. So the check first
/// passes when the agent has been seen to work, and from then on fails only if a restart can help.
///
/// @param admitted whether the check has passed in this container
public record HealthCheck(boolean admitted, Timed<AgentCondition> condition) {

    /// How long a condition must last to count. Longer than an election, and longer than autopilot takes to promote a
    /// new server.
    public static final Duration CONFIRMATION = Duration.ofSeconds(30);

    /// A server that is only busy, as with a large restore, answers some read within this time.
    private static final Duration LONGEST_STALL = Duration.ofMinutes(2);

    /// A recovery restarts Consul, which then loads all its data.
    private static final Duration LONGEST_RESTART = Duty.QUORUM.limit();

    public static HealthCheck starting(Instant now) {
        return new HealthCheck(false, new Timed<>(AgentCondition.API_CLOSED, now));
    }

    public HealthCheck after(AgentCondition seen, Instant now) {
        Timed<AgentCondition> current = condition.update(seen, now);
        return new HealthCheck(admitted || admits(current, now), current);
    }

    private static boolean admits(Timed<AgentCondition> condition, Instant now) {
        return switch (condition.state()) {
            case WORKING -> true;
            case VOTE_UNKNOWN, SURVIVING, AWAITS_RESTORE -> condition.hasLasted(CONFIRMATION, now);
            case LOG_BEHIND, LOG_DIVERGED, NOT_VOTING, WAITING, LOCKED_OUT, API_CLOSED, HUNG -> false;
            case CUT_OFF, SERVERS_REPLACED, CLIENT_CLOSED, STUCK, NO_SERVER, EXPIRED -> false;
        };
    }

    public boolean passes(Instant now) {
        return admitted && !needsRestart(now);
    }

    /// Whether an agent that has worked no longer answers at all.
    public boolean hangs(Instant now) {
        return admitted && condition.state() == AgentCondition.HUNG && needsRestart(now);
    }

    /// Whether the agent has been locked out for a while, in a container whose check has never passed.
    public boolean isLockedOutBeforeFirstPass(Instant now) {
        return !admitted && condition.state() == AgentCondition.LOCKED_OUT && needsRestart(now);
    }

    private boolean needsRestart(Instant now) {
        return switch (condition.state()) {
            case LOCKED_OUT, SERVERS_REPLACED, CLIENT_CLOSED, HUNG -> condition.hasLasted(CONFIRMATION, now);
            case STUCK -> condition.hasLasted(LONGEST_STALL, now);
            case API_CLOSED -> condition.hasLasted(LONGEST_RESTART, now);
            case WORKING, LOG_BEHIND, LOG_DIVERGED, NOT_VOTING, VOTE_UNKNOWN, SURVIVING, WAITING -> false;
            case CUT_OFF, NO_SERVER, EXPIRED, AWAITS_RESTORE -> false;
        };
    }

    /// Why the check fails, in one line.
    public String problem() {
        return "not healthy: " + condition.state().text();
    }
}

package consul.launcher.operator.hooks;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.data.BootstrapReport;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.servers.VoterProgress;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.protocol.Next;
import consul.launcher.operator.aws.AwsFailure.AwsException;
import consul.launcher.operator.aws.LifecycleActions.Operation;
import consul.launcher.operator.task.Decision;
import consul.launcher.operator.task.Step;
import consul.launcher.operator.task.Task;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.jspecify.annotations.Nullable;

/// Answers one lifecycle hook as the [HookPolicy] decides. Only the group's responses show whether it is waiting, so a
/// new operator process continues where the last one ended.
public final class HookTask implements Task {

    /// A hook's heartbeat timeout is at least 30 s.
    private static final Duration REPEAT_INTERVAL = Duration.ofSeconds(20);

    /// The launch hook may begin after the new instance has started, but no later than this.
    private static final Duration LATEST_LAUNCH = Duration.ofMinutes(2);

    /// After the last heartbeat the group still waits for the hook's timeout, which is at most two hours.
    private static final Duration LATEST_COMPLETION = HookPolicy.LONGEST_WAIT.plusHours(2);

    public interface Group {
        /// Returns whether the group waits because of this hook.
        boolean send(Operation operation, String hook) throws AwsException;
    }

    private final String hook;
    private final int expectedServers;
    private final ConsulClient agent;
    private final VoterProgress progress;
    private final LauncherFiles files;
    private final Group group;
    private final InstantSource clock;

    private @Nullable Operation lastSent;
    private Instant nextRepeat = Instant.MIN;

    /// @param expectedServers the cluster's size; 0 if it isn't known
    public HookTask(
            String hook,
            int expectedServers,
            ConsulClient agent,
            VoterProgress progress,
            LauncherFiles files,
            Group group,
            InstantSource clock) {
        this.hook = hook;
        this.expectedServers = expectedServers;
        this.agent = agent;
        this.progress = progress;
        this.files = files;
        this.group = group;
        this.clock = clock;
    }

    @Override
    public Next run(Step step) {
        Duration waited = Duration.between(step.need().since(), clock.instant());
        Decision<HookPolicy.Answer> decision = isLaunch(step)
                ? decideLaunch(waited)
                : HookPolicy.terminating(step.need().cause(), isRestoreBlocked(), waited);
        if (decision instanceof Decision.Do(HookPolicy.Answer answer)) {
            return send(answer, waited, step);
        }
        if (decision instanceof Decision.Nothing(String why, String _)) {
            step.info(name(step) + " gets no more heartbeats, and its default result decides: " + why);
        }
        return isLaunch(step) ? repeatUntil(LATEST_COMPLETION, waited) : new Next.Done();
    }

    private Decision<HookPolicy.Answer> decideLaunch(Duration waited) {
        return switch (agent.leader()) {
            case Ok(String leader) when !leader.isEmpty() -> decideByVoters(waited);
            // Without a leader Consul holds the request for the servers' health, and logs an error.
            case Ok<String> _, Failed<String> _ -> HookPolicy.launchingWithoutLeader(isRestoreBlocked(), waited);
        };
    }

    private Decision<HookPolicy.Answer> decideByVoters(Duration waited) {
        ApiAnswer<Decision<HookPolicy.Answer>> decision = progress.judge(agent, /* mayWait= */ () -> true)
                .then(voters -> agent.nodeId().map(id -> HookPolicy.launching(voters, id, expectedServers, waited)));
        return switch (decision) {
            case Ok(Decision<HookPolicy.Answer> made) -> made;
            case Failed<?> _ -> HookPolicy.launchingWithoutVote(waited);
        };
    }

    /// Goes by the system's clock, as the time of the report's file does.
    private boolean isRestoreBlocked() {
        return new BootstrapReport(files)
                .read(Instant.now())
                .filter(wait -> wait.cause() == BootstrapReport.Cause.BLOCKED_RESTORE)
                .isPresent();
    }

    /// Sends a new answer at once, and the same one every 20 s.
    private Next send(HookPolicy.Answer answer, Duration waited, Step step) {
        if (answer.operation() == lastSent && clock.instant().isBefore(nextRepeat)) {
            return Next.NEXT_POLL;
        }
        lastSent = answer.operation();
        nextRepeat = clock.instant().plus(REPEAT_INTERVAL);
        boolean groupWaits;
        try {
            groupWaits = group.send(answer.operation(), hook);
        } catch (AwsException e) {
            step.warn(
                    e.failure.detail(),
                    name(step) + " can't be answered, and its default result decides when its time is over: "
                            + e.getMessage());
            return repeatUntil(HookPolicy.LONGEST_WAIT, waited);
        }
        if (!groupWaits) {
            // A termination may first wait for a load balancer, or for the end of a Spot notice.
            return repeatUntil(isLaunch(step) ? LATEST_LAUNCH : HookPolicy.LONGEST_WAIT, waited);
        }
        if (answer.operation() == Operation.COMPLETE) {
            step.info(name(step) + " completed: " + answer.reason());
            return new Next.Done();
        }
        step.info(name(step) + " not completed yet: " + answer.reason());
        return Next.NEXT_POLL;
    }

    private static Next repeatUntil(Duration limit, Duration waited) {
        return waited.compareTo(limit) > 0 ? new Next.Done() : Next.NEXT_POLL;
    }

    private static boolean isLaunch(Step step) {
        return step.call().duty() == Duty.LAUNCH_HOOK;
    }

    private String name(Step step) {
        return step.call().duty().label() + " " + hook;
    }
}

package consul.launcher.testkit;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.servers.Agents;
import consul.launcher.common.json.Json;
import consul.launcher.common.log.Log;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.protocol.Message.Call;
import consul.launcher.common.protocol.Need;
import consul.launcher.common.protocol.Next;
import consul.launcher.common.time.Timed;
import consul.launcher.operator.task.Step;
import consul.launcher.operator.task.Task;
import consul.launcher.watch.dispatch.DutySchedule;
import consul.launcher.watch.duty.AgentState;
import consul.launcher.watch.duty.AgentStateTracker;
import consul.launcher.watch.duty.DutyProfile;
import consul.launcher.watch.duty.WakeRule;
import consul.launcher.watch.health.AgentObservation;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/// Runs a task when a launcher would: by the real health tracker, wake rule and agenda, but without a process.
public final class DutyDriver {

    /// A reply comes a little after its call, so a pause of one poll interval skips a poll.
    private static final Duration STEP_TIME = Duration.ofMillis(1);

    private final DutyProfile profile;
    private final Task task;
    private final InstantSource clock;
    private final Log log;
    private final AgentStateTracker tracker;
    private final DutySchedule agenda = new DutySchedule();
    private Timed<AgentState.Instance> instance;

    /// @param profile has the task's duty and no other
    public DutyDriver(DutyProfile profile, Task task, Agents agents, InstantSource clock, Log log) {
        this.profile = profile;
        this.task = task;
        this.clock = clock;
        this.log = log;
        this.tracker = new AgentStateTracker(profile, agents, new LauncherFiles(Path.of("/nonexistent")), clock, log);
        this.instance = new Timed<>(AgentState.Instance.RUNNING, clock.instant());
    }

    /// For a test that calls a task itself.
    public static Step firstStep(Duty duty, Log log) {
        Need need = new Need(Need.Cause.STARTING, Instant.EPOCH);
        return new Step(new Call(duty, need, 0, Optional.empty(), Json.newObject()), log);
    }

    public void setInstance(AgentState.Instance state) {
        instance = instance.update(state, clock.instant());
    }

    /// @param leader its address; empty text if the agent knows none
    public void poll(String leader) {
        tracker.update(AgentObservation.of(new ApiAnswer.Ok<>(leader)));
        AgentState agentState = tracker.agentState(instance);
        for (Call call : agenda.takeDue(new WakeRule(profile, agentState).needs(), agentState)) {
            Step step = new Step(call, log);
            Next next = task.run(step);
            agenda.replied(step.reply(next), clock.instant().plus(STEP_TIME));
        }
    }

    /// Whether no operator has to run.
    public boolean isIdle() {
        return agenda.isIdle(clock.instant());
    }
}

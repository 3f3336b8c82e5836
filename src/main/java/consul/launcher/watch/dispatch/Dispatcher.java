package consul.launcher.watch.dispatch;

import consul.launcher.common.log.Log;
import consul.launcher.common.log.ResourceLimits;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.protocol.Message;
import consul.launcher.common.protocol.Message.Call;
import consul.launcher.common.protocol.Message.Reply;
import consul.launcher.common.protocol.Need;
import consul.launcher.common.protocol.Prerequisite.Observation;
import consul.launcher.watch.duty.AgentState;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Runs one operator process at a time: starts it when a duty is due, serves its requests, and tells it to end when it
/// is idle.
public final class Dispatcher implements Operators {

    /// A disk that hangs must not keep the launcher from exiting. In that case the next launcher cleans up.
    private static final Duration LONGEST_CLEAN_UP = Duration.ofSeconds(4);

    private static final String START_CONSUL = "have Consul started again";

    private final OperatorCommand command;
    private final OperatorRoom room;
    private final OperatorLimits limits;
    private final ConsulPause consul;
    private final Consumer<Observation> observations;
    private final InstantSource clock;
    private final Log log;
    private final DutySchedule schedule = new DutySchedule();

    private @Nullable OperatorProcess operator;
    /// Whether the current operator was told to end. No new operator is started until it has ended.
    private boolean dismissed;
    private boolean closed;
    /// The end of the pause after thrashing. The schedule would forget it when a stalled Consul interrupts the need.
    private Instant earliestStart = Instant.MIN;

    public Dispatcher(
            OperatorCommand command,
            OperatorRoom room,
            OperatorLimits limits,
            ConsulPause consul,
            Consumer<Observation> observations,
            InstantSource clock,
            Log log) {
        this.command = command;
        this.room = room;
        this.limits = limits;
        this.consul = consul;
        this.observations = observations;
        this.clock = clock;
        this.log = log.withoutRepetitions();
    }

    @Override
    public synchronized void update(Map<Duty, Need> needs, AgentState agentState) {
        if (closed || dismissed || clock.instant().isBefore(earliestStart)) {
            return;
        }
        List<Call> calls = schedule.takeDue(needs, agentState);
        try {
            for (Call call : calls) {
                OperatorProcess running = runningOperator();
                running.expect(stepOf(call.duty()), limits.step().apply(call.duty()));
                running.send(call);
            }
        } catch (IOException | RuntimeException | Error e) {
            failed("can't be started (" + ResourceLimits.describe(e).orElse(e.toString()) + ")");
        }
        if (operator != null && schedule.isIdle(clock.instant())) {
            dismissed = true;
            operator.dismiss();
        }
    }

    @Override
    public synchronized boolean isDone(Duty duty) {
        return schedule.isDone(duty);
    }

    @Override
    public synchronized boolean hasReplied(Duty duty) {
        return schedule.hasReplied(duty);
    }

    @Override
    public synchronized boolean awaitsFirstTry(Duty duty) {
        return schedule.awaitsFirstTry(duty);
    }

    @Override
    public void stop() {
        markClosed().ifPresent(OperatorProcess::kill);
    }

    /// Kills the operator, and withdraws a recovery plan whose `peers.json` Consul hasn't read. Consul has exited by
    /// now.
    @Override
    public void close() {
        Optional<OperatorProcess> last = markClosed();
        last.ifPresent(OperatorProcess::kill);
        if (!consul.mayHavePlan()) {
            return;
        }
        Thread cleanUp = Thread.ofPlatform().daemon().name("take-back").start(() -> {
            last.ifPresent(OperatorProcess::awaitEnd);
            consul.takeBackUnusedPlan();
        });
        try {
            cleanUp.join(LONGEST_CLEAN_UP);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized Optional<OperatorProcess> markClosed() {
        closed = true;
        return Optional.ofNullable(operator);
    }

    private OperatorProcess runningOperator() throws IOException {
        if (operator == null) {
            OperatorProcess started = OperatorProcess.start(command, limits.silence(), log);
            room.watch(started);
            started.startThread("operator-messages", () -> serve(started));
            operator = started;
        }
        return operator;
    }

    /// Handles an operator's messages until it has ended. Then starts Consul if the operator has left it stopped.
    private void serve(OperatorProcess process) {
        try {
            for (Optional<Message> next = process.receive(); next.isPresent(); next = process.receive()) {
                handle(next.get(), process);
            }
        } catch (IOException | RuntimeException | Error e) {
            process.kill();
            log.bug("serving the operator", e);
        } finally {
            cleanUpAfter(process);
        }
    }

    private void handle(Message message, OperatorProcess process) {
        switch (message) {
            case Reply reply -> {
                process.fulfilled(stepOf(reply.duty()));
                replied(reply);
            }
            case Message.FaultReport report ->
                room.explain(report, process.pid()).logIfNew(log);
            case Message.Observed(Observation seen) -> observations.accept(seen);
            case Message.StopConsul _ -> process.send(receiptFor(() -> stopConsul(process)));
            case Message.StartAsBefore _ -> process.send(receiptFor(() -> startConsul(consul::startAsBefore, process)));
            case Message.StartWithPlan(String hash) ->
                process.send(receiptFor(() -> startConsul(() -> consul.startWithPlan(hash), process)));
            case Message.RestartToBootstrap _ -> process.send(receiptFor(consul::restartToBootstrap));
            case Message.Heartbeat _, Message.Assignment _, Message.Receipt _, Call _ -> {}
        }
    }

    /// What the operator asks the launcher to do with Consul.
    private interface Request {
        void serve() throws IOException;
    }

    private static Message.Receipt receiptFor(Request request) {
        try {
            request.serve();
            return new Message.RequestServed();
        } catch (IOException e) {
            return new Message.RequestFailed(String.valueOf(e.getMessage()));
        }
    }

    private void stopConsul(OperatorProcess process) throws IOException {
        consul.stop();
        process.expect(START_CONSUL, limits.consulStopped());
    }

    private void startConsul(Request start, OperatorProcess process) throws IOException {
        start.serve();
        process.fulfilled(START_CONSUL);
    }

    private synchronized void replied(Reply reply) {
        schedule.replied(reply, clock.instant().plus(room.rest()));
    }

    /// Waits for the operator's exit first, so that it can't write any file while its recovery plan is withdrawn.
    private void cleanUpAfter(OperatorProcess process) {
        String how = process.awaitEnd();
        try {
            if (!isClosed()) {
                consul.operatorEnded();
            }
        } finally {
            ended(how, process.hasThrashed());
        }
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    private synchronized void ended(String how, boolean hasThrashed) {
        boolean wasExpected = dismissed || closed;
        operator = null;
        dismissed = false;
        if (hasThrashed && !closed) {
            schedule.operatorFailed(clock.instant());
            earliestStart = clock.instant().plus(OperatorRoom.PAUSE_AFTER_THRASHING);
            log.warn(ThrashingGuard.warningAfterKill(OperatorRoom.PAUSE_AFTER_THRASHING));
        } else if (!wasExpected) {
            failed(how);
        }
    }

    private void failed(String how) {
        Duration pause =
                schedule.operatorFailed(clock.instant().plus(room.rest())).plus(room.rest());
        log.warn("the operator " + how + ": its work is tried again in " + pause.toSeconds() + " s");
    }

    private static String stepOf(Duty duty) {
        return "finish a step of the duty '" + duty.label() + "'";
    }
}

package consul.launcher.watch.formation;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.common.log.Log;
import consul.launcher.common.time.Backoff;
import consul.launcher.common.time.Timed;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Warns once of the [FormationCause] of an agent that has never had a leader. It makes no request in the first half
/// minute, and none after the first leader.
public final class FormationPoll {

    private static final Duration PAUSE = Duration.ofSeconds(30);

    /// How long the same cause must be seen. With the pause before the first look, that makes a minute.
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /// Likewise five minutes, in which an autoscaling group has launched an instance, and ECS has started its task. The
    /// time begins anew with each server that joins.
    private static final Duration PATIENCE_WITH_INSTANCES = Duration.ofSeconds(270);

    private final Supplier<CompletableFuture<ApiAnswer<Optional<FormationFacts>>>> probe;
    private final Log log;
    private final Backoff backoff = Backoff.afterDenials();
    private Optional<CompletableFuture<ApiAnswer<Optional<FormationFacts>>>> pending = Optional.empty();
    private Timed<Optional<FormationCause>> seen;
    private Instant lastLook;
    private boolean isOver;

    /// @param probe starts a [FormationProbe] in the background, since a client's request to a server can take 40 s
    public FormationPoll(
            Supplier<CompletableFuture<ApiAnswer<Optional<FormationFacts>>>> probe, Instant start, Log log) {
        this.probe = probe;
        this.log = log.withoutRepetitions();
        this.seen = new Timed<>(Optional.empty(), start);
        this.lastLook = start;
    }

    /// @param hasLeader whether the agent knows a leader now
    public void poll(boolean hasLeader, Instant now) {
        isOver |= hasLeader;
        if (isOver) {
            return;
        }
        if (pending.isEmpty() && !now.isBefore(lastLook.plus(PAUSE)) && !backoff.isPaused(now)) {
            lastLook = now;
            pending = Optional.of(probe.get());
        }
        if (pending.isPresent() && pending.get().isDone()) {
            var look = pending.get();
            pending = Optional.empty();
            judge(look.join());
        }
    }

    private void judge(ApiAnswer<Optional<FormationFacts>> answer) {
        switch (answer) {
            case Ok(Optional<FormationFacts> facts) -> {
                backoff.reset();
                isOver = facts.isEmpty();
                facts.ifPresent(this::warnIfItLasts);
            }
            case ApiAnswer.Denied<?> _ -> {
                backoff.failed(lastLook);
                log.info("no leader yet, and the launcher may not look for the cause: " + FormationProbe.IF_DENIED);
            }
            // The next look asks again.
            case Failed<?> _ -> {}
        }
    }

    private void warnIfItLasts(FormationFacts facts) {
        Optional<FormationCause> cause = new FormationRule(facts).cause();
        seen = seen.update(cause, lastLook);
        if (cause.isEmpty()) {
            return;
        }
        boolean awaitsInstances = facts.isOnAws() && cause.get().awaitsOthers();
        if (seen.hasLasted(awaitsInstances ? PATIENCE_WITH_INSTANCES : PATIENCE, lastLook)) {
            isOver = true;
            log.warn("no leader yet: " + cause.get().problem().line());
        }
    }
}

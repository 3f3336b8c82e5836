package consul.launcher.cli.health;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.Deadline;
import consul.launcher.common.variable.Problem;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.context.TargetAgent;
import consul.launcher.watch.formation.FormationCause;
import consul.launcher.watch.formation.FormationFacts;
import consul.launcher.watch.formation.FormationProbe;
import consul.launcher.watch.formation.FormationRule;
import consul.launcher.watch.health.ConditionProbe;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Looks for the [FormationCause] in the background of `wait`, so that its last words don't prolong its timeout.
final class FormationWatch {

    private static final Duration PAUSE = Duration.ofSeconds(3);

    private final LauncherContext context;
    private final Deadline timeout;
    private Optional<CompletableFuture<ApiAnswer<Optional<FormationFacts>>>> pending = Optional.empty();
    private Deadline pause = new Deadline(Duration.ZERO);
    private Optional<Problem> latest = Optional.empty();
    private boolean isOver;

    FormationWatch(LauncherContext context, Deadline timeout) {
        this.context = context;
        this.timeout = timeout;
    }

    /// Call after each failed check. Begins just early enough for a client's slowest request.
    void poll() {
        pending.filter(CompletableFuture::isDone).ifPresent(look -> note(look.join()));
        boolean isDue = pause.hasPassed() && !timeout.isFurtherAwayThan(ConditionProbe.RPC_TIMEOUT);
        if (pending.isEmpty() && isDue && !isOver) {
            pending = Optional.of(Deadline.inBackground(() -> new FormationSurvey(TargetAgent.find(context)).take()));
        }
    }

    Optional<Problem> latest() {
        return latest;
    }

    private void note(ApiAnswer<Optional<FormationFacts>> answer) {
        pending = Optional.empty();
        pause = new Deadline(PAUSE);
        // Consul may log each denial.
        isOver = answer instanceof ApiAnswer.Denied || answer.equals(FormationProbe.NO_FIRST_START);
        latest = switch (answer) {
            case Ok(Optional<FormationFacts> found) ->
                found.flatMap(facts -> new FormationRule(facts).cause()).map(FormationCause::problem);
            // `wait` then names no cause.
            case Failed<?> _ -> Optional.empty();
        };
    }
}

package consul.launcher.cli.status;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Deadline;
import consul.launcher.agent.api.SnapshotService;
import consul.launcher.agent.api.TokenCheck;
import consul.launcher.cli.snapshot.SnapshotAge;
import consul.launcher.common.protocol.Prerequisite;
import consul.launcher.common.protocol.Prerequisite.Observation;
import consul.launcher.common.settings.SecuritySettings;
import consul.launcher.start.context.RunningSetup;
import consul.launcher.watch.protection.Observations;
import consul.launcher.watch.protection.Protection;
import consul.launcher.watch.protection.ProtectionRules;
import consul.launcher.watch.protection.ProtectionSetup.Start;
import consul.launcher.watch.protection.ProtectionState;
import consul.launcher.watch.protection.Protections;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// Finds the state of the protections for `status`, from the faults that the launcher has recorded and from the checks
/// that finish before the deadline.
final class ProtectionSurvey {

    /// A check that runs in the background. If it gets no answer, its protection is unknown.
    private record Pending(Protection protection, CompletableFuture<ApiAnswer<Optional<Observation>>> answer) {}

    private final RunningSetup setup;
    private final ConsulClient agent;
    private final Deadline deadline;

    /// A later check overrules an earlier check of the same prerequisite.
    private final List<Pending> pending = new ArrayList<>();

    private boolean isLeaderless;

    ProtectionSurvey(RunningSetup setup, ConsulClient agent, Deadline deadline) {
        this.setup = setup;
        this.agent = agent;
        this.deadline = deadline;
    }

    void askStore(SnapshotAge store) {
        if (setup.agent().asksForSnapshots()) {
            pending.add(new Pending(Protection.SNAPSHOTS, deadline.ask(() -> new ApiAnswer.Ok<>(store.observe()))));
        }
    }

    /// @param recoveryBlockers checks what would block a recovery, and observes the deadline itself
    void askCluster(ApiAnswer<String> leader, Supplier<ApiAnswer<Observation>> recoveryBlockers) {
        isLeaderless = switch (leader) {
            case Ok(String address) -> address.isEmpty();
            case Failed<?> _ -> false;
        };
        if (isLeaderless) {
            return;
        }
        // Ignore the faults that the launcher has recorded, because they may be fixed by now.
        if (ProtectionRules.decide(setup.agent(), Observations.NONE)
                .of(Protection.RECOVERY)
                .isOn()) {
            Supplier<ApiAnswer<Optional<Observation>>> question =
                    () -> leader.then(_ -> recoveryBlockers.get()).map(Optional::of);
            pending.add(new Pending(Protection.RECOVERY, Deadline.inBackground(question)));
        }
        if (leader instanceof Failed) {
            return;
        }
        if (setup.agent().asksForSnapshots()) {
            pending.add(new Pending(Protection.SNAPSHOTS, deadline.ask(this::failedRound)));
        }
        if (setup.agent().start() == Start.EXEC && agent.security().managesAcls()) {
            pending.add(new Pending(Protection.ACLS, deadline.ask(this::tokens)));
        }
    }

    private ApiAnswer<Optional<Observation>> failedRound() {
        return switch (new SnapshotService(agent, InstantSource.system()).failure()) {
            case Ok(Optional<String> cause) -> new Ok<>(cause.map(Prerequisite.SNAPSHOT_ROUND::fails));
            case Failed<?> failure when failure.isTemporary() -> failure.retyped();
            // The age of the newest snapshot has to do.
            case Failed<?> _ -> new Ok<>(Optional.empty());
        };
    }

    private ApiAnswer<Optional<Observation>> tokens() {
        return new TokenCheck(agent)
                .problems(SecuritySettings.TOKENS)
                .map(problems -> Optional.of(Prerequisite.TOKENS.holdsWithout(problems, "")));
    }

    Protections await() {
        Observations observed = setup.observed();
        for (Pending question : pending) {
            switch (question.answer().join()) {
                case Ok(Optional<Observation> seen) ->
                    observed = observed.with(seen.stream().toList());
                // Its protection becomes unknown below.
                case Failed<?> _ -> {}
            }
        }
        Protections states = ProtectionRules.decide(setup.agent(), observed);
        for (Pending question : pending) {
            if (question.answer().join() instanceof Failed<?> answer) {
                var unknown = answer.isLate() ? ProtectionState.LATE : ProtectionState.unknown(answer.describe());
                states = states.withUnknown(question.protection(), unknown);
            }
        }
        return isLeaderless
                ? states.withUnknown(Protection.RECOVERY, ProtectionState.unknown(Protections.RECOVERY_IN_OUTAGE))
                : states;
    }
}

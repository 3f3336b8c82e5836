package consul.launcher.operator.restore;

import consul.launcher.agent.servers.Quorum;
import consul.launcher.operator.restore.RestoreNote.Loaded;
import consul.launcher.operator.restore.RestoreNote.Loading;
import consul.launcher.operator.restore.RestoreNote.Proposed;
import consul.launcher.operator.restore.RestoreNote.Waiting;
import consul.launcher.operator.store.StoreOwner.Server;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Decides a server's next move in a restore, from the notes of all new servers. Pure.
///
/// No two servers accept different plans: each writes its proposal before it reads the others' notes, and accepts only
/// if none of those names another plan. So the later of two sees the earlier. A server gives an accepted plan up only
/// if that plan [has failed](#hasFailed), and a plan that has failed makes nobody a voter.
///
/// @param own as it was in the store before `notes` were read
/// @param notes of all servers, this one included
/// @param isDead whether EC2 had proven a server's instance dead, or had forgotten it, before `notes` were read
record PlanAgreement(RestoreNote own, List<RestoreNote> notes, Predicate<Server> isDead) {

    private static final Comparator<RestoreNote> ACCEPTED_THEN_EARLIEST = Comparator.comparing(
                    (RestoreNote note) -> !note.hasAccepted())
            .thenComparing(note -> note.plan().orElseThrow().id());

    sealed interface Move {}

    /// No server has a plan, so this one may propose one.
    record Idle() implements Move {}

    record Propose(RestorePlan plan) implements Move {}

    record Accept(RestorePlan plan) implements Move {}

    record Load(RestorePlan plan) implements Move {}

    /// Every voter that is left has the same state, so any of them may lead.
    record Promote(RestorePlan plan) implements Move {}

    record Withdraw() implements Move {}

    record WaitFor(RestoreObstacle obstacle, List<Server> servers) implements Move {}

    Move decide() {
        if (own.hasAccepted() && hasFailed(own.plan().orElseThrow())) {
            return new Withdraw();
        }
        return switch (own.stage()) {
            case Waiting _, Proposed _ -> choosePlan();
            case Loading(RestorePlan plan) -> new Load(plan);
            case Loaded loaded -> awaitOthers(loaded);
        };
    }

    private Move choosePlan() {
        List<RestoreNote> withPlan = notes.stream()
                .filter(note -> note.plan().isPresent() && !isDead.test(note.server()))
                .toList();
        Optional<RestorePlan> preferred = withPlan.stream()
                .sorted(ACCEPTED_THEN_EARLIEST)
                .flatMap(note -> note.plan().stream())
                .filter(plan -> !hasFailed(plan))
                .findFirst()
                .filter(plan -> plan.voters().contains(own.server()));
        if (!preferred.equals(own.plan())) {
            return preferred.<Move>map(Propose::new).orElseGet(Withdraw::new);
        }
        List<Server> dissenters = withPlan.stream()
                .filter(note -> !note.plan().equals(preferred))
                .map(RestoreNote::server)
                .toList();
        if (!dissenters.isEmpty()) {
            return new WaitFor(RestoreObstacle.OTHER_PLAN, dissenters);
        }
        return preferred.<Move>map(Accept::new).orElseGet(Idle::new);
    }

    /// Each voter had a note when the plan was made. If that is gone, the cluster has had a leader.
    private Move awaitOthers(Loaded loaded) {
        List<RestoreNote> behind = notes.stream()
                .filter(note -> loaded.plan().voters().contains(note.server()) && !isDead.test(note.server()))
                .filter(note -> !note.stage().equals(loaded))
                .toList();
        if (behind.isEmpty()) {
            return new Promote(loaded.plan());
        }
        boolean differs = behind.stream()
                .anyMatch(note ->
                        note.stage() instanceof Loaded other && other.plan().equals(loaded.plan()));
        return new WaitFor(
                differs ? RestoreObstacle.OTHER_STATE : RestoreObstacle.NOT_LOADED,
                behind.stream().map(RestoreNote::server).toList());
    }

    /// Whether a server couldn't load the plan's snapshot, or too few of its voters are left for an election.
    private boolean hasFailed(RestorePlan plan) {
        boolean cantBeLoaded = notes.stream()
                .flatMap(note -> note.failure().stream())
                .anyMatch(failure -> failure.plan().equals(plan));
        long left = plan.voters().stream().filter(voter -> !isGone(voter)).count();
        return cantBeLoaded || left < Quorum.of(plan.voters().size());
    }

    private boolean isGone(Server voter) {
        boolean isReplaced = notes.stream()
                .map(RestoreNote::server)
                .anyMatch(server -> server.address().equals(voter.address()) && !server.equals(voter));
        return isReplaced || isDead.test(voter);
    }
}

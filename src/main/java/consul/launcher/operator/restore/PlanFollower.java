package consul.launcher.operator.restore;

import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.data.RestoreJournal;
import consul.launcher.agent.data.RestoredSnapshot.State;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.restore.PlanAgreement.Accept;
import consul.launcher.operator.restore.PlanAgreement.Idle;
import consul.launcher.operator.restore.PlanAgreement.Load;
import consul.launcher.operator.restore.PlanAgreement.Move;
import consul.launcher.operator.restore.PlanAgreement.Promote;
import consul.launcher.operator.restore.PlanAgreement.Propose;
import consul.launcher.operator.restore.PlanAgreement.WaitFor;
import consul.launcher.operator.restore.PlanAgreement.Withdraw;
import consul.launcher.operator.restore.RestoreNote.Failure;
import consul.launcher.operator.restore.RestoreNote.Loaded;
import consul.launcher.operator.restore.RestoreNote.Loading;
import consul.launcher.operator.restore.RestoreNote.Proposed;
import consul.launcher.operator.restore.RestoreNote.Waiting;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.StoreOwner.Server;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Makes the moves that the [PlanAgreement] decides for this server.
///
/// The process may be killed at any point. Each note goes into the [RestoreJournal] before it goes into the store, and
/// the raft directory changes only by a rename, so the next operator goes on from there.
final class PlanFollower {

    private interface Change {
        void make() throws IOException;
    }

    private final RestoreContext context;
    private final RestoreNotes notes;
    private final RestoreReporter reporter;
    private final RestoreJournal journal;
    private final RaftSeed seed;

    private RestoreNote own;
    private List<RestoreNote> seen = List.of();

    /// @param own from the journal, or a first note that isn't written yet
    PlanFollower(RestoreContext context, RestoreReporter reporter, RestoreNote own) {
        this.context = context;
        this.notes = new RestoreNotes(context.store(), own.cluster());
        this.reporter = reporter;
        this.journal = new RestoreJournal(context.files());
        this.seed = context.seed();
        this.own = own;
    }

    RestoreNote own() {
        return own;
    }

    /// The notes of all servers, as they were last read.
    List<RestoreNote> seen() {
        return seen;
    }

    /// The servers whose loss would matter.
    List<Server> namedServers() {
        return Stream.concat(seen.stream(), Stream.of(own))
                .flatMap(note -> Stream.concat(Stream.of(note.server()), votersOf(note).stream()))
                .toList();
    }

    private static List<Server> votersOf(RestoreNote note) {
        return note.plan().map(RestorePlan::voters).orElse(List.of());
    }

    /// Begins anew if the server has been restarted with another address or another Consul.
    void continueAs(RestoreNote first) throws IOException {
        boolean hasMoved = !own.server().address().equals(first.server().address());
        if (hasMoved && own.plan().isPresent()) {
            if (!takeOut()) {
                return;
            }
            journal.write(context.place(), first.text());
            journal.endTrial();
        }
        if (hasMoved || (own.plan().isEmpty() && !own.version().equals(first.version()))) {
            own = first;
        }
    }

    /// Has this server's note from an earlier address fail the plan that would wait for it in vain. That plan may have
    /// been made while the server was down.
    private void failPlansOfFormerAddresses(Predicate<Server> isDead) throws IOException {
        for (RestoreNote former : seen) {
            Server server = former.server();
            if (!server.raftId().equals(own.server().raftId())
                    || server.address().equals(own.server().address())) {
                continue;
            }
            Optional<Failure> failure = seen.stream()
                    .filter(note -> note.hasAccepted() && !isDead.test(note.server()))
                    .flatMap(note -> note.plan().stream())
                    .filter(plan -> plan.voters().contains(server))
                    .findFirst()
                    .or(former::plan)
                    .map(plan -> new Failure(plan, "its address has changed"));
            if (failure.isPresent() && !former.equals(former.after(failure.get()))) {
                notes.write(former.after(failure.get()));
            }
        }
    }

    /// Makes all moves that are possible now, and returns the one at which it has stopped.
    ///
    /// @param mayWrite false if a server without a plan must not put its note into the store again
    Move advance(Predicate<Server> isDead, boolean mayWrite) throws IOException {
        while (true) {
            seen = notes.read(votersOf(own));
            failPlansOfFormerAddresses(isDead);
            if (!seen.contains(own)) {
                boolean hasOutdatedNote = seen.stream().map(RestoreNote::server).anyMatch(own.server()::equals);
                if (own.plan().isEmpty() && !mayWrite && !hasOutdatedNote) {
                    return new Idle();
                }
                write(own);
                seen = notes.read(votersOf(own));
            }
            if (!seen.contains(own)) {
                throw new SnapshotException("the store doesn't return the file '" + notes.fileOf(own.server())
                        + "' as it was just written: two servers may have the same address");
            }
            Move move = new PlanAgreement(own, seen, isDead).decide();
            if (!make(move)) {
                return move;
            }
        }
    }

    /// Returns whether another move may follow at once.
    private boolean make(Move move) throws IOException {
        switch (move) {
            case Idle _, WaitFor _ -> {
                return false;
            }
            case Propose(RestorePlan plan) -> propose(plan);
            case Accept(RestorePlan plan) -> write(own.at(new Loading(plan)));
            case Load(RestorePlan plan) -> {
                return load(plan);
            }
            case Promote(RestorePlan plan) -> {
                reporter.progress("restoring " + plan.order().snapshot() + ": the servers elect a leader");
                context.indexes().noteRestore(plan.order().index());
                withConsulStopped(seed::promote);
                return false;
            }
            case Withdraw _ -> {
                if (!takeOut()) {
                    return false;
                }
                write(own.at(new Waiting()));
            }
        }
        return true;
    }

    void propose(RestorePlan plan) throws IOException {
        reporter.progress("restoring " + plan.order().snapshot() + ": the servers agree on it");
        write(own.at(new Proposed(plan)));
    }

    /// Returns false while Consul loads the snapshot.
    private boolean load(RestorePlan plan) throws IOException {
        if (seed.state() == State.ABSENT) {
            Optional<String> failure = journal.incident();
            if (failure.isEmpty()) {
                failure = place(plan);
            }
            if (failure.isPresent()) {
                write(own.after(new Failure(plan, failure.get())));
            }
            return failure.isPresent();
        }
        // Consul opens its API after raft has loaded the snapshot, which names the other voters.
        boolean isLoaded = switch (context.agents().peers()) {
            case Ok(List<String> peers) -> peers.size() >= plan.voters().size() - 1;
            case Failed<?> _ -> false;
        };
        if (isLoaded) {
            journal.endTrial();
            write(own.at(new Loaded(plan, seed.checksum())));
        }
        return isLoaded;
    }

    /// Returns why the snapshot can never be loaded; empty if Consul was restarted.
    private Optional<String> place(RestorePlan plan) throws IOException {
        SnapshotName name = plan.order().snapshot();
        reporter.progress("restoring " + name + ": fetching it");
        try {
            reporter.announce(name, seed.inspect(name), own.server());
        } catch (SnapshotException e) {
            if (e.isDamaged() || context.store().find(name.toString()::equals).isEmpty()) {
                return Optional.of(e.getMessage());
            }
            throw e;
        }
        context.log().info(seed.stage(plan, own.server()));
        reporter.progress("restoring " + name + ": Consul loads it");
        seed.release();
        journal.beginTrial();
        withConsulStopped(() -> {
            // A leader may have added this server meanwhile.
            if (!seed.hasOtherData()) {
                seed.place();
            }
        });
        return seed.state() == State.ABSENT ? Optional.of("its raft directory has other data") : Optional.empty();
    }

    /// Returns false if the server has got entries from a leader, and so belongs to the restored cluster after all.
    private boolean takeOut() throws IOException {
        if (seed.state() == State.HELD_BACK) {
            withConsulStopped(this::takeOutOrPromote);
        }
        return seed.state() == State.ABSENT;
    }

    private void takeOutOrPromote() throws IOException {
        if (seed.hasOtherData()) {
            seed.promote();
        } else {
            seed.takeOut();
        }
    }

    /// Ends this server's part, once it belongs to a cluster.
    void finish() throws IOException {
        if (seed.state() == State.HELD_BACK) {
            withConsulStopped(seed::promote);
        }
        seed.release();
        seed.discardStaged();
        if (own.stage() instanceof Loaded(RestorePlan plan, String _)) {
            reporter.restored(plan.order().snapshot(), own.server());
        }
        try {
            notes.deleteAll();
        } catch (SnapshotException e) {
            context.log().warn("the files 'restoring-*' stay in the snapshots' store: " + e.getMessage());
        }
        journal.delete();
    }

    private void write(RestoreNote note) throws IOException {
        journal.write(context.place(), note.text());
        own = note;
        if (!note.hasAccepted()) {
            journal.endTrial();
        }
        notes.write(note);
    }

    private void withConsulStopped(Change change) throws IOException {
        try {
            context.consul().stop();
            change.make();
        } finally {
            context.consul().startAsBefore();
        }
    }
}

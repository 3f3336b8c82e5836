package consul.launcher.operator.restore;

import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.PeerList;
import consul.launcher.agent.data.RestoreJournal;
import consul.launcher.agent.data.RestoredSnapshot.State;
import consul.launcher.agent.servers.PeerProbe;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.bootstrap.BootstrapFindings;
import consul.launcher.operator.bootstrap.Restorer;
import consul.launcher.operator.restore.PlanAgreement.Idle;
import consul.launcher.operator.restore.PlanAgreement.Move;
import consul.launcher.operator.restore.PlanAgreement.WaitFor;
import consul.launcher.operator.restore.RaftSeed.Self;
import consul.launcher.operator.store.StoreOwner.Server;
import consul.launcher.operator.task.Decision;
import consul.launcher.operator.task.Step;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Restores a lost cluster before its first election, so that nobody can read an empty cluster or write to it.
///
/// 1. If the store has a lost cluster's snapshots, each new server puts a [RestoreNote] there.
/// 2. Once a bootstrap would be allowed, the [PlanProposer] makes a plan, and the [PlanAgreement] lets one plan win.
/// 3. The [PlanFollower] has Consul load the snapshot as a non-voter, and makes it a voter when all have done so.
public final class RestoreWatch implements Restorer {

    /// A plan isn't made of older findings, as after a long download. A slow store's small requests take less.
    private static final Duration FRESH = Duration.ofMinutes(2);

    private static final String STORE = "snapshot store";

    private final RestoreContext context;
    private final RestoreJournal journal;
    private final RestoreReporter reporter;
    private final PlanProposer proposer;
    private final RestorePace pace;

    private @Nullable StoreContent store;
    private IOException storeFailure = new IOException("it wasn't read yet");
    private Set<String> wantedInstances = Set.of();
    private Set<String> askedInstances = Set.of();
    private @Nullable BootstrapFindings findings;
    private Instant foundAt = Instant.MIN;
    private @Nullable Self self;
    private @Nullable PlanFollower follower;
    private boolean isPromoted;

    public RestoreWatch(RestoreContext context) {
        this.context = context;
        this.journal = new RestoreJournal(context.files());
        this.reporter = new RestoreReporter(context);
        this.proposer = new PlanProposer(context);
        this.pace = new RestorePace(context.clock());
    }

    @Override
    public Set<String> readStore() {
        Set<String> instances = new HashSet<>();
        try {
            store = StoreContent.read(context.store());
            instances.addAll(store.ownersServers());
        } catch (SnapshotException e) {
            store = null;
            storeFailure = e;
        }
        if (follower != null) {
            follower.namedServers().forEach(server -> instances.add(server.instance()));
        }
        wantedInstances = Set.copyOf(instances);
        return wantedInstances;
    }

    @Override
    public Verdict consider(BootstrapFindings latest, Step step) {
        findings = latest;
        askedInstances = wantedInstances;
        foundAt = now();
        if (store == null && !latest.hasCluster() && latest.permit().isEmpty()) {
            context.log()
                    .warnOnce(
                            STORE,
                            STORE,
                            "no leader is elected until the store can be read: " + storeFailure.getMessage());
        }
        if (hasNothingToRestore()) {
            return Verdict.NOTHING_TO_RESTORE;
        }
        return advance(latest, step) ? Verdict.REPORTED : Verdict.AWAITS_PERMIT;
    }

    private boolean hasNothingToRestore() {
        return store != null && store.names().isEmpty() && !followsPlan();
    }

    @Override
    public void poll(Step step) {
        try {
            if (follower == null) {
                resume();
            }
            if ((follower != null || findings != null) && hasJoinedCluster()) {
                finish();
            } else if (findings != null && !hasNothingToRestore() && isDue()) {
                var _ = advance(findings, step);
            }
        } catch (IOException e) {
            report(RestoreObstacle.FAILED.because(e), step);
        }
    }

    private void finish() throws IOException {
        findings = null;
        if (follower != null) {
            follower.finish();
            follower = null;
        }
        reporter.clear();
    }

    /// Takes over from an earlier operator.
    private void resume() throws IOException {
        Optional<RestoreNote> own = RestoreNote.of(journal);
        if (own.isPresent()) {
            follower = new PlanFollower(context, reporter, own.get());
            isPromoted = context.seed().state() == State.PROMOTED;
        }
    }

    private boolean hasJoinedCluster() throws IOException {
        if (context.seed().state() == State.ABSENT) {
            return PeerList.of(context.agents().peers()) == PeerList.SOME;
        }
        return switch (context.agents().leader()) {
            case Ok(String leader) -> !leader.isEmpty();
            // Consul may still load the snapshot.
            case Failed<?> _ -> false;
        };
    }

    private boolean isDue() throws IOException {
        return pace.isReadDue() || RestoreOrder.read(context.files(), now()).isPresent();
    }

    @Override
    public boolean followsPlan() {
        return follower != null && follower.own().plan().isPresent() && !isPromoted;
    }

    @Override
    public boolean isMoving() {
        // An operator that has just taken over can't move before it has findings.
        return findings != null && followsPlan() && pace.hasMomentum();
    }

    /// Returns whether the restore has reported how it stands.
    private boolean advance(BootstrapFindings latest, Step step) {
        if (isPromoted) {
            return true;
        }
        Optional<Decision.Blocked<?>> obstacle;
        try {
            obstacle = follower == null ? begin(latest) : goOn(follower, latest);
        } catch (IOException e) {
            obstacle = Optional.of(RestoreObstacle.FAILED.because(e));
        }
        pace.beginPause();

        boolean decides = latest.permit().isPresent() || followsPlan() || isPromoted;
        if (decides) {
            obstacle.ifPresent(blocked -> report(blocked, step));
        }
        return decides;
    }

    /// Writes this server's first note, unless the store is a living cluster's.
    private Optional<Decision.Blocked<?>> begin(BootstrapFindings latest) throws IOException {
        if (latest.hasCluster()) {
            return Optional.empty();
        }
        Optional<Decision.Blocked<?>> obstacle = checkStore(latest);
        if (obstacle.isPresent()) {
            return obstacle;
        }
        follower = new PlanFollower(context, reporter, RestoreNote.first(self(latest), context.scope()));
        return goOn(follower, latest);
    }

    private Optional<Decision.Blocked<?>> goOn(PlanFollower following, BootstrapFindings latest) throws IOException {
        following.continueAs(RestoreNote.first(self(latest), context.scope()));
        boolean mayWrite = !latest.hasCluster() && checkStore(latest).isEmpty();
        Move stop = follow(following, latest, mayWrite);
        if (stop instanceof Idle) {
            return mayWrite ? propose(following, latest) : checkStore(latest);
        }
        return obstacleOf(stop);
    }

    private static Optional<Decision.Blocked<?>> obstacleOf(Move stop) {
        if (stop instanceof WaitFor(RestoreObstacle obstacle, List<Server> servers)) {
            List<String> names = servers.stream().map(Server::instance).toList();
            return Optional.of(new Decision.Blocked<>(obstacle, names, ""));
        }
        return Optional.empty();
    }

    private Move follow(PlanFollower following, BootstrapFindings latest, boolean mayWrite) throws IOException {
        List<RestoreNote> before = following.seen();
        try {
            return following.advance(lostServers(latest)::include, mayWrite);
        } finally {
            if (!following.seen().equals(before)) {
                pace.notesChanged();
            }
            isPromoted = context.seed().state() == State.PROMOTED;
        }
    }

    private LostServers lostServers(BootstrapFindings latest) {
        return new LostServers(latest.facts(), askedInstances);
    }

    private Optional<Decision.Blocked<?>> propose(PlanFollower following, BootstrapFindings latest) throws IOException {
        StoreContent content = Objects.requireNonNull(store);
        // Early, since the download then runs while EC2 still proves the old servers dead.
        var _ = proposer.fetchNewest(content);
        if (latest.permit().isEmpty()) {
            return Optional.empty();
        }
        Decision<RestorePlan> decision = proposer.decide(self(latest), latest, content, following.seen());
        if (decision instanceof Decision.Blocked<RestorePlan> blocked) {
            return Optional.of(blocked);
        }
        if (decision instanceof Decision.Do(RestorePlan plan) && now().isBefore(foundAt.plus(FRESH))) {
            following.propose(plan);
            RestoreOrder.delete(context.files());
            return obstacleOf(follow(following, latest, /* mayWrite= */ true));
        }
        return Optional.empty();
    }

    private Optional<Decision.Blocked<?>> checkStore(BootstrapFindings latest) throws IOException {
        if (store == null) {
            return Optional.of(RestoreObstacle.UNREADABLE.because(storeFailure));
        }
        return store.checkOwner(context, self(latest).server(), latest);
    }

    private Self self(BootstrapFindings latest) throws IOException {
        if (self == null) {
            self = context.seed().identify(latest.facts());
        }
        return self;
    }

    private void report(Decision.Blocked<?> blocked, Step step) {
        boolean needsPerson = reporter.blocked(blocked, pace.unchangedFor(), hasAllServers(), step);
        if (needsPerson && !followsPlan()) {
            // A person may take days.
            context.seed().release();
        }
    }

    /// Whether the expected number of new servers is there. A permit shows that only if gossip can be read.
    private boolean hasAllServers() {
        if (follower != null && follower.seen().size() >= context.servers()) {
            return true;
        }
        if (findings == null || findings.permit().isEmpty()) {
            return followsPlan();
        }
        int blank = Collections.frequency(findings.probes().values(), PeerProbe.NO_PEERS);
        return findings.facts().self().isPresent() || Math.max(1, blank) >= context.servers();
    }

    private Instant now() {
        return context.clock().instant();
    }
}

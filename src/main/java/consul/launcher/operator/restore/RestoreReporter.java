package consul.launcher.operator.restore;

import consul.launcher.agent.data.BootstrapReport;
import consul.launcher.agent.data.BootstrapReport.Cause;
import consul.launcher.agent.data.BootstrapReport.Wait;
import consul.launcher.agent.data.ReportLine;
import consul.launcher.operator.restore.RaftSeed.Inspection;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.StoreOwner.Server;
import consul.launcher.operator.task.Decision;
import consul.launcher.operator.task.Obstacle;
import consul.launcher.operator.task.Step;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Says what a restore does and what it waits for: in the log, the [BootstrapReport] and the audit log.
final class RestoreReporter {

    /// How long the other servers may take for their part before a person is asked.
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    /// The obstacles that come [of an error](RestoreObstacle#because).
    private static final Set<Obstacle> ERRORS = Set.of(RestoreObstacle.UNREADABLE, RestoreObstacle.FAILED);

    private final RestoreContext context;
    private final BootstrapReport report;

    private Optional<SnapshotName> announced = Optional.empty();
    private Instant quietUntil = Instant.MIN;
    private List<String> loggedError = List.of();
    private Instant nextErrorAt = Instant.MIN;

    RestoreReporter(RestoreContext context) {
        this.context = context;
        this.report = new BootstrapReport(context.files());
    }

    /// A snapshot's name, its age and what it holds.
    static String describe(SnapshotName name, Inspection content, Instant now) {
        return name + ", taken " + Duration.between(name.time(), now).toSeconds()
                + " s ago (what was written since then is lost), up to index " + name.index() + ": "
                + content.entries();
    }

    void announce(SnapshotName name, Inspection content, Server self) throws IOException {
        if (!announced.equals(Optional.of(name))) {
            String line = "restoring " + describe(name, content, context.clock().instant());
            context.log().warn(line);
            audit(line, self);
            announced = Optional.of(name);
        }
    }

    void progress(String line) {
        report.write(new Wait(Cause.RESTORE, new ReportLine(line)));
    }

    /// Returns whether a person is needed.
    ///
    /// @param unchanged for how long no server has made a move
    /// @param isNewCluster false if this server may only have failed to join a running cluster. Its health
    ///     check and its launch hook must then stop the deployment
    boolean blocked(Decision.Blocked<?> blocked, Duration unchanged, boolean isNewCluster, Step step) {
        boolean passesByItself = blocked.reason() instanceof RestoreObstacle obstacle && obstacle.isOtherServersTurn();
        if (passesByItself && unchanged.compareTo(PATIENCE) < 0) {
            String line = "no restore yet: " + blocked.what();
            report.write(new Wait(isNewCluster ? Cause.RESTORE : Cause.EARLIER_CLUSTER, new ReportLine(line)));
            if (!context.clock().instant().isBefore(quietUntil)) {
                step.info(line);
            }
            return false;
        }
        if (!passesByItself) {
            // With a store that fails now and then, the two lines would otherwise alternate at each poll.
            quietUntil = context.clock().instant().plus(PATIENCE);
        }
        report.write(new Wait(isNewCluster ? Cause.BLOCKED_RESTORE : Cause.EARLIER_CLUSTER, blocked.report("restore")));
        warn(blocked, step);
        return true;
    }

    /// A store that fails only some requests is one problem, whichever step it hits. But another error may follow
    /// one that a person has fixed, so a different one is logged too, once in a while.
    private void warn(Decision.Blocked<?> blocked, Step step) {
        if (!ERRORS.contains(blocked.reason())) {
            step.warn(blocked.reason().what() + blocked.subjects(), blocked.line("restore"));
            return;
        }
        Instant now = context.clock().instant();
        if (!blocked.subjects().equals(loggedError) && !now.isBefore(nextErrorAt)) {
            loggedError = blocked.subjects();
            nextErrorAt = now.plus(PATIENCE);
        }
        step.warn(loggedError.toString(), blocked.line("restore"));
    }

    void restored(SnapshotName name, Server self) throws IOException {
        context.log().info("restored " + name);
        audit("restored " + name, self);
    }

    void clear() {
        report.delete();
    }

    private void audit(String text, Server self) throws IOException {
        context.files().appendAudit(context.clock().instant() + " " + self.instance() + " " + text + "\n");
    }
}

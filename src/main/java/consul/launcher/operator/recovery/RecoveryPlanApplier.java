package consul.launcher.operator.recovery;

import consul.launcher.agent.data.RecoveryJournal.PeersFile;
import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.operator.evidence.BlockedReason;
import consul.launcher.operator.evidence.RecoveryEvidence;
import consul.launcher.operator.evidence.RecoveryFacts;
import consul.launcher.operator.raft.RaftBackup;
import consul.launcher.operator.task.Decision;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/// The one place that has Consul stopped and changes its raft state. Whatever fails on the way, Consul is started
/// again with its old state.
record RecoveryPlanApplier(
        RecoveryContext context, RecoveryEvidence evidence, RecoveryReporter reporter, RecoveryPlanVerifier verifier) {

    /// New servers assume that a server has no peers if they can't reach it for 63 s, and may then bootstrap a second
    /// cluster.
    private static final Duration LONGEST_SECOND_CHECK = Duration.ofSeconds(20);

    /// The policy's decision, unless that is a plan on which Consul has crashed before.
    Decision<RecoveryPlan> decide(RecoveryFacts facts) throws IOException {
        Decision<RecoveryPlan> decision = context.policy().apply(facts);
        if (decision instanceof Decision.Do(RecoveryPlan plan)) {
            return verifier.fatality(plan).orElse(decision);
        }
        return decision;
    }

    boolean isAllowed(RecoveryPlan plan, ApplyOrder ordered) {
        boolean isAutomatic = context.settings().mode() == RecoveryMode.AUTO && plan.isAutomatic();
        return isAutomatic || ordered.allows(plan);
    }

    /// Copies the raft directory, stops Consul, decides again, writes the plan, and starts Consul with it.
    ///
    /// @return false if nothing was tried, because a leader appeared or the local agent didn't answer
    boolean apply(RecoveryPlan plan, ApplyOrder ordered) {
        RaftBackup backup = new RaftBackup(
                context.files(),
                context.copier(),
                plan.hash(),
                context.observer().clock());
        BlockedReason ifItFails = BlockedReason.STOP_FAILED;
        try {
            // Copying can take minutes, and a gap in the watch would start the confirmation time over.
            backup.prepare(evidence::pollLeader);
            context.copier().requireRoomForConsul();
            // The second check relies on this answer, and servers may have joined during the copy.
            boolean hasAnswered = evidence.askLocalAgent().report().isPresent();
            if (evidence.pollLeader()) {
                return false;
            }
            if (!hasAnswered) {
                reporter.decision(new Decision.Blocked<>(BlockedReason.NO_LOCAL_ANSWER, List.of(), ""), "");
                return false;
            }
            context.log().info("stopping Consul for a quorum recovery");
            Instant stoppedAt = context.now();
            context.consul().stop();

            ifItFails = BlockedReason.NOT_GATHERED;
            if (stillHolds(plan, ordered, stoppedAt)) {
                ifItFails = BlockedReason.APPLY_FAILED;
                write(plan, backup);
                context.consul().startWithPlan(plan.hash());
                verifier.await(plan);
            }
        } catch (IOException | RuntimeException | Error e) {
            reporter.failure(ifItFails, ifItFails == BlockedReason.APPLY_FAILED ? plan.peersFile() : "", e);
        } finally {
            startIfStopped();
            reporter.attempt("can't delete the unfinished copy of the raft directory", backup::discardUnfinished);
        }
        return true;
    }

    /// For a server without raft state.
    void restartToForgetLostServers() {
        context.log()
                .warn("restarting Consul, which has no data, and would bootstrap a new cluster"
                        + " together with the lost servers that it remembers");
        reporter.attempt("Consul can't be stopped", context.consul()::stop);
        startIfStopped();
    }

    private boolean stillHolds(RecoveryPlan plan, ApplyOrder ordered, Instant stoppedAt) throws IOException {
        Decision<RecoveryPlan> again = decide(evidence.gatherWithConsulStopped());
        if (!context.now().isBefore(stoppedAt.plus(LONGEST_SECOND_CHECK))) {
            throw new IOException(
                    "the second check took longer than " + LONGEST_SECOND_CHECK.toSeconds() + " s with Consul stopped");
        }
        if (again instanceof Decision.Do(RecoveryPlan current) && current.hash().equals(plan.hash())) {
            return isAllowed(current, ordered);
        }
        reporter.decision(again, "");
        return false;
    }

    private void write(RecoveryPlan plan, RaftBackup backup) throws IOException {
        reporter.audit("applying plan " + plan.hash() + "\n" + plan.text());
        if (context.files().journal().peersFile() != PeersFile.ABSENT) {
            throw new IOException("there is a " + plan.peersFile() + " already");
        }
        backup.finish();
        context.files().journal().writePlan(plan.hash(), plan.peersJson());
        context.log()
                .info("starting Consul with plan " + plan.hash() + "; the raft state from before is in "
                        + plan.backupDirectory());
    }

    private void startIfStopped() {
        reporter.attempt("Consul can't be started again yet", context.consul()::startAsBefore);
    }
}

package consul.launcher.operator.recovery;

import consul.launcher.agent.data.BootstrapReport;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.common.log.Log;
import consul.launcher.common.protocol.ConsulControl;
import consul.launcher.common.protocol.Need;
import consul.launcher.common.protocol.Next;
import consul.launcher.common.settings.RecoverySettings;
import consul.launcher.operator.blockers.RecoveryBlockersLog;
import consul.launcher.operator.bootstrap.BootstrapPolicy;
import consul.launcher.operator.bootstrap.BootstrapWatch;
import consul.launcher.operator.bootstrap.Restorer;
import consul.launcher.operator.cluster.ClusterObserver;
import consul.launcher.operator.evidence.RecoveryEvidence;
import consul.launcher.operator.ledger.LedgerFile;
import consul.launcher.operator.ledger.ServerInstances;
import consul.launcher.operator.raft.DiskRaftCopier;
import consul.launcher.operator.task.Step;
import consul.launcher.operator.task.Task;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The operator's work on a server's quorum. It bootstraps a new cluster, prepares for an outage while there is a
/// leader, recovers the quorum when there is none, and verifies the result afterwards.
public final class QuorumTask implements Task {

    private static final String NOTE = "servers";

    /// What the next operator must know, beside the ledger.
    private record Memory(ServerInstances.Memory instances, RecoveryBlockersLog.Memory coverage) {}

    private final RecoveryContext context;
    private final RecoveryEvidence evidence;
    private final RecoveryReporter reporter;
    private final RecoveryBlockersLog blockersLog;
    private final RecoveryPlanVerifier verifier;
    private final RecoveryPreparation preparation;
    private final BootstrapReport bootstrapReport;
    private final BootstrapWatch bootstrap;

    private boolean opened;
    private @Nullable OutageWatch outage;

    public QuorumTask(
            RecoverySettings settings,
            BootstrapPolicy.Goal goal,
            Restorer restorer,
            ClusterObserver observer,
            LauncherFiles files,
            NewerSnapshotSearch.Store store,
            ConsulControl consul,
            Log log) {
        this(new RecoveryContext(
                settings,
                goal,
                restorer,
                observer,
                QuorumPolicy::decide,
                files,
                new DiskRaftCopier(files.files()),
                store,
                consul,
                Thread::startVirtualThread,
                log));
    }

    QuorumTask(RecoveryContext context) {
        this.context = context;
        this.evidence = new RecoveryEvidence(context.settings(), context.observer(), context.files(), context.log());
        this.reporter = new RecoveryReporter(context);
        this.blockersLog = new RecoveryBlockersLog(context.log());
        this.verifier = new RecoveryPlanVerifier(context, evidence, reporter);
        this.preparation = new RecoveryPreparation(context, evidence, verifier, blockersLog);
        this.bootstrapReport = new BootstrapReport(context.files());
        this.bootstrap = new BootstrapWatch(
                context.goal(), context.observer(), context.consul(), evidence, bootstrapReport, context.restorer());
    }

    @Override
    public Next run(Step step) {
        try {
            if (!opened) {
                open(step);
            }
            Next next = advance(step);
            if (evidence.ledger.isSaved()) {
                // Otherwise the next operator would assume that a server's move is recorded, although the ledger lacks
                // it.
                step.remember(NOTE, new Memory(evidence.instances.memory(), blockersLog.memory()));
            }
            return next;
        } catch (IOException e) {
            step.warn("files", "the quorum can't be watched, which is tried again: " + e.getMessage());
            return new Next.Retry();
        }
    }

    private Next advance(Step step) throws IOException {
        LedgerFile ledger = evidence.ledger;
        step.call().logCompleteAt().ifPresent(time -> ledger.set(ledger.get().complete(time)));

        if (verifier.isWaiting()) {
            verifier.poll();
            return Next.NEXT_POLL;
        }
        if (step.need().cause() == Need.Cause.SERVERS_CHANGED) {
            outage = null;
            reporter.endOutage();
            bootstrapReport.delete();
            // A server may have put its note into the store just as it joined.
            context.restorer().poll(step);
            Next next = preparation.run(step.call());
            step.observe(blockersLog.observe());
            return next;
        }
        if (step.need().cause() == Need.Cause.NO_RAFT_DATA) {
            bootstrap.poll(step);
            if (bootstrap.isUnderWay()) {
                // The watch of the outage would warn of the Consul that is just being restarted.
                return Next.NEXT_POLL;
            }
        }
        if (outage == null || !outage.isAbout(step.need())) {
            outage = OutageWatch.begin(context, evidence, reporter, verifier, step.call());
        }
        outage.poll();
        return Next.NEXT_POLL;
    }

    /// Takes over from the last operator, which may have been killed at any point.
    private void open(Step step) throws IOException {
        evidence.ledger.load(context.now());
        reporter.clearEarlierOutage();
        Optional<Memory> memory = step.recall(NOTE, Memory.class);
        if (memory.isPresent()) {
            evidence.instances.restore(memory.get().instances());
            blockersLog.restore(memory.get().coverage());
        } else {
            warnOfForeignData();
        }
        opened = true;
    }

    private void warnOfForeignData() throws IOException {
        if (context.instanceId().isEmpty()) {
            return;
        }
        String self = context.instanceId().get();
        String owner = context.files().read(LauncherFiles.OWNER).orElse(self);
        if (!owner.equals(self)) {
            context.log()
                    .warn("the data directory " + context.files().data() + " was written by " + owner + ", this is "
                            + self + ": automatic quorum recovery is off for this server");
        }
    }
}

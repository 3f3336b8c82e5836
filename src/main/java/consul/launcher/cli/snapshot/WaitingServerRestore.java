package consul.launcher.cli.snapshot;

import consul.launcher.agent.api.DatacenterClient;
import consul.launcher.agent.data.BootstrapReport;
import consul.launcher.agent.data.BootstrapReport.Cause;
import consul.launcher.agent.data.BootstrapReport.Wait;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.RestoreJournal;
import consul.launcher.cli.terminal.Confirmation;
import consul.launcher.common.protocol.Duty;
import consul.launcher.operator.restore.IndexHistory;
import consul.launcher.operator.restore.RestoreNote;
import consul.launcher.operator.restore.RestoreOrder;
import consul.launcher.operator.restore.RestorePlan;
import consul.launcher.operator.snapshot.ConsulAnswers;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.StoredSnapshot;
import consul.launcher.start.context.LaunchException;
import consul.launcher.start.context.LauncherContext;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// Carries out `snapshot restore` on a new server that waits for its first leader. It passes a [RestoreOrder] to the
/// operator, which goes on even if the terminal is lost, and follows its progress.
record WaitingServerRestore(LauncherContext context, SnapshotAccess access, LauncherFiles files) {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /// An operator that may write to the store has put its note there by then.
    private static final Duration LONGEST_WITHOUT_NOTE = Duration.ofSeconds(30);

    void run(String name, Confirmation confirmation, ManualRestore.Content content)
            throws IOException, InterruptedException {
        if (plan().isPresent() || waitsFor(Cause.EARLIER_CLUSTER)) {
            throw failure("nothing was changed: " + reportedLine());
        }
        String datacenter = ConsulAnswers.value(new DatacenterClient(access.agent()).name(), "for its datacenter");
        StoredSnapshot snapshot = access.find(name, datacenter::equals);
        try (SnapshotAccess.LocalCopy copy = access.newLocalCopy()) {
            context.printLaidOut(SnapshotText.details(snapshot, access.fetch(snapshot, copy), now()));
        }
        context.print(
                "",
                "Datacenter " + datacenter + " has had no leader yet, and begins with this snapshot. Its ACL tokens and"
                        + " its certificate authority come along.");
        RestoreOrder order = order(snapshot.name(), content);
        if (confirmation == Confirmation.ASK) {
            ManualRestore.confirm(context, "Type the datacenter's name to go on: ", datacenter);
        }
        give(order);
        SnapshotName restored = awaitLeader(order);
        if (!restored.equals(order.snapshot())) {
            throw failure("another server was quicker, and " + restored + " was restored: run this command again");
        }
        context.print("restored " + restored);
    }

    private RestoreOrder order(SnapshotName snapshot, ManualRestore.Content content) throws IOException {
        if (content == ManualRestore.Content.AS_STORED) {
            return new RestoreOrder(snapshot, snapshot.index(), /* keepsSessions= */ true);
        }
        context.print("Every session ends, and with it every lock.");
        var indexes = new IndexHistory(access.store(), context.clock(), context.log());
        long index = indexes.indexForLostCluster(snapshot);
        indexes.warnAbove32Bits(index);
        return new RestoreOrder(snapshot, index, /* keepsSessions= */ false);
    }

    /// Returns when the operator has made a plan.
    private void give(RestoreOrder order) throws IOException, InterruptedException {
        Instant given = now();
        order.write(files);
        try {
            while (plan().isEmpty()) {
                Duration patience = journal().exists() ? RestoreOrder.LIFETIME : LONGEST_WITHOUT_NOTE;
                if (now().isAfter(given.plus(patience))) {
                    throw failure("nothing was changed: " + reportedLine());
                }
                Thread.sleep(POLL_INTERVAL);
            }
        } finally {
            RestoreOrder.delete(files);
        }
    }

    /// Returns the snapshot that the cluster has got.
    private SnapshotName awaitLeader(RestoreOrder order) throws IOException, InterruptedException {
        Instant end = now().plus(Duty.QUORUM.limit());
        SnapshotName snapshot = order.snapshot();
        String shown = "";
        while (true) {
            Optional<RestoreNote> note = note();
            if (note.isEmpty()) {
                return snapshot;
            }
            String line = reportedLine();
            if (waitsFor(Cause.BLOCKED_RESTORE) || now().isAfter(end)) {
                throw failure("the cluster has no leader yet: " + line);
            }
            snapshot = note.get().plan().map(plan -> plan.order().snapshot()).orElse(snapshot);
            if (waitsFor(Cause.RESTORE) && !line.equals(shown)) {
                context.print(line);
                shown = line;
            }
            Thread.sleep(POLL_INTERVAL);
        }
    }

    private Optional<RestorePlan> plan() throws IOException {
        return note().flatMap(RestoreNote::plan);
    }

    private Optional<RestoreNote> note() throws IOException {
        return RestoreNote.of(journal());
    }

    private RestoreJournal journal() {
        return new RestoreJournal(files);
    }

    private boolean waitsFor(Cause cause) {
        return report().filter(wait -> wait.cause() == cause).isPresent();
    }

    private String reportedLine() {
        return report().map(wait -> wait.line().text()).orElse("see 'consul-launcher status'");
    }

    private Optional<Wait> report() {
        return new BootstrapReport(files).read(now());
    }

    private Instant now() {
        return context.clock().instant();
    }

    private static LaunchException failure(String message) {
        return new LaunchException(LaunchException.FAILED, message);
    }
}

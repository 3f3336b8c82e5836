package consul.launcher.cli.snapshot;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.cli.terminal.Confirmation;
import consul.launcher.operator.archive.SnapshotArchive;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.restore.ConfigReplication;
import consul.launcher.operator.restore.IndexHistory;
import consul.launcher.operator.restore.PreparedSnapshot;
import consul.launcher.operator.snapshot.ConsulAnswers;
import consul.launcher.operator.store.StoreOwner;
import consul.launcher.operator.store.StoredSnapshot;
import consul.launcher.start.context.LaunchException;
import consul.launcher.start.context.LauncherContext;
import java.nio.file.Path;
import java.util.Optional;

/// Carries out `snapshot restore`.
record ManualRestore(LauncherContext context, SnapshotAccess access) {

    /// What is sent to Consul.
    enum Content {
        PREPARED,
        AS_STORED
    }

    /// Whether this cluster may add a file to the store.
    private sealed interface Permission {
        record Granted() implements Permission {}

        /// The store is another cluster's.
        record Refused() implements Permission {}

        record Unknown(String error) implements Permission {}
    }

    void run(String name, Confirmation confirmation, Content content) throws SnapshotException {
        ConsulClient agent = access.agent();
        String datacenter = ConsulAnswers.value(agent.self(), "who it is").datacenter();
        // Before the restore, which may replace the token.
        Optional<String> advice = new ConfigReplication(agent).advice();
        // A snapshot of another datacenter is restored only if the user names it.
        StoredSnapshot snapshot = access.find(name, datacenter::equals);
        try (SnapshotAccess.LocalCopy copy = access.newLocalCopy();
                SnapshotAccess.LocalCopy changed = access.newLocalCopy()) {
            SnapshotArchive archive = access.fetch(snapshot, copy);
            context.printLaidOut(
                    SnapshotText.details(snapshot, archive, context.clock().instant()));
            context.print(
                    "",
                    "It replaces the whole state of datacenter " + datacenter + ", by the agent at " + agent.address()
                            + ". What was written since is lost.");
            if (content == Content.PREPARED) {
                context.print("Every session ends, and with it every lock.");
            }
            boolean ownsStore = announceOwner(agent);
            // Before the question, so that the user sees the warnings in time.
            PreparedSnapshot prepared = switch (content) {
                case PREPARED -> {
                    long index = indexes().nextIndex(snapshot.name(), agent, ownsStore);
                    yield PreparedSnapshot.of(snapshot.name(), copy.file(), changed.file(), index, context.log());
                }
                case AS_STORED -> PreparedSnapshot.asItIs(copy.file());
            };
            if (!prepared.file().equals(copy.file())) {
                // TMPDIR needs that room for the present state.
                copy.delete();
            }
            if (confirmation == Confirmation.ASK) {
                UndoCopy undo = UndoCopy.of(context, access, agent);
                context.print(undo.announcement());
                confirm(context, "Type the datacenter's name to go on: ", datacenter);
                // After the question, so that the copy has what was written while it was open.
                saveOrConfirmAgain(undo, archive.size(), mayWrite(agent), datacenter);
            }
            // Before the restore, which may replace the token.
            Permission permission = mayWrite(agent);
            upload(agent, prepared.file());
            switch (permission) {
                case Permission.Granted _ -> prepared.raisedIndex().ifPresent(indexes()::noteRestore);
                case Permission.Refused _ ->
                    context.print("This cluster saves nothing in that store. Only if the store's cluster is lost, "
                            + access.ownership(agent).handOver() + ".");
                case Permission.Unknown(String error) ->
                    context.print("It isn't known whose store this is, so this restore isn't noted there: " + error);
            }
            context.print(prepared.changes());
        }
        context.print("restored " + snapshot.name());
        advice.ifPresent(context.log()::warn);
    }

    /// Says whose snapshot this is, unless it is this cluster's, and returns whether it is. A failure stops no restore.
    private boolean announceOwner(ConsulClient agent) {
        String whose;
        try {
            if (access.ownership(agent).namesThisCluster()) {
                return true;
            }
            whose = StoreOwner.read(access.store())
                    .map(owner -> "is another cluster's, with the servers " + owner.describeServers())
                    .orElse("may be another cluster's");
        } catch (SnapshotException e) {
            whose = "may be another cluster's";
        }
        context.print("The snapshot " + whose + ". Its ACL tokens and its certificate authority come along.");
        return false;
    }

    private Permission mayWrite(ConsulClient agent) {
        try {
            return access.ownership(agent).mayWrite() ? new Permission.Granted() : new Permission.Refused();
        } catch (SnapshotException e) {
            return new Permission.Unknown(e.getMessage());
        }
    }

    private void saveOrConfirmAgain(UndoCopy undo, long restoredBytes, Permission permission, String datacenter) {
        try {
            String lines = switch (permission) {
                case Permission.Granted _ -> undo.saveInStore(restoredBytes);
                case Permission.Refused _ -> undo.saveLocally(restoredBytes, "the store isn't this cluster's");
                case Permission.Unknown(String error) ->
                    undo.saveLocally(restoredBytes, "it isn't known whose store this is (" + error + ")");
            };
            context.printLaidOut(lines);
        } catch (SnapshotException e) {
            context.print("The present state can't be saved: " + e.getMessage());
            confirm(
                    context,
                    "The restore then can't be undone. Type the datacenter's name again to go on: ",
                    datacenter);
        }
    }

    static void confirm(LauncherContext context, String question, String datacenter) {
        if (!context.isConfirmed(question, datacenter)) {
            throw new LaunchException(
                    LaunchException.FAILED, "nothing was changed: type the datacenter's name, or confirm with --yes");
        }
    }

    private IndexHistory indexes() {
        return new IndexHistory(access.store(), context.clock(), context.log());
    }

    private void upload(ConsulClient agent, Path file) throws SnapshotException {
        ProgressLine progress = new ProgressLine(context);
        ApiAnswer<Path> answer = agent.restoreSnapshot(file, bytes -> progress.at("restoring", bytes));
        progress.clear();
        ConsulAnswers.value(answer, "to restore the snapshot");
    }
}

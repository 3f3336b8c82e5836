package consul.launcher.cli;

import consul.launcher.cli.RecoveryConsole.Confirmation;
import consul.launcher.consul.ApiAnswer;
import consul.launcher.consul.ConsulClient;
import consul.launcher.context.LaunchException;
import consul.launcher.context.LauncherContext;
import consul.launcher.operator.snapshot.SnapshotArchive;
import consul.launcher.operator.snapshot.SnapshotException;
import consul.launcher.operator.snapshot.SnapshotSaver;
import consul.launcher.operator.snapshot.StoredSnapshot;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The work of `snapshot restore`.
record ManualRestore(LauncherContext context, SnapshotAccess access) {

    void run(String name, Confirmation confirmation) throws SnapshotException {
        ConsulClient agent = access.agent();
        String datacenter = SnapshotSaver.value(agent.self(), "who it is").datacenter();
        StoredSnapshot snapshot = choose(name, datacenter);
        try (SnapshotAccess.LocalCopy copy = access.newLocalCopy()) {
            SnapshotArchive archive = access.fetch(snapshot, copy);
            context.print(
                    SnapshotText.details(snapshot, archive, context.clock().instant()));
            context.print("\nIt replaces the whole state of datacenter " + datacenter + ", by the agent at "
                    + agent.address() + ". What was written since is lost.\n");
            if (confirmation == Confirmation.ASK) {
                confirm(datacenter);
            }
            upload(agent, copy.file());
        }
        context.print("restored " + snapshot.name() + "\n");
    }

    /// A snapshot of another datacenter is restored only if the user names it.
    private StoredSnapshot choose(String name, String datacenter) throws SnapshotException {
        List<StoredSnapshot> candidates = new ArrayList<>(access.store().list());
        if (name.equals(SnapshotAccess.LATEST)) {
            candidates.removeIf(each -> !each.name().datacenter().equals(datacenter));
        }
        return SnapshotAccess.find(candidates, name);
    }

    private void confirm(String datacenter) {
        if (!context.isConfirmed("Type the datacenter's name to go on: ", datacenter)) {
            throw new LaunchException(
                    LaunchException.FAILED, "nothing was changed: type the datacenter's name, or confirm with --yes");
        }
    }

    private void upload(ConsulClient agent, Path file) throws SnapshotException {
        ProgressLine progress = new ProgressLine(context);
        ApiAnswer<Path> answer = agent.restoreSnapshot(file, bytes -> progress.at("restoring", bytes));
        progress.clear();
        SnapshotSaver.value(answer, "to restore the snapshot");
    }
}

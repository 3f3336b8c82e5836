package consul.launcher.cli.snapshot;

import consul.launcher.agent.data.BootstrapReport;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.cli.terminal.Confirmation;
import consul.launcher.operator.archive.SnapshotArchive;
import consul.launcher.operator.store.StoredSnapshot;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.context.TargetAgent;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// The options and help of `snapshot`. It works on any machine; only `save` and `restore` need an agent.
@Command(
        name = "snapshot",
        customSynopsis = {
            "consul-launcher snapshot save, list [--json],",
            "inspect [--json] [NAME|latest], export [NAME|latest] [--prefix PREFIX],",
            "or restore [--yes] [--as-is] [NAME|latest]"
        },
        description = {"Save, list, inspect, export and restore snapshots.", "They are stored at CONSUL_SNAPSHOT_URL."})
public record SnapshotCommand(LauncherContext context) {

    static final class Format {
        @Option(
                names = {"--json", "-json"},
                description = "Print JSON.")
        boolean json;
    }

    static final class Selection {
        @Parameters(arity = "0..1", paramLabel = "NAME", description = "A name from snapshot list. Default: latest.")
        String name = SnapshotAccess.LATEST;
    }

    @Command(
            name = "save",
            customSynopsis = "consul-launcher snapshot save",
            description = "Take a snapshot, verify and store it, and delete expired ones.")
    void save() throws IOException {
        new ManualSave(context, SnapshotAccess.open(context)).run();
    }

    @Command(
            name = "list",
            customSynopsis = "consul-launcher snapshot list [--json]",
            description = "List the stored snapshots, the newest first.")
    void list(@Mixin Format format) throws IOException {
        List<StoredSnapshot> all = SnapshotAccess.open(context).store().listAll();
        if (format.json) {
            SnapshotJson.printList(all, context.out());
        } else if (all.isEmpty()) {
            context.log().info("there is no snapshot");
        } else {
            context.printLaidOut(SnapshotText.list(all, context.clock().instant()));
        }
    }

    @Command(
            name = "inspect",
            customSynopsis = "consul-launcher snapshot inspect [--json] [NAME|latest]",
            description = "Fetch and verify a snapshot, and print what it holds.")
    void inspect(@Mixin Format format, @Mixin Selection selection) throws IOException {
        ImportedSnapshot.refuse(selection.name, "inspect", context.settings().snapshot());
        SnapshotAccess access = SnapshotAccess.open(context);
        StoredSnapshot snapshot = access.find(selection.name, _ -> true);
        try (SnapshotAccess.LocalCopy copy = access.newLocalCopy()) {
            SnapshotArchive archive = access.fetch(snapshot, copy);
            if (format.json) {
                context.printLaidOut(SnapshotJson.details(snapshot, archive));
            } else {
                context.printLaidOut(
                        SnapshotText.details(snapshot, archive, context.clock().instant()));
            }
        }
    }

    @Command(
            name = "export",
            customSynopsis = "consul-launcher snapshot export [NAME|latest] [--prefix PREFIX]",
            description = "Print a snapshot's keys as JSON, for consul kv import.")
    void export(
            @Option(
                            names = {"--prefix", "-prefix"},
                            paramLabel = "PREFIX",
                            defaultValue = "",
                            description = "Print only the keys that begin with PREFIX.")
                    String prefix,
            @Mixin Selection selection)
            throws IOException {
        new SnapshotExport(context, prefix).run(selection.name);
    }

    @Command(
            name = "restore",
            customSynopsis = "consul-launcher snapshot restore [--yes] [--as-is] [NAME|latest]",
            description =
                    "Replace the datacenter's whole state by a snapshot. Later writes are lost, and sessions end.")
    void restore(
            @Option(
                            names = {"--yes", "-yes"},
                            description = "Don't ask for confirmation.")
                    boolean yes,
            @Option(
                            names = {"--as-is", "-as-is"},
                            description = "Keep the snapshot's sessions and raft index.")
                    boolean asIs,
            @Mixin Selection selection)
            throws IOException, InterruptedException {
        ImportedSnapshot.refuse(selection.name, "restore", context.settings().snapshot());
        Confirmation confirmation = yes ? Confirmation.GIVEN : Confirmation.ASK;
        ManualRestore.Content content = asIs ? ManualRestore.Content.AS_STORED : ManualRestore.Content.PREPARED;
        SnapshotAccess access = SnapshotAccess.open(context);
        var files = new LauncherFiles(TargetAgent.find(context).dataDirectory());
        if (new BootstrapReport(files).read(context.clock().instant()).isPresent()) {
            new WaitingServerRestore(context, access, files).run(selection.name, confirmation, content);
        } else {
            new ManualRestore(context, access).run(selection.name, confirmation, content);
        }
    }
}

package consul.launcher.cli.snapshot;

import consul.launcher.agent.api.StateClient;
import consul.launcher.cli.terminal.Terminal;
import consul.launcher.operator.archive.KeyExport;
import consul.launcher.operator.archive.SnapshotArchive;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.archive.UnknownFormatException;
import consul.launcher.operator.store.StoredSnapshot;
import consul.launcher.start.context.LaunchException;
import consul.launcher.start.context.LauncherContext;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Carries out `snapshot export`. It only reads the store, and asks no agent.
///
/// Stdout has nothing but JSON, even if it is a terminal: `docker exec -t … >keys.json` makes one, and merges stderr
/// into it.
///
/// @param prefix of the keys. Leading slashes don't count, as for `consul kv export`
record SnapshotExport(LauncherContext context, String prefix) {

    /// The name of the state that an automatic restore has put aside.
    private static final Pattern PUT_ASIDE = Pattern.compile("replaced-[0-9a-f-]{36}\\.snap");

    SnapshotExport {
        prefix = prefix.replaceFirst("^/+", "");
    }

    /// @param name a snapshot's name, [SnapshotAccess#LATEST], or a file
    void run(String name) throws IOException {
        if (PUT_ASIDE.matcher(name).matches()) {
            exportPutAside(name);
            return;
        }
        Optional<Path> file = ImportedSnapshot.file(
                name, "consul-launcher snapshot export", context.settings().snapshot());
        if (file.isPresent()) {
            verifyAndPrint(name, file.get());
            return;
        }
        SnapshotAccess access = SnapshotAccess.open(context.withoutOutput());
        StoredSnapshot snapshot = name.equals(SnapshotAccess.LATEST) ? latest(access) : access.find(name, _ -> true);
        try (SnapshotAccess.LocalCopy copy = access.newLocalCopy()) {
            access.fetch(snapshot, copy);
            print(snapshot.name().toString(), copy.file());
        }
    }

    private void exportPutAside(String name) throws IOException {
        SnapshotAccess access = SnapshotAccess.open(context.withoutOutput());
        try (SnapshotAccess.LocalCopy copy = access.newLocalCopy()) {
            access.store().copy(name, copy.file());
            verifyAndPrint(name, copy.file());
        }
    }

    private void verifyAndPrint(String name, Path file) throws IOException {
        SnapshotArchive.read(file);
        print(name, file);
    }

    /// Refuses a store with several datacenters, since nothing says whose keys the user wants.
    private static StoredSnapshot latest(SnapshotAccess access) throws SnapshotException {
        Map<String, String> newestByDatacenter = new TreeMap<>();
        for (StoredSnapshot each : access.store().list()) {
            newestByDatacenter.putIfAbsent(each.name().datacenter(), each.name().toString());
        }
        if (newestByDatacenter.size() > 1) {
            throw new LaunchException(
                    LaunchException.FAILED,
                    "the store has snapshots of several datacenters: name the one to export; the newest of each are "
                            + String.join(", ", newestByDatacenter.values()));
        }
        return access.find(SnapshotAccess.LATEST, newestByDatacenter::containsKey);
    }

    private void print(String name, Path verified) throws IOException {
        try {
            long count = KeyExport.write(verified, this::isWanted, new CheckedOutput(context.out()));
            if (Terminal.device(context).isEmpty()) {
                context.log().info("exported " + count + (count == 1 ? " key" : " keys") + " of " + name);
            }
        } catch (UnknownFormatException e) {
            throw new SnapshotException("the format of snapshot " + name + " isn't understood (" + e.getMessage()
                    + "): restore it into a throwaway 'consul agent -dev', and run 'consul kv export' there");
        }
    }

    /// The launcher's own keys would give the importing cluster the id of the snapshot's cluster.
    private boolean isWanted(String key) {
        return key.startsWith(prefix) && !key.startsWith(StateClient.KEY_PREFIX);
    }

    /// Throws at a failed write, which a `PrintStream` only notes.
    private static final class CheckedOutput extends FilterOutputStream {

        private final PrintStream stdout;

        CheckedOutput(PrintStream stdout) {
            super(stdout);
            this.stdout = stdout;
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            stdout.write(bytes, offset, length);
            if (stdout.checkError()) {
                throw new IOException("can't write to stdout, so the export is incomplete: check that the next command"
                        + " of the pipe runs, or that the file's disk has room");
            }
        }
    }
}

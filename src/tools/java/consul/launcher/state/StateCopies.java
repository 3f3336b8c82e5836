package consul.launcher.state;

import static consul.launcher.testkit.Unchecked.io;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Copies the launcher's files into the directory `state`. The only change is that `/consul/data` and `/snapshots`
/// replace the paths of this machine.
///
/// @param work the directory that has `state`
record StateCopies(Path work) {

    /// The files outside of `launcher` that the launcher's own files refer to.
    private static final List<String> CONSULS_FILES = List.of("node-id", "raft/peers.json");

    /// Consul deletes `peers.json` as soon as it has read it, so only its own start can catch that moment.
    private static final String WRAPPER = """
            #!/bin/sh
            if [ "$1" = agent ] && [ -e "$CONSUL_DATA_DIR/raft/peers.json" ]; then
                cp -R "$CONSUL_DATA_DIR" "$CONSUL_DATA_DIR-at-start"
            fi
            exec "$0.real" "$@"
            """;

    /// Writes a `consul` that copies the data directory before it starts with a recovery plan.
    Path wrapConsul(Path consul) throws IOException {
        Path wrapper = Files.createDirectory(work.resolve("bin")).resolve("consul");
        Files.createSymbolicLink(wrapper.resolveSibling("consul.real"), consul);
        Files.writeString(wrapper, WRAPPER);
        return Files.setPosixFilePermissions(wrapper, PosixFilePermissions.fromString("rwx------"));
    }

    /// The store that the servers write to.
    Path store() {
        return work.resolve("cluster/store");
    }

    /// Copies the launcher's files in a server's data directory.
    void copyData(LocalAgent server, String name) {
        copyData(server, server.data(), name);
    }

    /// As above, as they were when Consul was started with a recovery plan.
    void copyDataAtStart(LocalAgent server, String name) {
        copyData(server, Path.of(server.data() + "-at-start"), name);
    }

    private void copyData(LocalAgent server, Path data, String name) {
        List<Path> files = new ArrayList<>(Unchecked.list(data.resolve("launcher")));
        files.removeIf(StateCopies::isUnfinished);
        CONSULS_FILES.stream().map(data::resolve).forEach(files::add);
        for (Path file : files) {
            io(() -> read(file))
                    .map(text -> text.replace(server.data().toString(), "/consul/data"))
                    .map(text -> text.replace(store().toString(), "/snapshots"))
                    .ifPresent(text -> write(name + "/" + data.relativize(file), text));
        }
    }

    /// The launcher renames such a file a moment later, and never reads it.
    private static boolean isUnfinished(Path file) {
        return file.toString().endsWith(".part") || file.toString().endsWith(".consul-launcher-part");
    }

    /// Empty for a missing file. The server runs, so it may just have deleted one.
    private static Optional<String> read(Path file) throws IOException {
        try {
            return Optional.of(Files.readString(file));
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
    }

    /// Copies the whole store. No server may be running.
    void copyStore(String name) {
        for (Path file : Unchecked.list(store())) {
            if (!isUnfinished(file)) {
                io(() -> Files.copy(file, newFile(name + "/" + file.getFileName())));
            }
        }
    }

    void write(String name, String text) {
        if (text.contains(work.toString())) {
            throw new AssertionError(name + " has a path of this machine: " + text);
        }
        io(() -> Files.writeString(newFile(name), text));
    }

    private Path newFile(String name) throws IOException {
        Path file = work.resolve("state").resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        return file;
    }
}

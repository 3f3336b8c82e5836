package consul.launcher.launch;

import consul.launcher.command.AgentRole;
import consul.launcher.config.ContainerSettings;
import consul.launcher.config.DirectoryListing;
import consul.launcher.config.Origin;
import consul.launcher.config.RecoveryMode;
import consul.launcher.config.SnapshotSettings;
import consul.launcher.config.Sourced;
import consul.launcher.consul.AgentSelf;
import consul.launcher.metadata.Identity;
import consul.launcher.operator.recovery.RecoveryFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/// Marks a server's data directory whose raft state began empty, until it is settled whether the cluster gets the state
/// of a lost one. The launcher tells the others by `-node-meta`.
public final class NewServer {

    private static final String FILE = "launcher/raft-empty-since";

    private NewServer() {}

    /// Since when this server has had no state but that of a new cluster; empty if it had any before.
    public static Optional<Instant> since(Path data, Instant now) {
        Path raft = data.resolve("raft");
        try {
            return Files.notExists(raft) || DirectoryListing.of(raft).isEmpty() ? Optional.of(now) : marked(data);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /// Adds to the node's metadata since when a server has had no other state, where its cluster may get that of a lost
    /// one.
    static Identity tell(Identity identity, Optional<AgentRole> role, Path data, LauncherContext context) {
        SnapshotSettings snapshots = context.settings().snapshot();
        return role.equals(Optional.of(AgentRole.SERVER))
                        && context.settings().container().mode() == ContainerSettings.Mode.SUPERVISE
                        && snapshots.location().isPresent()
                        && snapshots.restore() != RecoveryMode.OFF
                ? since(data, context.clock().instant().truncatedTo(ChronoUnit.MILLIS))
                        .map(since -> identity.withNodeMeta(
                                AgentSelf.EMPTY_SINCE,
                                new Sourced<>(since.toString(), Origin.byDefault("its raft directory was empty then"))))
                        .orElse(identity)
                : identity;
    }

    /// Since when the marker says so.
    public static Optional<Instant> marked(Path data) throws IOException {
        try {
            return new RecoveryFiles(data).read(FILE).map(Instant::parse);
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    static void mark(Path data, Instant since) throws IOException {
        if (!marked(data).equals(Optional.of(since))) {
            new RecoveryFiles(data).write(FILE, since + "\n");
        }
    }

    static void settled(Path data) throws IOException {
        new RecoveryFiles(data).delete(FILE);
    }
}

package consul.launcher.cli.snapshot;

import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.data.SnapshotRoom;
import consul.launcher.common.log.Docs;
import consul.launcher.common.log.ScreenText;
import consul.launcher.common.log.SecretMasker;
import consul.launcher.common.log.ShellWords;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Environment;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.snapshot.ScratchDirectory;
import consul.launcher.operator.snapshot.SnapshotDownload.Source;
import consul.launcher.operator.snapshot.UnwrittenSnapshot;
import consul.launcher.operator.store.FileSnapshotStore;
import consul.launcher.operator.store.StoredSnapshot;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.context.TargetAgent;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The copy of the present state by which a `snapshot restore` can be undone.
///
/// The server that takes the snapshot keeps it on its disk, whole or in part, and the restore needs room there too.
/// Only the local server's disk can be seen, so that server takes it if it can. Otherwise the leader does.
///
/// @param isLocal whether the local server takes it, as the user was told before the question
/// @param warnsOfLag whether the user was told there that this server may lack writes
record UndoCopy(
        LauncherContext context, SnapshotAccess access, ConsulClient agent, boolean isLocal, boolean warnsOfLag) {

    /// How long Consul may wait for its disk before the raft files are left unread.
    private static final Duration DISK_PATIENCE = Duration.ofSeconds(3);

    static UndoCopy of(LauncherContext context, SnapshotAccess access, ConsulClient agent) throws SnapshotException {
        var server = new LocalServer(agent);
        boolean isLocal = serverRoom(context).isPresent() && server.isServer();
        boolean warnsOfLag = isLocal && !server.canCompareWithLeader();
        return new UndoCopy(context, access, agent, isLocal, warnsOfLag);
    }

    /// What the user should know before confirming.
    String announcement() {
        if (!isLocal) {
            return "The present state is saved first. This command can't see whether that fits: if the servers' disks"
                    + " are nearly full, run it on the leader, while its disk answers.";
        }
        if (warnsOfLag) {
            return "The present state is saved first. Without operator = \"read\", this command can't see whether this"
                    + " server has the latest writes: to be sure of them, run it on the leader.";
        }
        return "The present state is saved first.";
    }

    /// Saves the copy in the store, and returns the lines for the user.
    ///
    /// @param restoredBytes the size of the state that is to be restored
    String saveInStore(long restoredBytes) throws SnapshotException {
        StoredSnapshot saved = save(access, restoredBytes);
        String url = environment().get(Variables.CONSUL_SNAPSHOT_URL.name()).orElseThrow();
        return howToUndo("saved the state that the restore replaces.", url, saved);
    }

    /// As [#saveInStore], beside a store that this cluster must not change. The copy gets a store of its own.
    ///
    /// @param reason why it must not, as a clause
    String saveLocally(long restoredBytes, String reason) throws SnapshotException {
        Path directory = ScratchDirectory.lastingDirectory(access.temporaryDirectory());
        try {
            StoredSnapshot saved = save(new SnapshotAccess(context, new FileSnapshotStore(directory)), restoredBytes);
            String where = "saved the state that the restore replaces in " + directory + ", since " + reason
                    + ". That directory may end with this container.";
            return howToUndo(where, "file://" + directory, saved);
        } catch (SnapshotException e) {
            directory.toFile().delete();
            throw e;
        }
    }

    /// The command names the store and the agent, since their variables may be set for this command only.
    private String howToUndo(String where, String url, StoredSnapshot saved) {
        String address = Variables.CONSUL_HTTP_ADDR.name();
        List<String> words = new ArrayList<>(List.of("env", Variables.CONSUL_SNAPSHOT_URL.name() + "=" + url));
        environment()
                .get(address)
                .map(value -> value.startsWith("unix:") ? value : SecretMasker.url(value))
                .ifPresent(value -> words.add(address + "=" + value));
        words.addAll(
                List.of("consul-launcher", "snapshot", "restore", saved.name().toString()));
        return ScreenText.lines(List.of(where + " To get it back, run:", ShellWords.command(words)));
    }

    private Environment environment() {
        return context.settings().environment();
    }

    private StoredSnapshot save(SnapshotAccess into, long restoredBytes) throws SnapshotException {
        requireRoom(restoredBytes);
        Source source = awaitSource();
        ProgressLine progress = new ProgressLine(context);
        try {
            return into.saver(agent, progress).saveAsReplaced(source);
        } catch (SnapshotException e) {
            throw UnwrittenSnapshot.isLeftBy(e) ? withRemedy(e) : e;
        } finally {
            progress.clear();
        }
    }

    /// Measures anew, since the state can grow and Consul can restart while the question is open.
    private void requireRoom(long restoredBytes) throws SnapshotException {
        Optional<SnapshotRoom> room = serverRoom(context);
        if (isLocal && room.isEmpty()) {
            throw new SnapshotException("this server's disk doesn't answer, so the room for it is unknown");
        }
        Optional<String> lack = room.flatMap(found -> found.lackInDataBeside(restoredBytes));
        if (lack.isPresent()) {
            throw new SnapshotException("it may not fit, since " + lack.get());
        }
    }

    private Source awaitSource() throws SnapshotException {
        var server = new LocalServer(agent);
        if (!isLocal || server.isLeader()) {
            return Source.LEADER;
        }
        boolean isLagHidden = !warnsOfLag && !server.canCompareWithLeader();
        if (isLagHidden || !server.catchesUp()) {
            throw new SnapshotException("this server may lack the latest writes: run the command on the leader");
        }
        return Source.LOCAL_SERVER;
    }

    private static SnapshotException withRemedy(SnapshotException failure) {
        return new SnapshotException(failure.getMessage()
                + "; the unfinished snapshot may keep a server's disk full: see " + Docs.runbook("disk"));
    }

    private static Optional<SnapshotRoom> serverRoom(LauncherContext context) {
        TargetAgent target = TargetAgent.find(context);
        if (target.waitsForDisk(DISK_PATIENCE)) {
            return Optional.empty();
        }
        return Optional.of(SnapshotRoom.measure(target.dataDirectory())).filter(SnapshotRoom::isOfServer);
    }
}

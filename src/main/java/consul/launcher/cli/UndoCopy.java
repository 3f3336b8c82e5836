package consul.launcher.cli;

import consul.launcher.agent.api.AutopilotServer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.RaftStats;
import consul.launcher.agent.data.SnapshotRoom;
import consul.launcher.common.log.Docs;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.snapshot.ConsulAnswers;
import consul.launcher.operator.snapshot.SnapshotDownload.Source;
import consul.launcher.operator.snapshot.UnwrittenSnapshot;
import consul.launcher.operator.store.StoredSnapshot;
import consul.launcher.start.context.AgentLocator;
import consul.launcher.start.context.LauncherContext;
import java.time.Duration;
import java.util.Optional;

/// The copy of the present state by which a `snapshot restore` can be undone.
///
/// The server that takes the snapshot keeps it on its disk, whole or in part, and the restore needs room there too.
/// Only the local server's disk can be seen, so that server takes it. Without such a disk, the leader does.
///
/// @param seesDisk whether a server's data is here, on a disk that answered before the question
record UndoCopy(LauncherContext context, SnapshotAccess access, ConsulClient agent, boolean seesDisk) {

    /// How long Consul may wait for its disk before the raft files are left unread.
    private static final Duration DISK_PATIENCE = Duration.ofSeconds(3);

    /// A follower gets 5 s to catch up. That includes a round of autopilot, which knows no index after an election.
    private static final int CATCH_UP_POLLS = 20;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    static UndoCopy of(LauncherContext context, SnapshotAccess access, ConsulClient agent) {
        return new UndoCopy(context, access, agent, serverRoom(context).isPresent());
    }

    /// What the user should know before confirming.
    String announcement() {
        if (seesDisk) {
            return "The present state is saved first.\n";
        }
        return "The present state is saved first. Only on a server whose disk answers can this command see whether"
                + " that fits: if the servers' disks are nearly full, run it on the leader.\n";
    }

    /// @param restoredBytes the size of the state that is to be restored
    StoredSnapshot save(long restoredBytes) throws SnapshotException {
        requireRoom(restoredBytes);
        Source source = seesDisk && isFollower() ? Source.LOCAL_SERVER : Source.LEADER;
        if (source == Source.LOCAL_SERVER && !catchesUp()) {
            throw new SnapshotException("this server may lack the latest writes: run the command on the leader");
        }
        ProgressLine progress = new ProgressLine(context);
        try {
            return access.saver(agent, progress).saveAsReplaced(source);
        } catch (SnapshotException e) {
            throw UnwrittenSnapshot.isLeftBy(e) ? withRemedy(e) : e;
        } finally {
            progress.clear();
        }
    }

    /// Measures anew, since the state can grow while the question is open.
    private void requireRoom(long restoredBytes) throws SnapshotException {
        Optional<SnapshotRoom> room = serverRoom(context);
        if (seesDisk && room.isEmpty()) {
            throw new SnapshotException("this server's disk doesn't answer, so the room for it is unknown");
        }
        Optional<String> lack = room.flatMap(found -> found.lackInDataBeside(restoredBytes));
        if (lack.isPresent()) {
            throw new SnapshotException("it may not fit, since " + lack.get());
        }
    }

    private boolean isFollower() throws SnapshotException {
        return raft().filter(stats -> !stats.isLeader()).isPresent();
    }

    /// Waits until the local server has applied the leader's log, as autopilot last saw that log.
    private boolean catchesUp() throws SnapshotException {
        for (int poll = 0; poll < CATCH_UP_POLLS; poll++) {
            long leadersIndex = ConsulAnswers.value(
                    agent.autopilotHealth().map(AutopilotServer::leadersIndex), "for the leader's index");
            long appliedIndex = raft().map(RaftStats::appliedIndex).orElse(0L);
            if (leadersIndex > 0 && appliedIndex >= leadersIndex) {
                return true;
            }
            try {
                Thread.sleep(POLL_INTERVAL);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
        return false;
    }

    private Optional<RaftStats> raft() throws SnapshotException {
        return ConsulAnswers.value(agent.self(), "who it is").raft();
    }

    private static SnapshotException withRemedy(SnapshotException failure) {
        return new SnapshotException(failure.getMessage()
                + "; the unfinished snapshot may keep a server's disk full: see " + Docs.runbook("disk"));
    }

    private static Optional<SnapshotRoom> serverRoom(LauncherContext context) {
        if (AgentLocator.waitsForDisk(context, DISK_PATIENCE)) {
            return Optional.empty();
        }
        return Optional.of(SnapshotRoom.measure(AgentLocator.dataDirectory(context)))
                .filter(SnapshotRoom::isOfServer);
    }
}

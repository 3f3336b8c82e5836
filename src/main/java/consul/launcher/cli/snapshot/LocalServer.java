package consul.launcher.cli.snapshot;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.AutopilotServer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.RaftStats;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.snapshot.ConsulAnswers;
import java.time.Duration;

/// Whether the local server's state is recent enough for an [UndoCopy].
record LocalServer(ConsulClient agent) {

    /// A follower gets 5 s to catch up. That includes a round of autopilot, which knows no index after an election.
    private static final int CATCH_UP_POLLS = 20;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    boolean isLeader() throws SnapshotException {
        return raft().isLeader();
    }

    boolean isServer() throws SnapshotException {
        return self().server();
    }

    /// False for a follower whose token may not read the leader's index.
    boolean canCompareWithLeader() throws SnapshotException {
        return isLeader() || !(agent.autopilotHealth() instanceof ApiAnswer.Denied);
    }

    /// Waits until a follower has applied its own log, and the leader's log as autopilot last saw it. The first has the
    /// latest writes, and the second shows a follower that gets none.
    boolean catchesUp() throws SnapshotException {
        long ownIndex = raft().lastIndex();
        for (int poll = 0; poll < CATCH_UP_POLLS; poll++) {
            try {
                // Also before the first poll, since a write can still be on its way to this server.
                Thread.sleep(POLL_INTERVAL);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return false;
            }
            if (raft().appliedIndex() >= ownIndex && !mayLagBehindLeader()) {
                return true;
            }
        }
        return false;
    }

    /// False if the token may not ask.
    private boolean mayLagBehindLeader() throws SnapshotException {
        ApiAnswer<Long> answer = agent.autopilotHealth().map(AutopilotServer::leadersIndex);
        if (answer instanceof ApiAnswer.Denied) {
            return false;
        }
        long leadersIndex = ConsulAnswers.value(answer, "for the leader's index");
        return leadersIndex == 0 || raft().appliedIndex() < leadersIndex;
    }

    private RaftStats raft() throws SnapshotException {
        return self().raft().orElse(AgentReport.NO_RAFT_DATA);
    }

    private AgentSelf self() throws SnapshotException {
        return ConsulAnswers.value(agent.self(), "who it is");
    }
}

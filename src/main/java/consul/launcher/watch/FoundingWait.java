package consul.launcher.watch;

import consul.launcher.consul.AgentSelf;
import consul.launcher.consul.ApiAnswer;
import consul.launcher.consul.ConsulClient;
import consul.launcher.datadir.FounderMark;
import consul.launcher.log.Log;
import java.io.IOException;

/// Keeps the founder of a new cluster from being ready while it has its [FounderMark]. The operator deletes that when
/// no other instance may hold the data of an earlier cluster.
final class FoundingWait {

    private final ConsulClient agent;
    private final FounderMark mark;
    private final Log log;

    private boolean isFounder;
    private boolean over;

    FoundingWait(WatchedAgent agent, Log log) {
        this.agent = agent.client();
        this.mark = new FounderMark(agent.files());
        this.log = log.withoutRepetitions();
    }

    boolean isOver() {
        return over;
    }

    /// For each poll with a leader.
    void poll() {
        if (over) {
            return;
        }
        over = !mark.exists();
        if (!over && !isFounder) {
            findOutWhetherFounder();
        }
    }

    /// A founder votes from its first configuration on. A server that joins a cluster has no vote for 10 s.
    private void findOutWhetherFounder() {
        switch (agent.self()) {
            case ApiAnswer.Ok(AgentSelf self) when self.isVoter() -> isFounder = true;
            case ApiAnswer.Ok(AgentSelf self) when !self.raftServers().isEmpty() -> end();
            case ApiAnswer.Denied<AgentSelf> _ -> end();
            default -> {}
        }
    }

    private void end() {
        over = true;
        try {
            mark.delete();
        } catch (IOException e) {
            log.warn("can't record that this server has joined an existing cluster: " + e.getMessage());
        }
    }
}

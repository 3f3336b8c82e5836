package consul.launcher.watch;

import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.servers.Quorum;
import consul.launcher.common.log.Docs;
import consul.launcher.common.log.Log;
import consul.launcher.watch.health.AgentObservation;
import consul.launcher.watch.status.MissingVoters;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Logs what to do, once per outage, when a server has no leader because too many voters are gone. Asks only Consul, so
/// it also works without EC2 and with quorum recovery off.
final class DeadVoterPoll {

    /// While there is no leader, the agent is polled every second. An ordinary election takes up to 20 s.
    private static final int POLLS_BETWEEN_CHECKS = 20;

    private final ConsulClient agent;
    private final BooleanSupplier hasOtherCause;
    private final Log log;

    private int pollsWithoutLeader;
    private boolean warned;

    /// @param hasOtherCause whether the other voters have a leader, or may have one that this server can't reach, or
    ///     whether this server waits for a restore
    DeadVoterPoll(ConsulClient agent, BooleanSupplier hasOtherCause, Log log) {
        this.hasOtherCause = hasOtherCause;
        this.agent = agent;
        this.log = log;
    }

    void poll(AgentObservation seen) {
        if (seen.hasLeader()) {
            pollsWithoutLeader = 0;
            warned = false;
            return;
        }
        pollsWithoutLeader++;
        if (warned || pollsWithoutLeader % POLLS_BETWEEN_CHECKS != 0) {
            return;
        }
        switch (agent.members().then(members -> agent.self().map(self -> new MissingVoters(self.voters(), members)))) {
            case Ok(MissingVoters found) -> check(found);
            // The next check asks again.
            case Failed<?> _ -> {}
        }
    }

    private void check(MissingVoters found) {
        List<RaftServer> voters = found.voters();
        List<String> missing = found.missing().stream().map(RaftServer::address).toList();
        int alive = found.alive();
        if (missing.isEmpty() || Quorum.isReached(alive, voters.size())) {
            return;
        }
        if (hasOtherCause.getAsBoolean()) {
            return;
        }
        warned = true;
        log.warn("no leader can be elected with only " + alive + " of " + voters.size() + " voters alive; missing: "
                + String.join(", ", missing) + ". Keep this server's data. The leader returns with the missing servers,"
                + " or by a quorum recovery: see 'consul-launcher recovery status'"
                + " and " + Docs.runbook("no-leader"));
    }
}

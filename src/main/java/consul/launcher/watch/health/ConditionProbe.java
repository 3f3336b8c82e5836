package consul.launcher.watch.health;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ApiLiveness;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.DatacenterClient;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.config.CertificateExpiry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Finds the [AgentCondition] for an [AgentObservation]. To find out why an agent isn't ready, it asks the agent again
/// with a longer timeout. For a server without a leader, it also asks the other voters.
///
/// @param restore called only for a server that names no leader
/// @param runningHosts the addresses of the servers' instances that are known to run, and not known to have failed.
///     Called only for a server that hasn't passed the health check yet, and reaches too few voters
public record ConditionProbe(
        AgentRole role,
        ConsulClient agent,
        Supplier<Optional<PendingRestore>> restore,
        CertificateExpiry certificates,
        Supplier<List<String>> runningHosts) {

    /// Even a busy agent answers within this time.
    private static final Duration LIVENESS_TIMEOUT = Duration.ofSeconds(15);

    /// For a read from memory. In `exec` mode it must leave time for the rest of a health check.
    private static final Duration OWN_STATE_TIMEOUT = Duration.ofSeconds(10);

    /// Longer than Consul takes to give up on an RPC, because one missed refusal makes the health check pass again.
    /// Consul retries for 7 s (`rpc_hold_timeout`) with pauses that double, and the last pause can be 28 s
    /// (`getWaitTime` in `agent/consul/rpc.go`).
    public static final Duration RPC_TIMEOUT = Duration.ofSeconds(40);

    /// @param before the state of the health check so far
    public AgentCondition find(AgentObservation seen, HealthCheck before) {
        boolean isStuck = before.admitted() && role == AgentRole.SERVER && isStuck(seen, before);
        if (isStuck) {
            return AgentCondition.STUCK;
        }
        // That fault is only the result of an earlier check.
        Optional<AgentCondition> fault = seen.fault().filter(found -> found != AgentCondition.STUCK);
        AgentCondition found = findUnlessStuck(seen.withFault(fault), before.admitted());
        boolean isRefused = found == AgentCondition.LOCKED_OUT || found == AgentCondition.SERVERS_REPLACED;
        return isRefused && before.admitted() && hasExpiredCertificate() ? AgentCondition.EXPIRED : found;
    }

    /// False once the agent's own files are renewed, since a restart then helps.
    private boolean hasExpiredCertificate() {
        Instant now = Instant.now();
        if (certificates.preventsRpc(List.of(), now)) {
            return true;
        }
        return role == AgentRole.CLIENT && hasServerWithExpiredCertificate(now);
    }

    private boolean hasServerWithExpiredCertificate(Instant now) {
        return switch (agent.servers()) {
            case Ok(List<Member> servers) ->
                servers.stream()
                        .filter(ConditionProbe::runs)
                        .flatMap(server -> server.servedCertificate().stream())
                        .anyMatch(served -> certificates.preventsRpc(served.chain(), now));
            // The next check asks again, long before a refusal leads to a restart.
            case Failed<?> _ -> false;
        };
    }

    private AgentCondition findUnlessStuck(AgentObservation seen, boolean admitted) {
        if (seen.hasLeader() && seen.fault().isPresent()) {
            return seen.fault().get();
        }
        if (Readiness.isReady(seen)) {
            return admitted || role != AgentRole.SERVER ? AgentCondition.WORKING : vote();
        }
        return switch (agent.liveness(LIVENESS_TIMEOUT)) {
            case CLOSED -> role == AgentRole.CLIENT ? AgentCondition.CLIENT_CLOSED : ofClosedAgent();
            case SILENT -> AgentCondition.HUNG;
            case UNKNOWN -> AgentCondition.WAITING;
            case ALIVE -> role == AgentRole.SERVER ? ofUnreadyServer(admitted) : ofUnreadyClient(admitted);
        };
    }

    /// A follower is asked too: it is ready by the leader's answers, while the stale reads of its clients hang.
    private boolean isStuck(AgentObservation seen, HealthCheck before) {
        boolean wasStuck = before.condition().state() == AgentCondition.STUCK;
        if (!seen.hasLeader() && !wasStuck) {
            return false;
        }
        ApiAnswer<String> read = agent.readOwnState(OWN_STATE_TIMEOUT);
        if (read.isLate()) {
            boolean hasOwnCause = !new DatacenterClient(agent).waitsForPrimary();
            return hasOwnCause && (wasStuck || new VoterSurvey(agent, List::of).canOthersElect());
        }
        return wasStuck && isTurnedAway(read);
    }

    /// Each request that hangs keeps one of the connections that Consul allows, so in the end it refuses all.
    private boolean isTurnedAway(ApiAnswer<String> read) {
        return read.isRefusedWith(429)
                || (read instanceof ApiAnswer.Unreachable && agent.liveness(LIVENESS_TIMEOUT) == ApiLiveness.ALIVE);
    }

    /// Asks the leader, because a server that autopilot has removed is still listed in its own raft configuration.
    private AgentCondition vote() {
        return switch (problemOfVote(agent)) {
            case Ok(Optional<String> problem) -> problem.isEmpty() ? AgentCondition.WORKING : AgentCondition.NOT_VOTING;
            case ApiAnswer.Denied<?> _ -> voteByOwnConfiguration();
            case Failed<?> _ -> AgentCondition.NOT_VOTING;
        };
    }

    /// Why a server is not a healthy voter; empty if it is one. Needs the ACL rules `agent = "read"` and
    /// `operator = "read"`.
    public static ApiAnswer<Optional<String>> problemOfVote(ConsulClient agent) {
        return agent.self()
                .then(self -> agent.autopilotHealth().map(servers -> Readiness.problemOfVote(self, servers)));
    }

    private AgentCondition voteByOwnConfiguration() {
        return switch (agent.self()) {
            case Ok(AgentSelf self) -> self.isVoter() ? AgentCondition.VOTE_UNKNOWN : AgentCondition.NOT_VOTING;
            case ApiAnswer.Denied<?> _ -> AgentCondition.VOTE_UNKNOWN;
            case Failed<?> _ -> AgentCondition.NOT_VOTING;
        };
    }

    private AgentCondition ofClosedAgent() {
        boolean loadsSnapshot = role == AgentRole.SERVER
                && restore.get().filter(PendingRestore::isUnderWay).isPresent();
        return loadsSnapshot ? AgentCondition.AWAITS_RESTORE : AgentCondition.API_CLOSED;
    }

    private AgentCondition ofUnreadyServer(boolean admitted) {
        if (!(agent.leader() instanceof ApiAnswer.Ok(String leader))) {
            return AgentCondition.WAITING;
        }
        if (leader.isEmpty() && restore.get().isPresent()) {
            return AgentCondition.AWAITS_RESTORE;
        }
        if (leader.isEmpty()) {
            return new VoterSurvey(agent, admitted ? List::of : runningHosts).condition();
        }
        // Read only once the health check has passed. Before that the result would change nothing, and Consul logs a
        // failed read as an error.
        boolean isCutOff = admitted && agent.readFromLeader(RPC_TIMEOUT).isRefusedWith(500);
        return isCutOff ? AgentCondition.LOCKED_OUT : AgentCondition.WAITING;
    }

    private AgentCondition ofUnreadyClient(boolean admitted) {
        return admitted ? ofClientWithoutLeader() : AgentCondition.WAITING;
    }

    /// Why a client has no leader. A client may be unable to reach the servers' HTTP API, so the servers aren't asked
    /// directly. But even a server without a leader answers its clients' RPCs. So if all expected servers are alive
    /// and none of them answers, they are refusing this client.
    public AgentCondition ofClientWithoutLeader() {
        if (!(agent.servers() instanceof Ok(List<Member> servers))) {
            return AgentCondition.WAITING;
        }
        List<Member> alive = servers.stream().filter(ConditionProbe::runs).toList();
        if (alive.isEmpty() && !servers.isEmpty()) {
            return AgentCondition.NO_SERVER;
        }
        long failed = servers.stream()
                .filter(server -> server.status() == Member.Status.FAILED)
                .count();
        if (!areAllServers(alive, failed) || !agent.leaderOrRefusal(RPC_TIMEOUT).isRefusedWith(500)) {
            return AgentCondition.WAITING;
        }
        // A cluster makes its failed servers leave once they are replaced. The servers of a lost cluster stay failed.
        return failed >= alive.size() ? AgentCondition.SERVERS_REPLACED : AgentCondition.LOCKED_OUT;
    }

    /// Whether all expected servers are alive. A server that only joined its cluster doesn't advertise the cluster's
    /// size. If no server does, any failed server may be a missing one.
    private static boolean areAllServers(List<Member> alive, long failed) {
        int size = alive.stream().mapToInt(Member::expectedServers).max().orElse(0);
        return size > 0 ? alive.size() >= size : !alive.isEmpty() && failed == 0;
    }

    /// Gossip can still list a server as `leaving` that has come back after autopilot made it leave.
    private static boolean runs(Member server) {
        return server.status() == Member.Status.ALIVE || server.status() == Member.Status.LEAVING;
    }
}

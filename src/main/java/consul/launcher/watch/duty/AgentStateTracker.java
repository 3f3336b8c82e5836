package consul.launcher.watch.duty;

import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.agent.servers.Agents;
import consul.launcher.common.log.Log;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.time.Timed;
import consul.launcher.watch.duty.AgentState.Leader;
import consul.launcher.watch.health.AgentCondition;
import consul.launcher.watch.health.AgentObservation;
import consul.launcher.watch.raftlog.RaftLogTracker;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Optional;

/// Builds the [AgentState] from the polls of the local agent. Asks the agent only for what a configured duty needs.
public final class AgentStateTracker {

    private final DutyProfile profile;
    private final Agents agents;
    private final LauncherFiles files;
    private final InstantSource clock;
    private final ServerTracker servers;
    private final RaftLogTracker raftLog;

    private Timed<Leader> leader;
    private boolean hasHadLeader;
    /// This server's raft address; empty until it is needed and known.
    private Optional<String> ownAddress = Optional.empty();

    public AgentStateTracker(DutyProfile profile, Agents agents, LauncherFiles files, InstantSource clock, Log log) {
        this.profile = profile;
        this.agents = agents;
        this.files = files;
        this.clock = clock;
        this.servers = new ServerTracker(profile, agents, clock, log);
        this.raftLog = new RaftLogTracker(agents, files, clock, log);
        this.leader = new Timed<>(Leader.NOT_YET, clock.instant());
    }

    /// Updates the state with the result of a poll.
    public void update(AgentObservation seen) {
        leader = leader.update(leaderOf(seen), clock.instant());
        hasHadLeader |= seen.hasLeader();
        if (profile.comparesLogs()) {
            raftLog.update(seen);
            servers.compareWith(raftLog.configuration());
        }
        servers.update(seen);
    }

    /// Call instead of [#update] while the local agent is leaving, or another agent answers at its address.
    public void markUnwatched() {
        leader = leader.update(Leader.UNWATCHED, clock.instant());
    }

    /// Why this server must not answer requests from its raft log; empty if no fault is known.
    public Optional<AgentCondition> raftLogFault() {
        if (raftLog.hasDiverged()) {
            return Optional.of(AgentCondition.LOG_DIVERGED);
        }
        return raftLog.isBehind() ? Optional.of(AgentCondition.LOG_BEHIND) : Optional.empty();
    }

    public AgentState agentState(Timed<AgentState.Instance> instance) {
        return new AgentState(
                clock.instant(),
                leader,
                servers.current(),
                instance,
                raftLog.completeAt(),
                hasReport(),
                Optional.empty(),
                /* defersBootstrap= */ false);
    }

    private Leader leaderOf(AgentObservation seen) {
        if (!seen.hasLeader()) {
            return hasHadLeader ? Leader.LOST : Leader.NOT_YET;
        }
        boolean hasLeaderDuty = profile.has(Duty.SNAPSHOT) || profile.has(Duty.TOKENS);
        if (hasLeaderDuty && ownAddress.isEmpty()) {
            ownAddress = switch (agents.self()) {
                case Ok(AgentReport self) -> Optional.of(self.address());
                // The next poll asks again.
                case Failed<?> _ -> Optional.empty();
            };
        }
        return seen.knownLeader().equals(ownAddress) ? Leader.SELF : Leader.KNOWN;
    }

    private boolean hasReport() {
        try {
            return profile.has(Duty.QUORUM) && files.read(LauncherFiles.REPORT).isPresent();
        } catch (IOException e) {
            return false;
        }
    }
}

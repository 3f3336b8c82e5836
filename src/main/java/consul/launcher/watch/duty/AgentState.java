package consul.launcher.watch.duty;

import consul.launcher.agent.api.Member;
import consul.launcher.common.time.Timed;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// What the launcher knows about the local agent at one poll, and since when each fact has been true.
///
/// @param logCompleteAt when this server's raft log was last known to be complete
/// @param hasReport whether the report of an outage is in the data directory
/// @param tokenMissingSince since when the cluster is known to lack a token that this agent's variables set
/// @param defersBootstrap whether the server has no raft data, and may not bootstrap a cluster by itself
public record AgentState(
        Instant now,
        Timed<Leader> leader,
        Timed<Servers> servers,
        Timed<Instance> instance,
        Optional<Instant> logCompleteAt,
        boolean hasReport,
        Optional<Instant> tokenMissingSince,
        boolean defersBootstrap) {

    /// Which leader the agent knows.
    public enum Leader {
        /// The agent has had no leader since the launcher's start.
        NOT_YET,
        LOST,
        KNOWN,
        /// This server is the leader. Only a server that takes snapshots or creates tokens distinguishes this from
        /// `KNOWN`.
        SELF,
        /// The local agent has never answered or has exited, or another agent answers at its address.
        UNWATCHED
    }

    /// The lifecycle state of the EC2 instance.
    public enum Instance {
        /// Not `InService` in an Auto Scaling group, or not known to be.
        RUNNING,
        IN_SERVICE,
        TERMINATING,
        /// Terminating, and its server is out of the raft configuration.
        LEFT
    }

    /// The servers that the agent knows.
    ///
    /// @param listed false if the agent hasn't listed its servers
    /// @param instances the instance id in the catalog, by node name
    public record Servers(boolean listed, Set<Member> members, Map<String, String> instances) {

        public static final Servers UNKNOWN = new Servers(false, Set.of(), Map.of());

        /// Whether it is known that fewer than `count` servers are alive.
        boolean fewerAliveThan(int count) {
            return listed && members.stream().filter(Member::isLiveServer).count() < count;
        }
    }

    /// The state before the agent's first answer, and after its exit.
    public static AgentState withoutAgent(Instant now, Timed<Instance> instance) {
        Timed<Leader> leader = new Timed<>(Leader.UNWATCHED, now);
        return new AgentState(
                now,
                leader,
                new Timed<>(Servers.UNKNOWN, now),
                instance,
                Optional.empty(),
                false,
                Optional.empty(),
                false);
    }

    public AgentState withTokenMissingSince(Optional<Instant> since) {
        return new AgentState(now, leader, servers, instance, logCompleteAt, hasReport, since, defersBootstrap);
    }

    public AgentState withDeferredBootstrap(boolean isDeferred) {
        return new AgentState(now, leader, servers, instance, logCompleteAt, hasReport, tokenMissingSince, isDeferred);
    }

    public boolean hasLeader() {
        return leader.state() == Leader.KNOWN || leader.state() == Leader.SELF;
    }

    boolean isLeaderlessFor(Duration duration) {
        boolean isLeaderless = leader.state() == Leader.NOT_YET || leader.state() == Leader.LOST;
        return isLeaderless && leader.hasLasted(duration, now);
    }

    boolean isTerminating() {
        return instance.state() == Instance.TERMINATING || instance.state() == Instance.LEFT;
    }
}

package consul.launcher.watch.duty;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.servers.Agents;
import consul.launcher.common.log.Log;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.time.Backoff;
import consul.launcher.common.time.Timed;
import consul.launcher.watch.duty.AgentState.Servers;
import consul.launcher.watch.health.AgentObservation;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// Keeps the list of the servers that the local agent knows, and notices when it changes.
final class ServerTracker {

    private static final Duration INTERVAL = Duration.ofSeconds(20);
    private static final Duration LEADERLESS_INTERVAL = Duration.ofSeconds(2);

    /// How long a denial counts as passing, as it does while ACLs are set up. Only a longer one is logged.
    /// It is also the longest pause between tries, since a recovery needs the list of servers.
    private static final Duration DENIAL_PATIENCE = Duration.ofMinutes(1);

    /// The catalog shows what gossip can miss: a server that has moved to another instance and kept its address.
    private static final Duration CATALOG_INTERVAL = Duration.ofMinutes(5);

    private final DutyProfile profile;
    private final Agents agents;
    private final InstantSource clock;
    private final Log log;
    private final Backoff backoff = Backoff.afterDenials(DENIAL_PATIENCE);

    private Timed<Servers> servers;
    private boolean hadLeader;
    private List<RaftServer> configuration = List.of();
    private Instant nextList = Instant.MIN;
    private Instant nextCatalogRead = Instant.MIN;

    ServerTracker(DutyProfile profile, Agents agents, InstantSource clock, Log log) {
        this.profile = profile;
        this.agents = agents;
        this.clock = clock;
        this.log = log.withoutRepetitions();
        this.servers = new Timed<>(Servers.UNKNOWN, clock.instant());
    }

    Timed<Servers> current() {
        return servers;
    }

    /// Makes the next update list the servers if the raft configuration has changed. A new server's instance must be
    /// recorded soon. If that server dies and this agent restarts first, its instance id is lost, and no recovery
    /// can prove that it is dead.
    void compareWith(List<RaftServer> latest) {
        if (!latest.equals(configuration)) {
            configuration = latest;
            listAtOnce();
        }
    }

    private void listAtOnce() {
        nextList = Instant.MIN;
        backoff.reset();
    }

    void update(AgentObservation seen) {
        Instant now = clock.instant();
        if (seen.hasLeader() != hadLeader) {
            listAtOnce();
        }
        hadLeader = seen.hasLeader();
        if (!seen.hasLeader()) {
            // Servers may be replaced during an outage.
            nextCatalogRead = Instant.MIN;
        }
        if (now.isBefore(nextList) || backoff.isPaused(now) || !isNeeded(seen)) {
            return;
        }
        switch (agents.servers()) {
            case Ok(List<Member> listed) -> {
                backoff.reset();
                nextList = now.plus(seen.hasLeader() ? INTERVAL : LEADERLESS_INTERVAL);
                Set<Member> members = Set.copyOf(listed);
                servers = servers.update(new Servers(true, members, instancesOf(members, seen)), now);
            }
            case ApiAnswer.Denied<?> denial -> {
                backoff.failed(now);
                servers = servers.update(Servers.UNKNOWN, now);
                if (!seen.hasLeader() && servers.hasLasted(DENIAL_PATIENCE, now)) {
                    log.info("no leader, and the local agent can't be asked for its members: " + denial.describe());
                }
            }
            // The last list stays, and the next poll asks again.
            case Failed<?> _ -> {}
        }
    }

    private boolean isNeeded(AgentObservation seen) {
        if (!seen.hasLeader()) {
            return profile.has(Duty.FIRST_JOIN) || profile.rejoins();
        }
        boolean mayBeAlone = profile.isServer() && profile.has(Duty.REJOIN) && profile.expectedServers() > 1;
        return mayBeAlone || learnsInstances() || profile.has(Duty.SNAPSHOT);
    }

    private boolean learnsInstances() {
        return profile.has(Duty.QUORUM) && profile.instanceId().isPresent();
    }

    private Map<String, String> instancesOf(Set<Member> members, AgentObservation seen) {
        boolean isDue =
                !members.equals(servers.state().members()) || !clock.instant().isBefore(nextCatalogRead);
        if (!isDue || !seen.hasLeader() || !learnsInstances()) {
            return servers.state().instances();
        }
        nextCatalogRead = clock.instant().plus(CATALOG_INTERVAL);
        Map<String, String> instances = new HashMap<>();
        for (Member member : members) {
            // A failed request must not look like a change, which would wake an operator.
            agents.registeredInstance(member)
                    .or(() -> Optional.ofNullable(servers.state().instances().get(member.name())))
                    .ifPresent(instance -> instances.put(member.name(), instance));
        }
        return instances;
    }
}

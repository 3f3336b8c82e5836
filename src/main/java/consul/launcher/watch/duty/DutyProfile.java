package consul.launcher.watch.duty;

import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.command.Discovery;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.settings.FailSafe;
import consul.launcher.common.settings.Settings;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/// The facts about a supervised agent that never change, and that the operator's duties depend on.
///
/// @param duties the duties that are configured
/// @param expectedServers the cluster's size; 0 if it isn't known
/// @param instanceId the id of the agent's EC2 instance; empty if it isn't known
/// @param jitter a random number from 0 to 1, so that the agents of a fleet don't all act at once
/// @param comparesLogs whether the launcher compares the server's raft log with the leader's. That needs no operator
public record DutyProfile(
        AgentRole role,
        Set<Duty> duties,
        int expectedServers,
        Optional<String> instanceId,
        double jitter,
        boolean comparesLogs) {

    public static DutyProfile of(AgentRole role, Settings settings, Discovery discovery, Optional<String> instanceId) {
        Set<Duty> duties = EnumSet.noneOf(Duty.class);
        for (ApiFeature feature : ApiFeature.of(role, settings)) {
            switch (feature) {
                case LAUNCH_HOOK -> duties.add(Duty.LAUNCH_HOOK);
                case RECOVERY -> duties.add(Duty.QUORUM);
                case REJOIN -> duties.addAll(Set.of(Duty.REJOIN, Duty.TAG_CHECK));
                case SNAPSHOTS -> duties.add(Duty.SNAPSHOT);
                case LEAVE -> {
                    if (settings.hooks().termination().isPresent()) {
                        duties.add(Duty.TERMINATION_HOOK);
                    }
                }
            }
        }
        if (role == AgentRole.SERVER && settings.hooks().areSet()) {
            duties.add(Duty.TAG_CHECK);
        }
        if (discovery.searchesByTag() && !discovery.hasOwnPace()) {
            duties.add(Duty.FIRST_JOIN);
        }
        if (role == AgentRole.CLIENT
                && !duties.contains(Duty.REJOIN)
                && !discovery.names().isEmpty()) {
            duties.add(Duty.REJOIN_BY_NAME);
        }
        if (role == AgentRole.SERVER && settings.security().hasManagementToken()) {
            duties.add(Duty.TOKENS);
        }
        FailSafe failSafe = new FailSafe(settings);
        duties.removeIf(duty -> !isAllowed(duty, failSafe));
        if (duties.contains(Duty.SNAPSHOT) && failSafe.restoresSnapshots() && !duties.contains(Duty.QUORUM)) {
            duties.add(Duty.BOOTSTRAP);
        }
        int expectedServers = settings.agent().bootstrapExpect().orElse(0);
        return new DutyProfile(role, duties, expectedServers, instanceId, Math.random(), duties.contains(Duty.QUORUM));
    }

    private static boolean isAllowed(Duty duty, FailSafe failSafe) {
        return switch (duty) {
            case TOKENS, REJOIN_BY_NAME -> true;
            case SNAPSHOT, BOOTSTRAP -> failSafe.takesSnapshots();
            case LAUNCH_HOOK, TERMINATION_HOOK -> failSafe.allowsHooks();
            case FIND_SERVERS, TAG_CHECK, FIRST_JOIN, REJOIN, QUORUM -> failSafe.allowsAws();
        };
    }

    /// The same agent with no other duties than these.
    public DutyProfile withOnly(Set<Duty> allowed) {
        Set<Duty> kept = new HashSet<>(duties);
        kept.retainAll(allowed);
        return new DutyProfile(role, kept, expectedServers, instanceId, jitter, comparesLogs);
    }

    public boolean has(Duty duty) {
        return duties.contains(duty);
    }

    /// Whether the launcher finds lost servers for this agent.
    public boolean rejoins() {
        return has(Duty.REJOIN) || has(Duty.REJOIN_BY_NAME);
    }

    public boolean isServer() {
        return role == AgentRole.SERVER;
    }
}

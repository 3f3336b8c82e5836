package consul.launcher.cli.health;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.CachedLookup;
import consul.launcher.agent.api.CachedLookup.Outcome;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.RestoreService;
import consul.launcher.agent.config.AgentArguments;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.data.NewServerMark;
import consul.launcher.common.settings.ContainerSettings.Mode;
import consul.launcher.common.settings.FailSafe;
import consul.launcher.common.settings.Settings;
import consul.launcher.host.process.RunningAgents.Agent;
import consul.launcher.start.context.TargetAgent;
import consul.launcher.watch.health.AgentCondition;
import consul.launcher.watch.health.AgentObservation;
import consul.launcher.watch.health.Readiness;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/// Makes the [AgentObservation] for `ready` and the other commands. Facts that only a supervising launcher knows are
/// read from that launcher's files.
public record AgentObserver(TargetAgent target, ConsulClient agent) {

    /// @param tokenPatience see [RestoreService#find]
    AgentObservation take(Duration tokenPatience) {
        return take(agent.leader(), tokenPatience);
    }

    /// For a caller that has asked the agent for its leader.
    public AgentObservation take(ApiAnswer<String> leader, Duration tokenPatience) {
        AgentObservation seen = AgentObservation.of(leader).withFault(faultOfServer());
        if (Readiness.obstacle(seen).isPresent()) {
            return seen;
        }
        AgentObservation withRead = seen.withLeaderRead(agent.readFromLeader(Readiness.LEADER_READ_TIMEOUT));
        if (!Readiness.isReady(withRead)) {
            return withRead;
        }
        if (awaitsRestartWithoutCache()) {
            return withRead.withFault(Optional.of(AgentCondition.RESTARTING));
        }
        return withRead.withRestorePending(isMarkedForRestore()
                || new RestoreService(agent).find(tokenPatience) == RestoreService.Lookup.REGISTERED);
    }

    /// The launcher may not have polled since the client joined, so this makes the launcher's lookup.
    private boolean awaitsRestartWithoutCache() {
        return target.process()
                        .filter(AgentObserver::isClientWithLaunchersCache)
                        .isPresent()
                && CachedLookup.of(agent, CachedLookup.FIRST_NAME).outcome() == Outcome.NO_STREAM_SERVED;
    }

    private static boolean isClientWithLaunchersCache(Agent process) {
        return process.arguments().contains(AgentArguments.DNS_CACHE)
                && process.isSupervised()
                && !TargetAgent.commandOf(process).contains(AgentArguments.DNS_CACHE)
                && !ExplicitSettings.of(process.arguments()).isOn("-server", "server");
    }

    private Optional<AgentCondition> faultOfServer() {
        return new SavedHealth(target)
                .published()
                .map(health -> health.condition().state())
                .filter(Set.of(AgentCondition.LOG_BEHIND, AgentCondition.LOG_DIVERGED, AgentCondition.STUCK)::contains);
    }

    /// Ignores the mark in exec mode, where no launcher would ever remove it.
    private boolean isMarkedForRestore() {
        Settings settings = target.settings();
        boolean takesSnapshots =
                settings.container().mode() == Mode.SUPERVISE && new FailSafe(settings).takesSnapshots();
        return takesSnapshots && new NewServerMark(target.dataDirectory()).awaitsRestore(settings.snapshot());
    }
}

package consul.launcher.start.plan;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.command.ConfiguredAgent;
import consul.launcher.agent.config.AgentArguments;
import consul.launcher.agent.config.Flag;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.MarkFile;
import consul.launcher.agent.data.NewServerMark;
import consul.launcher.agent.data.StoredNode;
import consul.launcher.common.settings.ContainerSettings;
import consul.launcher.common.settings.FailSafe;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Origin;
import consul.launcher.common.variable.Sourced;
import consul.launcher.host.metadata.Identity;
import consul.launcher.watch.protection.Safeguard;
import consul.launcher.watch.protection.Safeguards;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;

/// The additions to the launch plan of a supervised server that starts without raft data.
///
/// @param settings including the tag that the agent's own configuration implies
record NewServer(ConfiguredAgent agent, Settings settings, Path data) {

    /// Adds node metadata that shows the other servers since when this server's raft directory has been empty. That
    /// tells it from an earlier server with the same id.
    Identity withEmptySince(Identity identity, Instant now) {
        if (!mayRestore()) {
            return identity;
        }
        Optional<Instant> since = new NewServerMark(data).emptySince(now.truncatedTo(ChronoUnit.MILLIS));
        if (since.isEmpty()) {
            return identity;
        }
        Origin origin = Origin.byDefault("when this server was new");
        return identity.withNodeMeta(
                AgentSelf.EMPTY_SINCE, new Sourced<>(since.get().toString(), origin));
    }

    /// The flag that keeps Consul from bootstrapping until the operator knows that no earlier cluster can exist, and
    /// that there is nothing to restore. Empty if no operator finds out either.
    List<Flag> deferralOfBootstrap(Safeguards safeguards) {
        boolean isInBootstrapMode = agent.explicit().bootstrap().isPresent();
        boolean looksIntoStore = mayRestore() && (agent.expectsServers() || isInBootstrapMode);
        if ((!safeguards.has(Safeguard.BOOTSTRAP_WAIT) && !looksIntoStore) || !lacksRaftData()) {
            return List.of();
        }
        Origin origin = Origin.byDefault("a new server first looks for an earlier cluster");
        return List.of(
                Flag.of(origin, isInBootstrapMode ? AgentArguments.NO_BOOTSTRAP_MODE : AgentArguments.NO_BOOTSTRAP));
    }

    private boolean mayRestore() {
        return isSupervisedServer() && new FailSafe(settings).restoresSnapshots();
    }

    /// Whether the agent is a server that the launcher watches, and whose command can get further flags.
    boolean isSupervisedServer() {
        return agent.isServer()
                && settings.container().mode() == ContainerSettings.Mode.SUPERVISE
                && agent.explicit().arguments().takesMoreFlags();
    }

    private boolean lacksRaftData() {
        return !new StoredNode(data, Optional.empty()).hasRaftData()
                || MarkFile.deferredBootstrap(new LauncherFiles(data)).exists();
    }
}

package consul.launcher.plan;

import consul.launcher.command.AgentRole;
import consul.launcher.consul.AgentSelf;
import consul.launcher.context.LauncherContext;
import consul.launcher.datadir.NewServerMark;
import consul.launcher.metadata.Identity;
import consul.launcher.settings.ContainerSettings;
import consul.launcher.settings.FailSafe;
import consul.launcher.settings.RecoveryMode;
import consul.launcher.settings.Settings;
import consul.launcher.variable.Origin;
import consul.launcher.variable.Sourced;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/// Tells the other servers, by node metadata, since when a server's raft directory has been empty. A lost cluster is
/// restored only if all servers say so.
final class NewServer {

    private NewServer() {}

    /// The identity with that metadata, if the agent is a new server whose cluster may be restored.
    static Identity tell(Identity identity, Optional<AgentRole> role, Path data, LauncherContext context) {
        Settings settings = context.settings();
        boolean isServer = role.equals(Optional.of(AgentRole.SERVER));
        boolean isSupervised = settings.container().mode() == ContainerSettings.Mode.SUPERVISE;
        boolean mayRestore = settings.snapshot().location().isPresent()
                && settings.snapshot().restore() != RecoveryMode.OFF
                && new FailSafe(settings).allowsSnapshots();
        if (!isServer || !isSupervised || !mayRestore) {
            return identity;
        }
        Instant now = context.clock().instant().truncatedTo(ChronoUnit.MILLIS);
        Optional<Instant> since = new NewServerMark(data).emptySince(now);
        if (since.isEmpty()) {
            return identity;
        }
        Origin origin = Origin.byDefault("its raft directory was empty then");
        return identity.withNodeMeta(
                AgentSelf.EMPTY_SINCE, new Sourced<>(since.get().toString(), origin));
    }
}

package consul.launcher.launch;

import consul.launcher.command.AgentRole;
import consul.launcher.config.ContainerSettings;
import consul.launcher.config.FailSafe;
import consul.launcher.config.Origin;
import consul.launcher.config.RecoveryMode;
import consul.launcher.config.Settings;
import consul.launcher.config.Sourced;
import consul.launcher.consul.AgentSelf;
import consul.launcher.datadir.NewServerMark;
import consul.launcher.metadata.Identity;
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

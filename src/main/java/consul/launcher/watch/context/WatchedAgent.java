package consul.launcher.watch.context;

import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.config.CertificateExpiry;
import consul.launcher.agent.config.LeaveSignals;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.common.protocol.Prerequisite.Observation;
import consul.launcher.host.metadata.TerminationNotices;
import consul.launcher.watch.catalog.CatalogPoll;
import consul.launcher.watch.client.ClientRestarts;
import consul.launcher.watch.disk.DiskWatch;
import consul.launcher.watch.dispatch.ConsulPause;
import consul.launcher.watch.dispatch.Operators;
import consul.launcher.watch.dispatch.ServerSearch;
import consul.launcher.watch.duty.ApiFeature;
import consul.launcher.watch.duty.DutyProfile;
import consul.launcher.watch.formation.FormationPoll;
import consul.launcher.watch.health.HealthFile;
import consul.launcher.watch.status.StatusLine;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// A supervised agent, with everything that is needed to watch it and to stop it.
public record WatchedAgent(
        DutyProfile profile,
        ConsulClient client,
        LauncherFiles files,
        Controls controls,
        Reporting reporting,
        Stopping stopping,
        ServerStart serverStart,
        ClientRestarts.StartPoll startPoll,
        InstantSource clock) {

    /// The ways to act on Consul and its cluster.
    ///
    /// @param serverSearch asks EC2 for the servers' instances, and waits for the answer
    /// @param diskWatch empty unless the agent is a server
    public record Controls(
            ConsulPause pause,
            Operators operators,
            Supplier<ServerSearch> serverSearch,
            Optional<DiskWatch> diskWatch) {}

    /// What the polls report, and to whom.
    ///
    /// @param features the features whose ACL rules are checked
    /// @param observations receives what the polls find out about the protections' prerequisites
    /// @param healthFile empty for an agent that health checks don't ask about
    /// @param statusLine empty if no status line is logged
    /// @param catalog empty for an agent that is neither server nor client
    /// @param formation likewise
    public record Reporting(
            Set<ApiFeature> features,
            Consumer<Observation> observations,
            Optional<HealthFile> healthFile,
            Optional<StatusLine> statusLine,
            Optional<CatalogPoll> catalog,
            Optional<FormationPoll> formation,
            CertificateExpiry certificates) {}

    /// @param notices EC2's termination notices; empty if this isn't an EC2 instance
    /// @param temporaryDirectory Consul's `TMPDIR`
    public record Stopping(LeaveSignals leaveSignals, Optional<TerminationNotices> notices, Path temporaryDirectory) {}

    /// @param isNewNode whether the server started without data, and gets a random node id
    /// @param defersBootstrap whether the server was started so that it can join a cluster, but not bootstrap one
    /// @param mayRestore whether a new server looks for a lost cluster's snapshots before it bootstraps
    public record ServerStart(boolean isNewNode, boolean defersBootstrap, boolean mayRestore) {}
}

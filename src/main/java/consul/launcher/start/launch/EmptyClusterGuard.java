package consul.launcher.start.launch;

import consul.launcher.agent.api.ApiLocation;
import consul.launcher.agent.api.ApiLocator;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.ExpectedNode;
import consul.launcher.agent.api.SnapshotService;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.MarkFile;
import consul.launcher.agent.data.StoredNode;
import consul.launcher.agent.data.StoredRegistrations;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.agent.servers.ConsulAgents;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.start.context.LaunchException;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.plan.CloudAutoJoin;
import consul.launcher.start.plan.LaunchPlan;
import consul.launcher.watch.dispatch.ServerSearch;
import consul.launcher.watch.protection.Safeguard;
import consul.launcher.watch.raftlog.ServerStartRule;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// The checks before Consul's start that keep an empty cluster from replacing a cluster that has data. Finds and asks
/// the other servers, and lets the [ServerStartRule] decide.
final class EmptyClusterGuard {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final LaunchPlan plan;
    private final LauncherContext context;
    private final Settings settings;
    private final LauncherFiles files;
    private final ServerStartRule startRule;

    EmptyClusterGuard(LaunchPlan plan, LauncherContext context) {
        this.plan = plan;
        this.context = context;
        this.settings = context.settings().with(plan.discovery().implied());
        this.files = new LauncherFiles(plan.dataDirectory());
        this.startRule = new ServerStartRule(files, context.clock());
    }

    /// For a supervised agent.
    ///
    /// @throws LaunchException if Consul must not start with its data
    void run() {
        if (!plan.role().equals(Optional.of(AgentRole.SERVER))) {
            return;
        }
        try {
            if (!new StoredNode(files.data(), Optional.empty()).hasRaftData()) {
                beginWithoutData();
            } else if (plan.has(Safeguard.EMPTY_CLUSTER_CHECK)) {
                refuseToJoinAnotherCluster();
            }
        } catch (IOException e) {
            context.log().warn("can't check whether an empty cluster replaces one with data: " + e.getMessage());
        }
    }

    private void beginWithoutData() throws IOException {
        if (plan.defersBootstrap()) {
            MarkFile.deferredBootstrap(files).write();
        }
        startRule.forgetEarlierLog();
        if (settings.snapshot().location().isPresent()) {
            // Its due time would make an empty cluster look like one that has taken snapshots.
            new StoredRegistrations(files.files()).deleteService(SnapshotService.SERVICE);
        }
    }

    private void refuseToJoinAnotherCluster() throws IOException {
        Optional<String> refusal = startRule.refusal(this::taggedServers);
        if (refusal.isPresent()) {
            throw new LaunchException(LaunchException.FAILED, refusal.get());
        }
    }

    /// The answers of the servers with the cluster's tag, except servers of other datacenters.
    private List<AgentReport> taggedServers() {
        var search =
                new CloudAutoJoin(settings, plan.membership().identity(), context.runner(), plan.hasRoomForOperator());
        ServerSearch found = search.askOperator(plan.discovery(), context.log());
        found.problems().forEach(context.log()::warn);
        ConsulApiSettings api = settings.consulApi();
        ApiLocation location = ApiLocator.location(api, List.of(plan.agentArguments()));
        ConsulClient own =
                ConsulClient.own(location, api, new ExpectedNode(Optional.empty(), files.data()), TIMEOUT, _ -> {});
        return new ConsulAgents(own, own::at)
                .ask(found.addresses(), TIMEOUT).values().stream()
                        .flatMap(answer -> answer.toOptional().stream())
                        .filter(inOwnDatacenter())
                        .toList();
    }

    /// If part of the configuration can't be read, the datacenter is unknown, and every server counts.
    private Predicate<AgentReport> inOwnDatacenter() {
        ExplicitSettings explicit = ExplicitSettings.of(plan.agentArguments());
        return server -> !explicit.isComplete() || server.agent().datacenter().equals(explicit.datacenter());
    }
}

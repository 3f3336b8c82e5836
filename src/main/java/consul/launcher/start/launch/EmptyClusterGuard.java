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
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Sourced;
import consul.launcher.start.context.LaunchException;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.plan.CloudAutoJoin;
import consul.launcher.start.plan.LaunchPlan;
import consul.launcher.watch.dispatch.ServerSearch;
import consul.launcher.watch.protection.Safeguard;
import consul.launcher.watch.raftlog.ServerStartRule;
import consul.launcher.watch.raftlog.UnaskedServers;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// The checks before Consul's start that keep an empty cluster from replacing a cluster that has data. Asks the
/// [TaggedServers], and lets the [ServerStartRule] decide.
final class EmptyClusterGuard {

    private final LaunchPlan plan;
    private final LauncherContext context;
    private final Settings settings;
    private final LauncherFiles files;
    private final ServerStartRule startRule;
    private final UnaskedServers unasked;

    EmptyClusterGuard(LaunchPlan plan, LauncherContext context) {
        this.plan = plan;
        this.context = context;
        this.settings = context.settings().with(plan.discovery().implied());
        this.files = new LauncherFiles(plan.dataDirectory());
        this.startRule = new ServerStartRule(files, context.clock());
        this.unasked = new UnaskedServers(files);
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
            unasked.forget();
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
        Optional<String> refusal = startRule.refusal(this::askTaggedServers);
        if (refusal.isPresent()) {
            throw new LaunchException(LaunchException.FAILED, refusal.get());
        }
    }

    private List<AgentReport> askTaggedServers() throws IOException {
        var autoJoin =
                new CloudAutoJoin(settings, plan.membership().identity(), context.runner(), plan.hasRoomForOperator());
        ServerSearch search = autoJoin.askOperator(plan.discovery(), context.log());
        search.problems().forEach(context.log()::warn);

        ConsulApiSettings api = settings.consulApi();
        ApiLocation location = ApiLocator.location(api, List.of(plan.agentArguments()));
        var node = new ExpectedNode(Optional.empty(), plan.dataDirectory());
        var own = ConsulClient.own(location, api, node, TaggedServers.TIMEOUT, _ -> {});
        Optional<String> advertised = plan.membership().identity().address().map(Sourced::value);
        return new TaggedServers(own, advertised, ExplicitSettings.of(plan.agentArguments()), startRule)
                .reports(search);
    }
}

package consul.launcher.start.launch;

import consul.launcher.agent.api.ApiAnswer;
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
import consul.launcher.agent.servers.ConsulAgents.ClusterView;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.start.context.LaunchException;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.plan.CloudAutoJoin;
import consul.launcher.start.plan.LaunchPlan;
import consul.launcher.watch.dispatch.ServerSearch;
import consul.launcher.watch.protection.Safeguard;
import consul.launcher.watch.raftlog.ServerStartRule;
import consul.launcher.watch.raftlog.UnaskedServers;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The checks before Consul's start that keep an empty cluster from replacing a cluster that has data. Finds and asks
/// the other servers, and lets the [ServerStartRule] decide.
final class EmptyClusterGuard {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /// For five requests to each agent. One that can't be reached takes only the time of the first.
    private static final Duration PATIENCE_WITHOUT_TOKEN = TIMEOUT.multipliedBy(5);

    /// For a server that is known to run. With a tenth of a processor, a JVM's first TLS handshake takes many seconds.
    private static final Duration PATIENCE_IN_DOUBT = Duration.ofSeconds(30);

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
        Optional<String> refusal = startRule.refusal(this::taggedServers);
        if (refusal.isPresent()) {
            throw new LaunchException(LaunchException.FAILED, refusal.get());
        }
    }

    /// The answers of the servers with the cluster's tag, except servers of other datacenters.
    ///
    /// @throws LaunchException if a server that must answer runs, but can't be asked
    private List<AgentReport> taggedServers() throws IOException {
        var search =
                new CloudAutoJoin(settings, plan.membership().identity(), context.runner(), plan.hasRoomForOperator());
        ServerSearch found = search.askOperator(plan.discovery(), context.log());
        found.problems().forEach(context.log()::warn);
        ConsulApiSettings api = settings.consulApi();
        ApiLocation location = ApiLocator.location(api, List.of(plan.agentArguments()));
        ConsulClient own =
                ConsulClient.own(location, api, new ExpectedNode(Optional.empty(), files.data()), TIMEOUT, _ -> {});
        var agents = new ConsulAgents(own, own::at);
        var explicit = ExplicitSettings.of(plan.agentArguments());
        Map<String, ApiAnswer<AgentReport>> answers = new HashMap<>(agents.ask(found.addresses(), TIMEOUT));

        List<String> silent = found.addresses().stream()
                .filter(address -> !hasAnswered(answers.get(address)))
                .toList();
        List<ClusterView> views = agents.views(silent, PATIENCE_WITHOUT_TOKEN).stream()
                .filter(view -> isOwnDatacenter(explicit, view.datacenter()))
                .toList();
        for (String host : unasked.inDoubt(views, !startRule.recordedProblems().isEmpty())) {
            if (hasAnswered(answers.get(host)) || !runs(own, host)) {
                continue;
            }
            ConsulClient server = own.at(host, PATIENCE_IN_DOUBT);
            ApiAnswer<AgentReport> answer = new ConsulAgents(server, server::at).self();
            if (!hasAnswered(answer) && runs(own, host)) {
                unasked.remember(host, views, found.addresses());
                throw refusalOfUnasked(host, answer);
            }
            answers.put(host, answer);
        }
        return answers.values().stream()
                .flatMap(answer -> answer.toOptional().stream())
                .filter(server -> isOwnDatacenter(explicit, server.agent().datacenter()))
                .toList();
    }

    /// A server that has died is still named for a while, and overwrites nothing.
    private static boolean runs(ConsulClient own, String host) {
        return own.at(host).leader() instanceof ApiAnswer.Ok;
    }

    private static LaunchException refusalOfUnasked(String host, ApiAnswer<AgentReport> answer) {
        return new LaunchException(
                LaunchException.FAILED,
                host + " is a server of a cluster that may be an empty one, which would replace this server's data, and"
                        + " it can't be asked (" + answer.describe() + "): first check that it has your data. Then open"
                        + " the HTTPS port among the servers, and check their certificates. To start unchecked, set"
                        + " CONSUL_QUORUM_RECOVERY=off");
    }

    /// A denial counts, since a cluster whose launchers have no token must still start.
    private static boolean hasAnswered(@Nullable ApiAnswer<AgentReport> answer) {
        return answer instanceof ApiAnswer.Ok || answer instanceof ApiAnswer.Denied;
    }

    /// If part of the configuration can't be read, the datacenter is unknown, and every server counts.
    private static boolean isOwnDatacenter(ExplicitSettings explicit, String datacenter) {
        return !explicit.isComplete() || datacenter.equals(explicit.datacenter());
    }
}

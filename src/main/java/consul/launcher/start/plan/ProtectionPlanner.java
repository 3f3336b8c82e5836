package consul.launcher.start.plan;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import consul.launcher.agent.command.ConfiguredAgent;
import consul.launcher.agent.command.Diagnostics;
import consul.launcher.agent.command.Discovery;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.common.log.Docs;
import consul.launcher.common.settings.LeaveMode;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Secret;
import consul.launcher.host.container.Mounts;
import consul.launcher.host.metadata.Identity;
import consul.launcher.watch.protection.OwnInstance;
import consul.launcher.watch.protection.ProtectionSetup;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Gathers what the protections of a planned agent depend on. Warns of a server whose data ends with its container, and
/// of lifecycle hooks on a client.
record ProtectionPlanner(
        ConfiguredAgent agent, Settings settings, Discovery discovery, Path proc, Diagnostics diagnostics) {

    /// Empty for an agent that is neither server nor client.
    ///
    /// @param secrets the secrets that the launcher passes to Consul
    Optional<ProtectionSetup> plan(Path data, List<Secret> secrets, Identity identity) {
        if (!agent.isClusterMember()) {
            return Optional.empty();
        }
        if (agent.isServer()) {
            warnOfLostData(data, new OwnInstance(settings, identity).isFargate());
        }
        if (!agent.isServer() && settings.hooks().areSet()) {
            diagnostics.warn("lifecycle hooks are completed for servers only: unset CONSUL_LAUNCH_HOOK and"
                    + " CONSUL_TERMINATION_HOOK");
        }
        Map<String, JsonNode> masked = new HashMap<>();
        secrets.forEach(secret -> masked.put(secret.key(), TextNode.valueOf("***")));
        ExplicitSettings configuration = agent.explicit().withGenerated(masked);
        var start = ProtectionSetup.Start.by(settings.container().mode());
        return Optional.of(
                ProtectionSetup.of(settings, start, configuration, agent.role().orElseThrow(), discovery, data));
    }

    private void warnOfLostData(Path data, boolean isFargate) {
        boolean bootstrapsAlone =
                agent.clusterSize() == 1 || agent.explicit().bootstrap().isPresent();
        var volume = new DataVolumeCheck(Mounts.read(proc), settings, isFargate);
        volume.warning(data, bootstrapsAlone).ifPresent(diagnostics::warn);
        if (isFargate) {
            warnOfFargate();
        }
    }

    /// On Fargate each task is a new server. A server that stops without leaving stays a voter, and never comes back.
    private void warnOfFargate() {
        boolean leavesAtEachStop = agent.explicit()
                .find("leave_on_terminate")
                .map(ExplicitSettings.Setting::isTrue)
                .orElse(agent.variables().leave() == LeaveMode.ALWAYS);
        if (leavesAtEachStop) {
            return;
        }
        diagnostics.warn("this server is a task without an EC2 instance, as on Fargate. Unless its data directory"
                + " outlives the task, a deployment leaves the old servers behind as dead voters, and ends the quorum:"
                + " set CONSUL_LEAVE=always, the health check 'consul-launcher health' and minimumHealthyPercent 100,"
                + " and keep snapshots; see \"Servers on Fargate\" in " + Docs.page("guide.md"));
    }
}

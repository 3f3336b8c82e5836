package consul.launcher.drill.stage;

import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.IpStack;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.LocalCluster.Entrypoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/// Starts a scenario's agents, with the variables, configuration and entrypoint that the scenario has set so far.
public final class AgentStarter {

    static final String GROUP_WITHOUT_HOOKS = "plain-servers";

    /// Consul's own.
    public static final int DEFAULT_RAFT_MULTIPLIER = 5;

    private final LocalCluster cluster;
    private final Run run;
    private final Map<String, String> variables = new ConcurrentHashMap<>();
    private final Map<LocalAgent.Role, Map<String, String>> variablesOfRole = new ConcurrentHashMap<>();
    private final Map<LocalAgent.Role, List<String>> scriptFlags = new ConcurrentHashMap<>();
    private final Set<LocalAgent.Spec> joiningByTag = ConcurrentHashMap.newKeySet();
    private volatile String configuration = "";
    private volatile String serverConfiguration = "";
    private int raftMultiplier;

    /// While agents are started by the official script: the node name of each.
    private Optional<Function<LocalAgent.Spec, String>> scriptNames = Optional.empty();

    AgentStarter(LocalCluster cluster, Run run) {
        this.cluster = cluster;
        this.run = run;
        this.raftMultiplier = run.defaults() ? DEFAULT_RAFT_MULTIPLIER : 1;
    }

    /// Sets a variable for the agents that are started from now on.
    public void set(String name, String value) {
        variables.put(name, value);
    }

    /// The variables of a task definition. Those of [#set] beat them.
    public void setForRole(LocalAgent.Role role, Map<String, String> environment) {
        variablesOfRole.put(role, environment);
    }

    /// Adds members to the configuration of the agents that are started from now on.
    public void configure(String json) {
        configuration = json + ", ";
    }

    /// As above, for members that only servers may have.
    public void configureServers(String json) {
        serverConfiguration = json + ", ";
    }

    /// For the agents that are started from now on.
    public void useRaftMultiplier(int multiplier) {
        raftMultiplier = multiplier;
    }

    /// That member of Consul's configuration, with a comma behind it.
    public String performance() {
        return "\"performance\": {\"raft_multiplier\": " + raftMultiplier + "}, ";
    }

    /// Starts agents by the official script from now on.
    public void useScript(Function<LocalAgent.Spec, String> nodeName) {
        scriptNames = Optional.of(nodeName);
    }

    /// Further flags for the agents that the script starts from now on.
    public void setScriptFlags(LocalAgent.Role role, List<String> flags) {
        scriptFlags.put(role, flags);
    }

    public void useLauncher() {
        scriptNames = Optional.empty();
    }

    /// Gives this agent no server's address.
    void joinByTagOnly(LocalAgent.Spec spec) {
        joiningByTag.add(spec);
    }

    /// @param ofTask variables beside those of its role
    LocalAgent start(LocalAgent.Spec spec, Map<String, String> ofTask, List<String> joinAddresses) {
        String ofRole = spec.role() == LocalAgent.Role.SERVER ? serverConfiguration : "";
        String members = configuration + ofRole + performance();
        Map<String, String> all = cluster.variables(members, joinAddresses);
        if (joiningByTag.contains(spec)) {
            all.put("CONSUL_LOCAL_CONFIG", "{" + members.replaceFirst(", $", "") + "}");
        }
        boolean replaces = run.scenario().usesGroupWithHooks();
        all.putAll(Map.of(
                // Several agents run here.
                "CONSUL_HTTP_ADDR", spec.at(8500),
                "AWS_ENDPOINT_URL_AUTO_SCALING", cluster.apiEndpoint(),
                "CONSUL_LAUNCH_HOOK", replaces && run.hooks() ? "launch" : "",
                "CONSUL_TERMINATION_HOOK", replaces && run.hooks() ? "leave" : "",
                "CONSUL_AUTOSCALING_GROUP", replaces ? "" : GROUP_WITHOUT_HOOKS,
                "CONSUL_QUORUM_RECOVERY", replaces ? "off" : "auto",
                "CONSUL_QUORUM_RECOVERY_CONFIRM", run.defaults() ? "60s" : "10s"));
        all.putAll(run.scenario().variables());
        all.putAll(variablesOfRole.getOrDefault(spec.role(), Map.of()));
        all.putAll(ofTask);
        all.putAll(variables);
        if (spec.role() == LocalAgent.Role.CLIENT) {
            all.keySet().removeAll(ClusterSecrets.SERVERS_ONLY);
        }
        boolean lacksMetadata = scriptNames.isPresent() || "none".equals(all.get("CONSUL_METADATA"));
        if (lacksMetadata && spec.stack() == IpStack.DUAL) {
            // Consul itself chooses only among public IPv6 addresses.
            all.put("CONSUL_BIND", "-bind=:: -advertise=" + spec.advertised());
        }
        if (scriptNames.isEmpty()) {
            return cluster.start(spec, all);
        }
        List<String> flags = new ArrayList<>(scriptFlags.getOrDefault(spec.role(), List.of()));
        if (spec.role() == LocalAgent.Role.SERVER) {
            flags.addAll(
                    List.of("-server", "-bootstrap-expect=" + run.scenario().servers()));
        }
        flags.add("-node=" + scriptNames.get().apply(spec));
        return cluster.start(Entrypoint.SCRIPT, spec, all, flags);
    }
}

package consul.launcher.watch.protection;

import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.LocalCluster.Entrypoint;
import consul.launcher.testkit.Subnet;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Starts servers whose variables ask for every protection, in one [Way].
final class ServersOfWay {

    private static final int PRIMARY = 9;
    private static final String QUICK = "\"performance\": {\"raft_multiplier\": 1}, \"retry_interval_wan\": \"1s\", ";

    private final Way way;
    private final LocalCluster cluster;
    private final Subnet subnet = Subnet.reserve();
    private final Map<String, String> secrets;

    ServersOfWay(Way way, LocalCluster cluster) {
        this.way = way;
        this.cluster = cluster;
        this.secrets = ClusterSecrets.all(cluster);
        secrets.putAll(ClusterSecrets.certificates(cluster, 365, "-additional-dnsname=server.dc2.consul"));
        cluster.useToken(secret(ClusterSecrets.MANAGEMENT));
        cluster.ec2().command("group", "name=servers,launch=in,termination=out");
        if (way == Way.SECONDARY) {
            startPrimary();
        }
    }

    String secret(String variable) {
        return secrets.getOrDefault(variable, "");
    }

    private void startPrimary() {
        Map<String, String> variables = cluster.variables(QUICK, List.of(subnet.address(PRIMARY)));
        variables.putAll(secrets);
        variables.putAll(Map.of("BOOTSTRAP_EXPECT", "1", "TAG_KEY", "", "TAG_VALUE", ""));
        var spec = LocalAgent.Spec.server("i-0a4700000000000ff", subnet.address(PRIMARY));
        cluster.ec2().command("launch", "id=" + spec.id() + ",address=" + spec.address());
        cluster.start(spec, variables).awaitLog("created the token of CONSUL_ACL_DEFAULT_TOKEN");
    }

    /// @param size of its cluster
    /// @param joined the number of the server that Consul is told to join
    LocalAgent start(int number, int size, int joined) {
        var spec = LocalAgent.Spec.server("i-0a47000000000000" + number, subnet.address(number));
        Map<String, String> variables = variables(spec, size, joined);
        if (way == Way.FARGATE) {
            variables.putAll(asFargateTask(cluster, spec));
        } else {
            String tags = ",tag:Role=consul,tag:aws:autoscaling:groupName=servers";
            cluster.ec2().command("launch", "id=" + spec.id() + ",address=" + spec.address() + tags);
        }
        boolean needsFlags = way.entrypoint != Entrypoint.LAUNCHER;
        return cluster.start(way.entrypoint, spec, variables, needsFlags ? flags(spec, size, variables) : List.of());
    }

    private Map<String, String> variables(LocalAgent.Spec spec, int size, int joined) {
        String secondary = """
                "datacenter": "dc2", "primary_datacenter": "dc1", "retry_join_wan": ["%s"],
                "acl": {"enable_token_replication": true},""".formatted(subnet.address(PRIMARY));
        String configuration = way == Way.SECONDARY ? QUICK + secondary : QUICK;
        Map<String, String> variables =
                new TreeMap<>(cluster.variables(configuration, List.of(subnet.address(joined))));
        variables.putAll(secrets);
        variables.put("BOOTSTRAP_EXPECT", Integer.toString(size));
        variables.put("CONSUL_DATA_DIR", cluster.share(spec.id() + "/data").toString());
        variables.put("CONSUL_QUORUM_RECOVERY", "auto");
        // Longer than a server without a leader waits before it searches by tag.
        variables.put("CONSUL_QUORUM_RECOVERY_CONFIRM", "30s");
        variables.put("CONSUL_QUORUM_RECOVERY_MAX_LOSS", "any");
        variables.put("CONSUL_SNAPSHOT_URL", "file://" + cluster.share("store"));
        variables.put("CONSUL_SNAPSHOT_RESTORE", "auto");
        variables.put("CONSUL_LAUNCH_HOOK", "in");
        variables.put("CONSUL_TERMINATION_HOOK", "out");
        variables.put("AWS_ENDPOINT_URL_AUTO_SCALING", cluster.apiEndpoint());
        variables.put("CONSUL_STATUS_LOG", "own");
        switch (way) {
            case EXEC -> variables.put("CONSUL_LAUNCHER_MODE", "exec");
            case NO_TAG -> variables.putAll(Map.of("TAG_KEY", "", "TAG_VALUE", ""));
            case SECONDARY -> variables.put("CONSUL_ACL_REPLICATION_TOKEN", secret(ClusterSecrets.MANAGEMENT));
            case AGENT, CONSUL_AGENT, FOREIGN, FARGATE -> {}
        }
        return variables;
    }

    /// Starts a task in the mock, and returns its variables. The cluster wants an instance for each agent: that has no
    /// tag and no metadata.
    static Map<String, String> asFargateTask(LocalCluster cluster, LocalAgent.Spec spec) {
        String task = "0123456789abcde" + spec.id().substring("i-".length());
        cluster.ec2().command("launch", "id=" + spec.id() + ",address=" + spec.address() + ",imds=off");
        cluster.ec2().command("task", "id=" + task + ",launch-type=FARGATE,address=" + spec.address());
        return new TreeMap<>(Map.of("ECS_CONTAINER_METADATA_URI_V4", cluster.apiEndpoint() + "/ecs/" + task));
    }

    /// What a user of the official image passes.
    private static List<String> flags(LocalAgent.Spec spec, int size, Map<String, String> variables) {
        List<String> flags = new ArrayList<>(List.of("-server", "-bootstrap-expect=" + size, "-node=" + spec.id()));
        flags.addAll(List.of("-bind=" + spec.address(), "-client=" + spec.address()));
        flags.add("-data-dir=" + variables.get("CONSUL_DATA_DIR"));
        flags.add("-hcl=" + variables.get("CONSUL_LOCAL_CONFIG"));
        return flags;
    }
}

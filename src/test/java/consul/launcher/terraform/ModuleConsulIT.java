package consul.launcher.terraform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.mockec2.Ec2Mock;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.S3Server;
import consul.launcher.testkit.SecureChecks;
import consul.launcher.testkit.Subnet;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Real agents, started with the command, environment and secrets of the module's task definitions.
@Tag("slow")
final class ModuleConsulIT {

    private static final Subnet SUBNET = Subnet.reserve();
    private static final List<String> SERVERS = SUBNET.addresses(1, 2, 3);
    private static final String CLIENT = SUBNET.address(4);
    private static final String FOREIGN_SERVER = SUBNET.address(5);
    private static final String S3 = SUBNET.address(6);

    private final AppliedModule module = AppliedModule.get();

    @Test
    void formASecureClusterAndCompleteTheLaunchHook(@TempDir Path directory) {
        try (S3Server s3 = S3Server.start(directory.resolve("s3"), S3, module.bucket());
                LocalCluster cluster = LocalCluster.ofBuiltLauncher(directory, SERVERS)) {
            List<LocalAgent.Spec> servers = launchGroup(cluster.ec2());
            for (LocalAgent.Spec server : servers) {
                assertTrue(cluster.ec2().groupWaitsFor(server.id()));
                start(cluster, s3, server, "server");
            }
            start(cluster, s3, LocalAgent.Spec.client("i-0c000000000000001", CLIENT), "client");

            new SecureChecks(cluster, module.variable("server", "CONSUL_ACL_MANAGEMENT_TOKEN")).runAll(FOREIGN_SERVER);

            for (LocalAgent.Spec server : servers) {
                LocalCluster.until(
                        () -> "the launch hook to be completed: "
                                + cluster.agent(server.id()).logTail(),
                        () -> !cluster.ec2().groupWaitsFor(server.id()));
            }
        }
    }

    /// Gives the mock the module's autoscaling group, with its hooks and tags.
    private List<LocalAgent.Spec> launchGroup(Ec2Mock ec2) {
        String name = module.group().get("name").asText();
        ec2.command(
                "group", "name=%s,launch=%s,termination=%s".formatted(name, hook("LAUNCHING"), hook("TERMINATING")));
        List<String> tags = new ArrayList<>(List.of("tag:aws:autoscaling:groupName=" + name));
        for (JsonNode tag : module.group().get("tag")) {
            tags.add("tag:" + tag.get("key").asText() + "=" + tag.get("value").asText());
        }
        for (String agent : List.of("server", "client")) {
            String sought = module.variable(agent, "TAG_KEY") + "=" + module.variable(agent, "TAG_VALUE");
            assertTrue(tags.contains("tag:" + sought), sought);
        }
        List<LocalAgent.Spec> servers = new ArrayList<>();
        for (String address : SERVERS) {
            String id = "i-0a00000000000000" + servers.size();
            ec2.command("launch", "id=%s,address=%s,%s".formatted(id, address, String.join(",", tags)));
            servers.add(LocalAgent.Spec.server(id, address));
        }
        return servers;
    }

    private String hook(String transition) {
        for (JsonNode hook : module.group().get("initial_lifecycle_hook")) {
            if (hook.get("lifecycle_transition").asText().endsWith(transition)) {
                return hook.get("name").asText();
            }
        }
        throw new AssertionError("the group has no hook for " + transition);
    }

    private void start(LocalCluster cluster, S3Server s3, LocalAgent.Spec spec, String agent) {
        Map<String, String> environment = cluster.variables("", SERVERS);
        environment.putAll(s3.environment());
        environment.put("AWS_ENDPOINT_URL_AUTO_SCALING", cluster.ec2().endpoint("127.0.0.1"));
        // What makes an agent a server has to come from the module.
        environment.put("CONSUL_SERVER", "");
        environment.put("BOOTSTRAP_EXPECT", "");
        environment.putAll(module.environment(agent));
        List<String> command = module.command(agent);
        assertEquals("agent", command.getFirst());
        cluster.start(LocalCluster.Entrypoint.LAUNCHER, spec, environment, command.subList(1, command.size()));
    }
}

package consul.launcher.guide;

import static consul.launcher.testkit.Unchecked.io;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import consul.launcher.contract.Needs;
import consul.launcher.testkit.AwsIsolation;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Subnet;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The Fargate task of docs/applications.md, in a cluster with ACLs and TLS.
@Tag("slow")
@Needs("dig")
final class ApplicationsPageFargateConsulIT {

    private static final Subnet SUBNET = Subnet.reserve();
    private static final LocalAgent.Spec SERVER = LocalAgent.Spec.server("i-0ab00000000000011", SUBNET.address(11));
    private static final LocalAgent.Spec TASK =
            LocalAgent.Spec.client("0ab00000000000000000000000000012", SUBNET.address(12));

    /// Stands for 127.0.0.1 in the task's network namespace.
    private static final String TASK_LOOPBACK = SUBNET.address(13);

    /// Stands for 8080, which a developer's machine may use.
    private static final int PORT = 18080;

    private final JsonNode containers = io(() -> new ObjectMapper()
                    .readTree(Path.of("docs/examples/sidecar-task-awsvpc.json").toFile()))
            .required("containerDefinitions");
    private final JsonNode sidecar = containers.required(0);

    @Test
    void registersTheTasksServiceOnceItAnswersAndRemovesItAtTheStop(@TempDir Path directory) throws IOException {
        HttpServer application = HttpServer.create();
        application.createContext("/health", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        try (LocalCluster cluster = LocalCluster.ofBuiltLauncher(directory, List.of(SERVER.address()))) {
            Map<String, String> secrets = ClusterSecrets.all(cluster);
            LocalAgent server = ClusterSecrets.startServer(cluster, SERVER, secrets);
            LocalAgent client = startSidecar(cluster, secrets);

            LocalCluster.until(
                    () -> "a critical service:\n" + client.logTail(),
                    () -> server.get("/v1/health/checks/orders").orElse("").contains("\"critical\""));
            application.bind(new InetSocketAddress(TASK_LOOPBACK, PORT), 0);
            application.start();

            assertEquals(TASK.address(), LocalCluster.value(client::logTail, () -> resolve("orders.service.consul")));
            assertEquals(Optional.of("alive"), server.statusOf(TASK.id()));
            assertFalse(client.answers(), "the API is open at the task's address");
            String healthCheck = sidecar.requiredAt("/healthCheck/command")
                    .valueStream()
                    .skip(1)
                    .map(JsonNode::asText)
                    .collect(Collectors.joining(" "));
            LocalCluster.until(
                    "the health check to pass",
                    () -> cluster.shell(client, healthCheck).exitCode() == 0);

            assertEquals(0, client.stop(), client::logTail);

            server.awaitStatus(TASK.id(), "left");
            LocalCluster.until(
                    "the catalog without the service",
                    () -> server.get("/v1/catalog/service/orders")
                            .orElse("")
                            .strip()
                            .equals("[]"));
        } finally {
            application.stop(0);
        }
    }

    /// ECS stops containers in the reverse order of their dependencies.
    @Test
    void stopsTheClientBeforeTheApplication() {
        assertEquals(containers.requiredAt("/1/name"), sidecar.at("/dependsOn/0/containerName"));
    }

    /// The sidecar's answer; empty while there is no healthy instance.
    private static Optional<String> resolve(String name) {
        Command dig = Command.of("dig", "@" + TASK_LOOPBACK, "-p", "8600", "+short", name);
        return dig.run().exits(0).stdout().lines().findFirst();
    }

    /// It joins by address, since Consul can't be told where the EC2 API is. Fargate has no instance metadata.
    private LocalAgent startSidecar(LocalCluster cluster, Map<String, String> secrets) {
        Map<String, String> variables = new TreeMap<>(secrets);
        variables.keySet().removeAll(ClusterSecrets.SERVERS_ONLY);
        for (JsonNode variable : sidecar.required("environment")) {
            String value = variable.required("value").asText();
            variables.put(
                    variable.required("name").asText(),
                    value.replace("127.0.0.1", TASK_LOOPBACK).replace("8080", Integer.toString(PORT)));
        }
        variables.keySet().removeAll(List.of("TAG_KEY", "TAG_VALUE"));

        cluster.ec2().command("task", "id=%s,address=%s,launch-type=FARGATE".formatted(TASK.id(), TASK.address()));
        variables.put("ECS_CONTAINER_METADATA_URI_V4", cluster.ec2().endpoint("127.0.0.1") + "/ecs/" + TASK.id());
        variables.put("AWS_EC2_METADATA_SERVICE_ENDPOINT", AwsIsolation.DEAD_END);
        return cluster.start(TASK, variables, sidecar.requiredAt("/command/1").asText());
    }
}

package consul.launcher.terraform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import consul.launcher.contract.Needs;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Dns;
import consul.launcher.testkit.DocPage;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Subnet;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// The task of docs/tutorial.md, as Terraform evaluates it, at a client with ACLs and TLS. The service's port answers
/// all the time, as it does when another task takes it over. Each test gives the service a name of its own.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
@Needs({"dumb-init", "curl"})
final class TutorialTaskConsulIT {

    private static final Subnet SUBNET = Subnet.reserve();
    private static final LocalAgent.Spec SERVER = LocalAgent.Spec.server("i-0ab00000000000021", SUBNET.address(21));
    private static final LocalAgent.Spec CLIENT = LocalAgent.Spec.client("i-0ab00000000000022", SUBNET.address(22));
    private static final ObjectMapper JSON = new ObjectMapper();

    private JsonNode containers;
    private JsonNode register;
    private HttpServer web;
    private LocalCluster cluster;
    private Map<String, String> clientVariables;
    private LocalAgent client;

    @BeforeAll
    void start(@TempDir Path directory, @TempDir Path workspace) throws IOException {
        web = HttpServer.create(new InetSocketAddress(CLIENT.address(), 0), 0, "/", exchange -> {
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        web.start();
        cluster = LocalCluster.ofBuiltLauncher(directory, List.of(SERVER.address()));
        Map<String, String> secrets = ClusterSecrets.all(cluster);
        ClusterSecrets.startServer(cluster, SERVER, secrets);
        clientVariables = new TreeMap<>(secrets);
        clientVariables.keySet().removeAll(ClusterSecrets.SERVERS_ONLY);
        clientVariables.put("CONSUL_LEAVE", "never");
        client = cluster.start(CLIENT, clientVariables);
        containers = evaluateContainers(workspace);
        register = containers.required(1);
    }

    @AfterAll
    void stop() {
        try (LocalCluster _ = cluster) {
            web.stop(0);
        }
    }

    @Test
    void theServiceEndsWithItsTask() {
        try (Running task = startRegister("stopped")) {
            awaitFound("stopped", task);

            task.signal("TERM");

            assertDeregisters("stopped", task);
        }
    }

    @Test
    void aTaskOutlivesItsClientAndDeregistersAtTheNextOne() {
        try (Running task = startRegister("replaced")) {
            awaitFound("replaced", task);

            client.stop();
            try {
                Eventually.until(task::toString, () -> task.stderrSoFar().contains("Failed to connect"));
                task.signal("TERM");
            } finally {
                client = cluster.start(CLIENT, clientVariables);
            }

            assertDeregisters("replaced", task);
        }
    }

    @Test
    void theServiceOfAKilledTaskIsNoLongerFound() {
        try (Running task = startRegister("killed")) {
            awaitFound("killed", task);
        }

        awaitNotFound("killed");
    }

    @Test
    void aServiceThatTheClientHasLostIsRegisteredAgain() {
        try (Running task = startRegister("lost")) {
            awaitFound("lost", task);

            assertEquals(200, client.put("/v1/agent/service/deregister/lost", ""));

            Eventually.value(task::toString, () -> client.get("/v1/agent/health/service/id/lost"));
        }
    }

    /// The default token may not register this name.
    @Test
    void aRefusedRegistrationFailsTheTask() {
        try (Running task = startRegister("consul-snapshot", 1)) {
            Running.Finished finished = task.await();

            assertNotEquals(0, finished.exitCode());
            assertTrue(finished.stderr().contains("403"), finished::toString);
            assertTrue(register.required("essential").asBoolean(), "ECS ends the task with this container");
        }
    }

    /// ECS stops containers in the reverse order of their dependencies, and reserves only the ports that are mapped.
    @Test
    void thePortIsTheTasksUntilTheServiceIsDeregistered() {
        assertEquals("web", register.at("/dependsOn/0/containerName").asText());
        assertEquals(80, containers.at("/0/portMappings/0/containerPort").asInt());
    }

    @Test
    void theExampleHasTheSameContainersButForImagesAndLogs() throws IOException {
        Path example = Path.of("docs/examples/register-sidecar-task.json");

        assertEquals(
                withoutImagesAndLogs(containers),
                withoutImagesAndLogs(JSON.readTree(example.toFile()).required("containerDefinitions")));
    }

    private static List<ObjectNode> withoutImagesAndLogs(JsonNode definitions) {
        return definitions
                .valueStream()
                .map(each -> ((ObjectNode) each).deepCopy().remove(List.of("image", "logConfiguration")))
                .toList();
    }

    /// Turns the task definition's arguments into local values, which need no provider.
    private static JsonNode evaluateContainers(Path directory) throws IOException {
        String block = new DocPage(Path.of("docs/tutorial.md")).block("4. Start a service");
        String arguments = block.substring(block.indexOf('{'), block.indexOf("resource \"aws_ecs_service\""));
        Files.writeString(directory.resolve("main.tf"), """
                variable "image" { default = "consul-launcher" }
                output "containers" { value = jsondecode(local.container_definitions) }
                locals %s""".formatted(arguments));
        new Workspace(directory).run(directory, "terraform", "apply", "-auto-approve");
        return JSON.readTree(directory.resolve("terraform.tfstate").toFile()).requiredAt("/outputs/containers/value");
    }

    /// With enough retries for a client's start on a slow machine.
    private Running startRegister(String service) {
        return startRegister(service, 60);
    }

    /// Runs the container's command behind dumb-init, as the image does.
    private Running startRegister(String service, int retries) {
        List<String> words = Stream.of("entryPoint", "command")
                .flatMap(key -> register.required(key).valueStream())
                .map(word -> adapted(word, service).replace("--retry 20", "--retry " + retries))
                .toList();
        Command command = Command.of("dumb-init", words)
                .without("CONSUL_")
                .before(Command.LAUNCHER)
                .with("JAVA_HOME", System.getProperty("java.home"));
        for (JsonNode variable : register.required("environment")) {
            command.with(variable.required("name").asText(), adapted(variable.required("value"), service));
        }
        return command.start();
    }

    /// A text of the task with the test's name, address and port, and with shorter times.
    private String adapted(JsonNode text, String service) {
        return text.asText()
                .replace("web", service)
                .replace("127.0.0.1", CLIENT.address())
                .replace(":80/", ":" + web.getAddress().getPort() + "/")
                .replace("\"10s\"", "\"1s\"")
                .replace("\"30s\"", "\"3s\"")
                .replace("sleep 5", "sleep 0.5");
    }

    private void assertDeregisters(String service, Running task) {
        task.await().exits(0);
        assertTrue(client.get("/v1/agent/service/" + service, 404).isPresent(), "the client still has the service");
        awaitNotFound(service);
    }

    private void awaitFound(String service, Running task) {
        LocalCluster.until(task::toString, () -> Dns.resolve(service, client).equals(Optional.of(CLIENT.address())));
    }

    private void awaitNotFound(String service) {
        Eventually.until(
                "DNS without " + service, () -> Dns.resolve(service, client).isEmpty());
    }
}

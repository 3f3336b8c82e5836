package consul.launcher.terraform;

import static consul.launcher.testkit.Unchecked.io;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The module's resources with default inputs and alarms, as the first run of `terraform test` applies them to the mock
/// provider.
public final class AppliedModule {

    private static final Pattern RESOURCE = Pattern.compile("(?m)^resource \"(\\w+)\" \"(\\w+)\"");

    private static @Nullable AppliedModule shared;

    private final JsonNode resources;
    private final JsonNode ephemeral;
    private final JsonNode readOnlyRoot;

    private AppliedModule(Workspace workspace) {
        Path module = workspace.module();
        // Added to the copy of the module. Ephemeral values are in no plan or state, but a provisioner gets them.
        String probe = """
            resource "terraform_data" "probe" {
              provisioner "local-exec" {
                command = "printenv RESOURCES >resources.json && printenv EPHEMERAL >ephemeral.json"
                environment = {
                  RESOURCES = jsonencode({ %s })
                  EPHEMERAL = jsonencode(local.random_values)
                }
              }
              provisioner "local-exec" {
                command     = "printenv SETTINGS >read-only-root.json"
                environment = { SETTINGS = jsonencode(local.read_only_root) }
              }
            }
            """.formatted(allResources(module));
        io(() -> Files.writeString(module.resolve("probe.tf"), probe));
        workspace.init(module);
        workspace.run(module, "terraform", "test", "-no-color");
        resources = parse(Unchecked.read(module.resolve("resources.json")));
        ephemeral = parse(Unchecked.read(module.resolve("ephemeral.json")));
        readOnlyRoot = parse(Unchecked.read(module.resolve("read-only-root.json")));
    }

    /// Runs all of `terraform test`, once for all classes, and fails if that does.
    public static synchronized AppliedModule get() {
        if (shared != null) {
            return shared;
        }
        Path directory = io(() -> Files.createTempDirectory("module"));
        try {
            shared = new AppliedModule(new Workspace(directory));
            return shared;
        } finally {
            Unchecked.delete(directory);
        }
    }

    /// The members of an HCL object that has each resource by its address.
    private static String allResources(Path module) {
        return Unchecked.list(module).stream()
                .filter(file -> file.toString().endsWith(".tf"))
                .flatMap(file -> RESOURCE.matcher(Unchecked.read(file)).results())
                .map(found -> "\"%1$s.%2$s\" = %1$s.%2$s".formatted(found.group(1), found.group(2)))
                .collect(Collectors.joining(", "));
    }

    static JsonNode parse(String json) {
        return io(() -> new ObjectMapper().readTree(json));
    }

    /// The attributes of all resources, by address: what the state holds.
    JsonNode resources() {
        return resources;
    }

    String bucket() {
        return resources.requiredAt("/aws_s3_bucket.snapshots/0/bucket").asText();
    }

    JsonNode group() {
        return resources.required("aws_autoscaling_group.server");
    }

    /// @param agent `server` or `client`, here and below
    JsonNode task(String agent) {
        return resources.requiredAt("/aws_ecs_task_definition.agent/" + agent);
    }

    public List<String> command(String agent) {
        return container(agent)
                .get("command")
                .valueStream()
                .map(JsonNode::asText)
                .toList();
    }

    /// The container's variables as ECS sets them, secrets included.
    public Map<String, String> environment(String agent) {
        Map<String, String> environment = new TreeMap<>();
        for (JsonNode variable : container(agent).get("environment")) {
            environment.put(variable.get("name").asText(), variable.get("value").asText());
        }
        secretSources(agent).forEach((name, source) -> environment.put(name, secretAt(source)));
        return environment;
    }

    public String variable(String agent, String name) {
        return Objects.requireNonNull(environment(agent).get(name), name);
    }

    /// The settings that the input `read_only_root` would add to the container.
    public JsonNode readOnlyRoot(String agent) {
        return readOnlyRoot.required(agent);
    }

    /// `ARN:::VERSION` by variable.
    Map<String, String> secretSources(String agent) {
        Map<String, String> sources = new TreeMap<>();
        for (JsonNode secret : container(agent).get("secrets")) {
            sources.put(secret.get("name").asText(), secret.get("valueFrom").asText());
        }
        return sources;
    }

    private JsonNode container(String agent) {
        return parse(task(agent).get("container_definitions").asText()).get(0);
    }

    private String secretAt(String source) {
        for (JsonNode version : resources.required("aws_secretsmanager_secret_version.pem")) {
            if (sourceOf(version).equals(source)) {
                return version.get("secret_string").asText();
            }
        }
        JsonNode writeOnly = resources.required("aws_secretsmanager_secret_version.random");
        for (Map.Entry<String, JsonNode> version : writeOnly.properties()) {
            if (sourceOf(version.getValue()).equals(source)) {
                return ephemeral.required(version.getKey()).asText();
            }
        }
        throw new AssertionError("the module makes no secret " + source);
    }

    private static String sourceOf(JsonNode version) {
        return version.get("secret_id").asText() + ":::"
                + version.get("version_id").asText();
    }
}

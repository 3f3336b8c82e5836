package consul.launcher.image;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.api.model.HostConfig;
import consul.launcher.terraform.AppliedModule;
import consul.launcher.testkit.Eventually;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A server with the Terraform module's command, variables and secrets, in the container that `read_only_root` makes.
@NeedsImage
@Tag("nightly")
final class ReadOnlyRootContainerIT {

    private static final String AGENT = "server";

    /// Stands for the bucket.
    private static final String MEMORY = "/dev/shm";

    private final AppliedModule module = AppliedModule.get();

    @Test
    void savesAndRestoresSnapshotsAndKeepsItsKeyInMemory() {
        var settings = Launched.variables(variablesWithoutAws()).andThen(Launched.host(this::makeReadOnly));
        String[] command = module.command(AGENT).toArray(String[]::new);
        try (Launched server = Launched.start(Images.LAUNCHER, settings, command)) {
            awaitSuccess(server, "consul-launcher", "health");
            awaitSuccess(server, "consul-launcher", "snapshot", "save");
            awaitSuccess(server, "consul-launcher", "snapshot", "restore", "--yes", "latest");

            String mounts = server.tell("cat", "/proc/mounts");
            assertTrue(mounts.lines().anyMatch(mount -> mount.matches("\\S+ / \\S+ ro,.*")), mounts);
            assertTrue(mounts.contains(" /consul/config tmpfs "), mounts);
            assertTrue(mounts.contains(" /tmp tmpfs "), mounts);
            String lineOfKey =
                    module.variable(AGENT, "CONSUL_TLS_KEY").lines().toList().get(1);
            String files = server.tell(
                    "find", "/consul", "/tmp", "/dev", "-type", "f", "-exec", "grep", "-lF", lineOfKey, "{}", ";");
            assertEquals(
                    List.of(),
                    files.lines()
                            .filter(file -> !file.startsWith("/dev/consul-launcher-"))
                            .toList());
        }
    }

    private String[] variablesWithoutAws() {
        Map<String, String> variables = module.environment(AGENT);
        variables.keySet().removeIf(name -> name.matches("TAG_.*|.*_HOOK|CONSUL_AUTOSCALING_GROUP"));
        variables.put("BOOTSTRAP_EXPECT", "1");
        variables.put("CONSUL_METADATA", "none");
        variables.put("CONSUL_BIND", "-bind=127.0.0.1");
        variables.put("CONSUL_SNAPSHOT_URL", "file://" + MEMORY);
        return variables.entrySet().stream()
                .map(each -> each.getKey() + "=" + each.getValue())
                .toArray(String[]::new);
    }

    /// Passes the container definition's settings on to Docker, as the ECS agent does.
    private void makeReadOnly(HostConfig host) {
        JsonNode definition = module.readOnlyRoot(AGENT);
        Map<String, String> mounts = new TreeMap<>();
        for (JsonNode mount : definition.requiredAt("/linuxParameters/tmpfs")) {
            mounts.put(
                    mount.required("containerPath").asText(),
                    "size=" + mount.required("size").asInt() + "m");
        }
        host.withReadonlyRootfs(definition.required("readonlyRootFilesystem").asBoolean());
        host.withTmpFs(mounts);
    }

    private static void awaitSuccess(Launched server, String... command) {
        Eventually.value(
                () -> String.join(" ", command) + " to pass\n"
                        + server.container().getLogs(),
                Launched.PATIENCE,
                () -> Optional.of(server.tell(command)));
    }
}

package consul.launcher.image;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.Capability;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Containers that can't work: each ends at once with the right code and one line that says why, without Consul
/// having been started. What a user namespace shows as well is in the contract's tests.
@NeedsImage
final class RefusalContainerIT {

    /// @param parts of the line
    record Refusal(String name, int exitCode, Consumer<CreateContainerCmd> settings, List<String> parts) {

        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Refusal> refusals() {
        return Stream.of(
                refusal(
                        "a sign of AWS, but no metadata service",
                        69,
                        command -> command.withCmd("agent", "-server", "-bootstrap-expect=1")
                                .withEnv("AWS_EC2_METADATA_SERVICE_ENDPOINT=http://127.0.0.1:1"),
                        "can't find out who this instance is",
                        "CONSUL_METADATA=none"),
                refusal(
                        "a root that may not change the user",
                        1,
                        Launched.host(host -> host.withCapDrop(Capability.ALL)),
                        "SETUID",
                        "CONSUL_DISABLE_PERM_MGMT"),
                refusal(
                        "read-only data",
                        1,
                        Launched.host(host -> host.withTmpFs(Map.of("/consul/data", "ro"))),
                        "/consul/data",
                        "read-only file system",
                        "CONSUL_DATA_DIR"),
                refusal(
                        "a full disk",
                        1,
                        Launched.host(host -> host.withTmpFs(Map.of("/consul/config", "size=4k")))
                                .andThen(Launched.variables(
                                        "CONSUL_LOCAL_CONFIG={\"datacenter\": \"" + "x".repeat(9000) + "\"}")),
                        "/consul/config/local.json",
                        "No space left on device: the disk is full"));
    }

    private static Refusal refusal(String name, int exitCode, Consumer<CreateContainerCmd> settings, String... parts) {
        return new Refusal(name, exitCode, settings, List.of(parts));
    }

    @ParameterizedTest
    @MethodSource("refusals")
    void endsWithOneLineThatSaysWhy(Refusal refusal) {
        Launched.Ended ended = Launched.run(
                Images.LAUNCHER, refusal.settings(), "agent", "-node=alone", "-advertise=127.0.0.1", "-bind=127.0.0.1");

        List<String> errors = ended.stderr()
                .lines()
                .filter(line -> line.contains("[ERROR] launcher: "))
                .toList();
        assertEquals(refusal.exitCode(), ended.exitCode(), ended::toString);
        assertEquals(1, errors.size(), ended::toString);
        assertTrue(refusal.parts().stream().allMatch(errors.getFirst()::contains), ended::toString);
        assertEquals("", ended.stdout(), "Consul is not started");
    }
}

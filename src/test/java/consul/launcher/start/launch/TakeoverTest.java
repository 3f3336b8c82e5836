package consul.launcher.start.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.cli.CommandLine;
import consul.launcher.common.settings.MetadataSettings;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.host.metadata.NetworkMode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TakeoverTest {

    private static final String INSTANCE = "i-0123456789abcdef0";
    private static final IdentityLookup.Found FOUND =
            new IdentityLookup.Found(CommandLine.instance(INSTANCE, "eu-west-1", NetworkMode.UNKNOWN));

    @TempDir
    private Path home;

    private final CommandLine line = new CommandLine();
    private final Set<Integer> attempts = new HashSet<>();

    @Test
    void asksAgainInAPodWithHostPortsIfARequestFails() throws IOException {
        assertEquals(Optional.of(INSTANCE), nameInAPodAfterAFailure("agent", "-advertise=10.0.0.9"));
    }

    @Test
    void waitsForNoFurtherAttemptInAPodWithAnAddressOfItsOwn() throws IOException {
        assertEquals(Optional.empty(), nameInAPodAfterAFailure("agent"));
        assertEquals(Set.of(1), attempts);
    }

    @Test
    void asksNoMoreOnceTheRunningAgentHasStoredItsInstance() throws IOException {
        List<MetadataSettings> requests = new ArrayList<>();
        line.identity = (settings, _) -> {
            requests.add(settings);
            return FOUND;
        };
        Takeover takeover = inAPod();
        List<String> arguments = List.of("agent");
        takeover.plan(arguments);
        Files.createDirectories(home.resolve("data/launcher"));
        Files.writeString(home.resolve("data/launcher/owner"), INSTANCE);
        requests.clear();

        assertEquals(
                Optional.of(INSTANCE),
                takeover.plan(arguments).membership().identity().instanceId());
        assertEquals(List.of(), requests);
    }

    private Optional<String> nameInAPodAfterAFailure(String... arguments) throws IOException {
        line.identity = (settings, _) -> {
            attempts.add(settings.attempts());
            return settings.attempts() == 1
                    ? new IdentityLookup.NotFound(List.of("503"), List.of(), /* isClosed= */ false)
                    : FOUND;
        };
        return inAPod().plan(List.of(arguments))
                .membership()
                .identity()
                .nodeName()
                .map(name -> name.value());
    }

    private Takeover inAPod() throws IOException {
        line.variables.put("KUBERNETES_SERVICE_HOST", "10.100.0.1");
        line.variables.put("CONSUL_DISABLE_PERM_MGMT", "1");
        line.variables.put("CONSUL_DATA_DIR", home.resolve("data").toString());
        line.variables.put("CONSUL_CONFIG_DIR", home.resolve("config").toString());
        // No /sys stands beside this /proc, so the network isn't the host's.
        Path proc = Files.createSymbolicLink(home.resolve("proc"), Path.of("/proc"));
        return new Takeover(line.context(proc, home, ""));
    }
}

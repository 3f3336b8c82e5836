package consul.launcher.start.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.cli.CommandLine;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.host.metadata.NetworkMode;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TakeoverTest {

    private static final String INSTANCE = "i-0123456789abcdef0";

    @Test
    void asksAgainInAPodIfARequestFails(@TempDir Path home) {
        CommandLine line = new CommandLine();
        line.variables.put("KUBERNETES_SERVICE_HOST", "10.100.0.1");
        line.variables.put("CONSUL_DISABLE_PERM_MGMT", "1");
        line.variables.put("CONSUL_DATA_DIR", home.resolve("data").toString());
        line.variables.put("CONSUL_CONFIG_DIR", home.resolve("config").toString());
        line.identity = (settings, _) -> settings.attempts() == 1
                ? new IdentityLookup.NotFound(List.of("503"), List.of(), /* isClosed= */ false)
                : new IdentityLookup.Found(CommandLine.instance(INSTANCE, "eu-west-1", NetworkMode.UNKNOWN));

        var plan = new Takeover(line.context(Path.of("/proc"), home, "")).plan(List.of("agent", "-advertise=10.0.0.9"));

        assertEquals(
                Optional.of(INSTANCE), plan.membership().identity().nodeName().map(name -> name.value()));
    }
}

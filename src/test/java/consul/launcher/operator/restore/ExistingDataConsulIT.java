package consul.launcher.operator.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.api.ConsulClient;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.tls.TlsException;
import consul.launcher.common.variable.Environment;
import consul.launcher.operator.snapshot.ScratchDirectory;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Subnet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What counts as the own data of a secondary datacenter.
final class ExistingDataConsulIT {

    private static final Subnet SUBNET = Subnet.reserve();
    private static final String PRIMARY = SUBNET.address(1);
    private static final String SECONDARY = SUBNET.address(2);
    private static final String TOKEN = "11111111-2222-3333-4444-555555555555";
    private static final String LOCAL_ACCESSOR = "aaaaaaaa-2222-3333-4444-555555555555";

    private final RealConsul consul = RealConsul.find();

    @TempDir
    private Path directory;

    @Test
    void takesALocalTokenForOwnDataAndNothingThatIsReplicated() throws IOException, TlsException {
        try (Running _ = start(PRIMARY, "dc1");
                Running _ = start(SECONDARY, "dc2")) {
            run(PRIMARY, "acl policy create -name=web");
            run(PRIMARY, "acl role create -name=web -policy-name=web");
            run(PRIMARY, "acl token create -role-name=web");
            run(PRIMARY, "intention create web db");
            run(SECONDARY, "acl token create -local -role-name=web -accessor=" + LOCAL_ACCESSOR);
            run(SECONDARY, "intention get -stale web db");

            assertEquals(List.of("token " + LOCAL_ACCESSOR), ownDataOfSecondary());
        }
    }

    private List<String> ownDataOfSecondary() throws IOException, TlsException {
        var environment = new Environment(Map.of("CONSUL_HTTP_TOKEN", TOKEN, "TMPDIR", directory.toString()));
        var address = new ConsulApiSettings.Address.Tcp(false, SECONDARY, 8500);
        var agent = new ConsulClient(address, ConsulApiSettings.from(environment), Eventually.PATIENCE);
        try (ScratchDirectory scratch = ScratchDirectory.create(environment)) {
            return new ExistingData(agent).find(scratch);
        }
    }

    private Running start(String address, String datacenter) {
        String configuration = """
                primary_datacenter = "dc1" retry_join_wan = ["%s"] retry_interval_wan = "1s"
                acl { enabled = true enable_token_replication = true tokens { master = "%s" replication = "%2$s" } }
                """.formatted(PRIMARY, TOKEN);
        return consul.command(
                        "agent",
                        "-dev",
                        "-node=" + datacenter,
                        "-datacenter=" + datacenter,
                        "-bind=" + address,
                        "-client=" + address,
                        "-hcl=" + configuration)
                .start();
    }

    private void run(String address, String command) {
        Eventually.until(
                command,
                () -> consul.command(List.of(command.split(" ")))
                                .with("CONSUL_HTTP_ADDR", address + ":8500")
                                .with("CONSUL_HTTP_TOKEN", TOKEN)
                                .run()
                                .exitCode()
                        == 0);
    }
}

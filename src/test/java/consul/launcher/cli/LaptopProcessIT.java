package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import consul.launcher.contract.Needs;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Laptop;
import consul.launcher.testkit.Running;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A machine where the metadata service's address is silent. `bin/bench start` has the times.
@Needs(Needs.NAMESPACES)
final class LaptopProcessIT {

    private static final String TOKEN_REQUEST = "/latest/api/token";

    @TempDir
    private Path home;

    @ParameterizedTest
    @CsvSource({
        "CONSUL_UI, true, false, 0",
        "AWS_METADATA_SERVICE_TIMEOUT, 0.2, true, 0",
        "AWS_REGION, eu-west-1, true, 0",
        "CONSUL_METADATA, ec2, true, 69"
    })
    void waitsForMetadataOnlyIfSomethingSpeaksOfAws(String name, String value, boolean asks, int exitCode) {
        Running.Finished plan = plan("true").with(name, value).run().exits(exitCode);

        assertEquals(asks, plan.stderr().contains(TOKEN_REQUEST), plan::toString);
    }

    /// EC2 serves metadata by IPv6 only if that is turned on.
    @Test
    void aPodWithoutIpv4DoesNotWaitForTheServicesIpv6Address() {
        String ipv6Only = String.join(
                " && ",
                "ip route delete default",
                "ip address add 2001:db8::5/64 dev eth0 nodad",
                "ip neighbour add 2001:db8::1 lladdr 02:00:00:00:00:01 dev eth0",
                "ip route add default via 2001:db8::1",
                "mkdir -p /sys/class/dmi/id",
                "echo Amazon EC2 >/sys/class/dmi/id/sys_vendor");

        Running.Finished plan =
                plan(ipv6Only).with("KUBERNETES_SERVICE_HOST", "fd00::1").run().exits(0);

        assertFalse(plan.stderr().contains(TOKEN_REQUEST), plan::toString);
    }

    /// @param setup shell commands that change the machine
    private Command plan(String setup) {
        List<String> afterSetup = List.of("sh", "-c", setup + " && exec \"$@\"", "sh");
        return Command.of(Laptop.ENTER, afterSetup, Command.LAUNCHER.resolve("consul-launcher"), "plan", "agent")
                .with("CONSUL_DISABLE_PERM_MGMT", "1")
                .with("CONSUL_DATA_DIR", home)
                .with("CONSUL_CONFIG_DIR", home)
                .with("CONSUL_LAUNCHER_DEBUG", "true");
    }
}

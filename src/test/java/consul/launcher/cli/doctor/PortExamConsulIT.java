package consul.launcher.cli.doctor;

import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.contract.Needs;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.RealConsul;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `doctor` for a server with DNS at port 53, in a network namespace that has a stub like that of systemd-resolved.
@Needs({"setpriv", Needs.NAMESPACES})
final class PortExamConsulIT {

    /// With its own processes, since `doctor` tries no port if it sees an agent, such as another test's.
    private static final List<String> APART = List.of("bin/lib/apart", "unshare", "--pid", "--fork", "--mount-proc");

    @TempDir
    private Path home;

    @Test
    void namesThePortOfTheHostsResolverAndTheSettingThatAvoidsIt() {
        String row = ports(List.of(), "{}");

        assertTrue(row.matches("ports +problem +in use: 53/udp on 0.0.0.0.*addresses.dns.*"), row);
    }

    @Test
    void findsThePortFreeAtTheAddressOfThatSetting() {
        String row = ports(List.of(), "{\"addresses\": {\"dns\": \"127.0.0.1\"}}");

        assertTrue(row.matches("ports +ok .*"), row);
    }

    @Test
    void saysThatItHasNotCheckedAPortOnWhichItMayNotListen() {
        String row = ports(List.of("setpriv", "--bounding-set=-net_bind_service"), "{}");

        assertTrue(row.matches("ports +- +not checked: .*53/udp.*"), row);
    }

    /// @param prefix the command that runs `doctor`
    private String ports(List<String> prefix, String configuration) {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        List<Object> stub =
                List.of(java, "-cp", System.getProperty("java.class.path"), PortExamConsulIT.class.getName());
        List<Object> doctor = List.of(Command.LAUNCHER.resolve("consul-launcher"), "doctor", "agent", "-server");
        String output = Command.of(APART, stub, prefix, doctor, "-bootstrap-expect=1", "-dns-port=53")
                .without("CONSUL_")
                .with("CONSUL_METADATA", "none")
                .with("CONSUL_DISABLE_PERM_MGMT", "1")
                .with("CONSUL_DATA_DIR", home)
                .with("CONSUL_CONFIG_DIR", home)
                .with("CONSUL_BIND", "127.0.0.1")
                .with("CONSUL_LOCAL_CONFIG", configuration)
                .before(RealConsul.find().binary().resolveSibling(""))
                .run()
                .stdout();
        return output.lines().filter(row -> row.startsWith("ports")).findFirst().orElse(output);
    }

    /// Runs a command while the stub listens.
    public static void main(String[] command) throws IOException {
        try (var _ = new DatagramSocket(53, InetAddress.ofLiteral("127.0.0.53"))) {
            System.out.print(Command.of((Object) command).run().stdout());
        }
    }
}

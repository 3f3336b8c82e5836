package consul.launcher.bench;

import static consul.launcher.testkit.Unchecked.io;

import consul.launcher.bench.Containers.Container;
import consul.launcher.mockec2.Ec2Mock;
import consul.launcher.mockec2.Options;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.MockCertificate;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/// Starts containers as on small instances: each runs its own copies of the programs, its disk is as slow as a gp3
/// volume, and AWS answers by TLS. A faster disk hides that the programs are read again and again.
///
/// @param secrets the variables of a server with ACLs and TLS
record SmallInstances(SmallLimits programs, Map<String, String> secrets) {

    private static final int HTTPS_PORT = 22843;

    /// Prints the disk that holds a directory. A partition can't be throttled.
    private static final String FIND_DISK = """
            device=$(findmnt --noheadings --nofsroot --output SOURCE --target "$1")
            [ "$(lsblk -dno TYPE "$device")" != part ] || device=$(lsblk -dpno PKNAME "$device")
            echo "$device"
            """;

    static SmallInstances create(SmallLimits programs) {
        new MockCertificate(programs.directory()).create(List.of("localhost"));
        Path tls = io(() -> Files.createTempDirectory(programs.directory(), "tls"));
        return new SmallInstances(
                programs, ClusterSecrets.all(ClusterSecrets.certificates(programs.consul(), tls, 365)));
    }

    /// A Consul without ACLs ignores it.
    String managementToken() {
        return Objects.requireNonNull(secrets.get(ClusterSecrets.MANAGEMENT));
    }

    Ec2Mock startEc2() {
        var keyStore = Optional.of(certificate().keyStore());
        return Ec2Mock.start(new Options(
                Optional.empty(), 0, Optional.empty(), List.of(), List.of(), List.of(), keyStore, HTTPS_PORT));
    }

    /// The variables of such a container, in a map that may be changed.
    Map<String, String> variables(Ec2Mock ec2, String address) {
        Map<String, String> variables = SmallLimits.variables(ec2, address);
        variables.remove("AWS_ENDPOINT_URL_EC2");
        variables.put("AWS_ENDPOINT_URL", "https://localhost:" + HTTPS_PORT);
        variables.put("AWS_CA_BUNDLE", "/ec2.pem");
        return variables;
    }

    /// Starts an agent whose programs have been copied.
    Container start(
            Containers containers, int megabytes, String address, Map<String, String> variables, String... flags) {
        List<String> options = new ArrayList<>(programs.mountOfPrograms(address));
        options.add("--volume=" + certificate().pem() + ":/ec2.pem:ro");
        options.addAll(throttle());
        List<String> command = new ArrayList<>(List.of("consul-launcher", "run", "agent"));
        command.addAll(List.of(flags));
        return containers.start(megabytes, variables, options, command);
    }

    private MockCertificate certificate() {
        return new MockCertificate(programs.directory());
    }

    private List<String> throttle() {
        String disk = Command.of("sh", "-ec", FIND_DISK, "sh", programs.directory())
                .run()
                .exits(0)
                .stdout()
                .strip();
        return List.of("--device-read-bps=" + disk + ":125mb", "--device-read-iops=" + disk + ":3000");
    }
}

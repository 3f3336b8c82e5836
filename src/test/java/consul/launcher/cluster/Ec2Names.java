package consul.launcher.cluster;

import consul.launcher.mockec2.Options;
import consul.launcher.testkit.MockCertificate;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The real names of EC2's API, which lead to the mock in a namespace. An old Consul's search knows no others.
///
/// @param directory gets a hosts file, and the mock's key and certificate
record Ec2Names(Path directory) {
    private static final String EC2 = "ec2.eu-central-1.amazonaws.com";

    /// Some releases of Consul ask only this one.
    private static final String DUAL_STACK = "ec2.eu-central-1.api.aws";

    /// Writes the files, and returns the command by which the names are resolved.
    String create(String dualStackAddress) {
        Path hosts = resolveDualStackTo(dualStackAddress);
        new MockCertificate(directory).create(List.of(EC2, DUAL_STACK));
        return "mount --bind " + hosts + " /etc/hosts";
    }

    /// Writes the hosts file, and returns it.
    ///
    /// @param address an empty string leaves the name unknown
    Path resolveDualStackTo(String address) {
        String entry = address.isEmpty() ? "" : address + " " + DUAL_STACK + "\n";
        return Unchecked.io(
                () -> Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost " + EC2 + "\n" + entry));
    }

    Options mock() {
        return Options.loopback().withHttps(new MockCertificate(directory).keyStore());
    }

    String certificate() {
        return new MockCertificate(directory).pem().toString();
    }
}

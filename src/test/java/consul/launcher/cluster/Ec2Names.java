package consul.launcher.cluster;

import consul.launcher.mockec2.Options;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The real names of EC2's API, which lead to the mock in a namespace. Consul's search by tag knows no others.
///
/// @param directory gets a hosts file, and the mock's key and certificate
record Ec2Names(Path directory) {
    private static final String EC2 = "ec2.eu-central-1.amazonaws.com";

    /// Consul asks this one since 1.22.
    private static final String DUAL_STACK = "ec2.eu-central-1.api.aws";

    /// Writes the files, and returns the command by which the names are resolved.
    String create(String dualStackAddress) {
        Path hosts = resolveDualStackTo(dualStackAddress);
        keytool("-genkeypair", "-keyalg", "EC", "-dname", "CN=ec2", "-ext", "san=dns:" + EC2 + ",dns:" + DUAL_STACK);
        keytool("-exportcert", "-rfc", "-file", certificate());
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
        return Options.loopback().withHttps(directory.resolve("ec2.p12"));
    }

    String certificate() {
        return directory.resolve("ec2.pem").toString();
    }

    private void keytool(String... arguments) {
        Path keytool = Path.of(System.getProperty("java.home"), "bin", "keytool");
        List<String> store = List.of("-alias", "ec2", "-storetype", "PKCS12", "-storepass", "changeit");
        Command.of(keytool, arguments, "-keystore", directory.resolve("ec2.p12"), store)
                .run()
                .exits(0);
    }
}

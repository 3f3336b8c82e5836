package consul.launcher.guide;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.cli.terminal.RealTerminal;
import consul.launcher.contract.Needs;
import consul.launcher.contract.NeedsRoot;
import consul.launcher.mockec2.Ec2Mock;
import consul.launcher.mockec2.Options;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What docs/commands.md shows of `plan`, compared with the launcher.
@Needs("script")
final class ReferenceProcessIT {

    private static final Path REFERENCE = Path.of("docs/commands.md");

    /// The page has the image's directories, which only root could create.
    @NeedsRoot
    @Test
    void planPrintsWhatThePageShows(@TempDir Path bin) throws IOException {
        Path consul = Files.writeString(bin.resolve("consul"), "#!/bin/sh\necho Consul v2.1.1\n");
        Files.setPosixFilePermissions(consul, PosixFilePermissions.fromString("rwxr-xr-x"));
        List<String> page = Files.readAllLines(REFERENCE);
        int from = page.indexOf("$ consul-launcher plan agent -server");
        List<String> shown = flags(page.subList(from, page.size()));
        try (Ec2Mock ec2 = Ec2Mock.start(Options.loopback(
                "id=i-0123456789abcdef0,address=10.0.3.17,caller=127.0.0.1,zone=eu-central-1a,type=t3.small"))) {
            Running.Finished plan = RealTerminal.launcher(120, "plan agent -server")
                    .with("NO_COLOR", "1")
                    .before(bin)
                    .with("BOOTSTRAP_EXPECT", "3")
                    .with("TAG_KEY", "consul-cluster")
                    .with("TAG_VALUE", "main")
                    .with("CONSUL_DISABLE_PERM_MGMT", "true")
                    .with("AWS_EC2_METADATA_SERVICE_ENDPOINT", ec2.endpoint("127.0.0.1"))
                    .with("AWS_ENDPOINT_URL_EC2", ec2.endpoint("127.0.0.1"))
                    .with("AWS_METADATA_SERVICE_TIMEOUT", "60")
                    .run();
            assertEquals(shown, flags(plan.stdout().lines().toList()), plan::toString);
        }
    }

    @Test
    @DisplayName("the command for a checkout works as it is written")
    void planWorksInACheckoutAsThePageWritesIt() throws IOException {
        List<String> page = Files.readAllLines(REFERENCE);
        int last = page.indexOf("    bin/consul-launcher plan agent -server");
        int first = page.subList(0, last).lastIndexOf("```") + 1;
        String command = String.join("\n", page.subList(first, last + 1))
                .replace(
                        "bin/consul-launcher",
                        Command.LAUNCHER.resolve("consul-launcher").toString());
        Running.Finished plan =
                Command.of("sh", "-c", command).without("CONSUL_", "AWS_").run().exits(0);
        assertTrue(plan.stdout().contains("-bootstrap-expect=3"), plan::toString);
    }

    /// The table of flags, up to an empty line or the end of a block.
    private static List<String> flags(List<String> lines) {
        int from = 0;
        while (!lines.get(from).startsWith("flags ")) {
            from++;
        }
        return lines.subList(from, lines.size()).stream()
                .takeWhile(line -> !line.isEmpty() && !line.equals("```"))
                .toList();
    }
}

package consul.launcher.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.guide.Links;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Subnet;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The release's archive, packed from the built launcher and unpacked outside the checkout.
@Tag("slow")
final class ArchiveConsulIT {

    private static final Subnet SUBNET = Subnet.reserve();
    private static final LocalAgent.Spec SERVER = LocalAgent.Spec.server("i-0a280000000000001", SUBNET.address(1));
    private static final LocalAgent.Spec CLIENT = LocalAgent.Spec.client("i-0a280000000000002", SUBNET.address(2));

    @TempDir
    private static Path directory;

    @BeforeAll
    static void packAndUnpack() throws IOException {
        Running.Finished packed = Command.of(
                        "bin/lib/build/archive", Command.LAUNCHER, "target/bom.json", "1.2.3", directory)
                .run()
                .exits(0);
        Path place = Files.createDirectory(directory.resolve("any place"));
        Command.of("tar", "-xzf", packed.stdout().strip(), "-C", place).run().exits(0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"LICENSE", "bom.json", "docs/licences.md", "runtime/legal/java.base/ASSEMBLY_EXCEPTION"})
    void hasDocsLicencesAndSbom(String file) {
        assertTrue(Files.isRegularFile(unpacked(file)));
    }

    @Test
    void pagesLinkOnlyToFilesOfTheArchive() {
        List<Path> files = Unchecked.tree(unpacked("")).stream()
                .filter(file -> !file.startsWith(unpacked("runtime")))
                .toList();

        assertTrue(files.contains(unpacked("docs/runbook.md")));
        assertEquals(List.of(), Links.dead(files));
    }

    @Test
    void pagesNameTheSourceFilesThatTheyCannotLinkTo() {
        String page = Unchecked.read(unpacked("docs/internals/contract.md"));

        assertTrue(page.contains("(`src/test/resources/commands.md` in the repository)"), page);
    }

    @Test
    void entrypointRunsQuietlyByALink() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("entrypoint"), unpacked("docker-entrypoint.sh"));

        Command echo = Command.of(link, "echo", "hello").without("JAVA_", "CONSUL_");

        assertEquals(new Running.Finished(0, "hello\n", ""), echo.run());
    }

    @Test
    void startsAClusterByALinkOnItsOwnJava() throws IOException {
        Path link = Files.createSymbolicLink(directory.resolve("launcher"), unpacked("consul-launcher"));
        try (var cluster = new LocalCluster(link, RealConsul.find(), directory, List.of(SERVER.address()))) {
            String store = "file://" + cluster.share("snapshots");
            LocalAgent server = cluster.start(SERVER, Map.of("JAVA_HOME", "", "CONSUL_SNAPSHOT_URL", store));
            cluster.start(CLIENT, Map.of("JAVA_HOME", ""));

            cluster.awaitFormed();
            // That is the operator's work.
            server.awaitLog("saved snapshot");
            Path java = Path.of("/proc/" + server.processes("java").getFirst().pid(), "exe");
            assertEquals(unpacked("runtime/bin/java").toRealPath(), java.toRealPath());
            server.process().signal("HUP");
            server.awaitLog("signal=hangup");
            for (String jvmMessage : List.of("[aot", "[cds", "restricted method")) {
                assertFalse(server.log().contains(jvmMessage), server.log());
            }
        }
    }

    private static Path unpacked(String file) {
        return directory.resolve("any place/consul-launcher-1.2.3").resolve(file);
    }
}

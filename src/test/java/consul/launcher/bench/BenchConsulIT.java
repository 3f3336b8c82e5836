package consul.launcher.bench;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.contract.Needs;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Needs({"dumb-init", "curl", Needs.NAMESPACES})
final class BenchConsulIT {

    /// Gets the figures in the place of the checkout.
    @TempDir
    private Path root;

    private Running.Finished bench(String... arguments) {
        Path launcher = Command.LAUNCHER.resolve("consul-launcher");
        return Command.java(Main.class, launcher, RealConsul.find().binary(), root, root, arguments)
                .run(Duration.ofMinutes(5));
    }

    @Test
    void measuresTheStartWithASlowMetadataServiceAndWritesOnlyItsMissedGoals() throws IOException {
        Files.createDirectories(root.resolve("docs/internals"));
        for (String page : List.of("README.md", "docs/internals/benchmarks.md", "docs/internals/figures.md")) {
            Files.copy(Path.of(page), root.resolve(page));
        }

        String table = bench("start", "--rounds", "1").exits(0).stdout();

        assertTrue(table.contains("| after 50 ms |"), table);
        assertTrue(table.contains("with a real `consul version` |"), table);
        assertTrue(table.contains("- Goal: ratio at most 5, "), table);
        String page = Files.readString(root.resolve("docs/internals/benchmarks.md"));
        assertTrue(page.contains(Main.withoutReachedGoals(table).strip()), page);
        assertFalse(page.contains(", reached."), page);
    }
}

package consul.launcher.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.Command;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Which commands the starter script lets run side by side. The memory limit is a file in a mount namespace, and a
/// script stands in for the JVM.
@NeedsRoot
final class TurnsProcessIT {

    private static final String WAITING = "waiting for another command";
    private static final String RAN = "the JVM has run";

    @TempDir
    private Path home;

    @BeforeEach
    void install() throws IOException {
        Files.createFile(home.resolve("consul-launcher.jar"));
        script("runtime/bin/java", """
                echo '%s'
                [ -z "$HOLDS" ] || { touch "$HOLDS"; exec tail -f /dev/null; }
                """.formatted(RAN));
        Files.createDirectories(home.resolve("cgroup/memory"));
    }

    @ParameterizedTest
    @CsvSource({
        "memory.max, doctor",
        "memory.max, status --json",
        "memory.max, plan",
        "memory.max, snapshot save",
        "memory/memory.limit_in_bytes, recovery status"
    })
    void aCommandWaitsUntilTheOtherHasEnded(String file, String words) throws IOException {
        limit(file, "268435456");
        Path output = home.resolve("output");
        try (Running first = hold("doctor");
                Running second = command(words).to(output).start()) {
            Eventually.until("a message", () -> !Files.readString(output).isEmpty());
            assertTrue(Files.readString(output).contains(WAITING));
            assertFalse(Files.readString(output).contains(RAN));

            first.signal("KILL");

            second.await().exits(0);
            assertTrue(Files.readString(output).contains(RAN));
        }
    }

    @Test
    void aCommandGivesUpInTheEnd() throws IOException {
        limit("memory.max", "201326592");
        try (Running _ = hold("doctor")) {
            script("bin/sleep", "");

            Running.Finished second = command("status").run().exits(69);

            assertEquals("", second.stdout());
            assertTrue(second.stderr().contains("nothing was done"), second::stderr);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"health", "ready", "wait", "operate", "recovery apply", "snapshot restore"})
    void neitherWaitsNorMakesOthersWait(String words) throws IOException {
        limit("memory.max", "201326592");
        try (Running _ = hold("doctor")) {
            assertRunsAtOnce(words);
        }
        try (Running _ = hold(words)) {
            assertRunsAtOnce("status");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"max", "536870912", "9223372036854771712"})
    void nobodyWaitsWithAmpleMemory(String bytes) throws IOException {
        limit("memory.max", bytes);
        try (Running _ = hold("doctor")) {
            assertRunsAtOnce("doctor");
        }
    }

    @Test
    void nobodyWaitsIfTheLimitCannotBeRead() throws IOException {
        try (Running _ = hold("doctor")) {
            assertRunsAtOnce("doctor");
        }
    }

    @Test
    void commandsThatBeginTogetherAllRunAndNeverTwoAtOnce() throws IOException {
        limit("memory.max", "201326592");
        script("runtime/bin/java", """
                cd "$CONSUL_LAUNCHER_HOME" && mkdir running || exit
                cksum /proc/self/exe
                rmdir running
                """);

        List<Running> all =
                Stream.generate(() -> command("doctor").start()).limit(5).toList();

        try {
            all.forEach(each -> each.await().exits(0));
        } finally {
            all.forEach(Running::close);
        }
    }

    private void assertRunsAtOnce(String words) {
        Running.Finished finished = command(words).run().exits(0);
        assertEquals(RAN + "\n", finished.stdout());
        assertEquals("", finished.stderr());
    }

    /// Returns when the command's JVM runs, which doesn't end by itself.
    private Running hold(String words) throws IOException {
        Path started = home.resolve("started");
        Files.deleteIfExists(started);
        Running running = command(words).with("HOLDS", started).start();
        Eventually.until(running::toString, () -> Files.exists(started));
        return running;
    }

    private Command command(String words) {
        String mount = "mount --bind \"$0\" /sys/fs/cgroup && exec \"$@\"";
        Path starter = Scenario.starter();
        return Command.of("unshare", "--mount", "sh", "-c", mount, home.resolve("cgroup"), starter, words.split(" "))
                .without("CONSUL_")
                .with("CONSUL_LAUNCHER_HOME", home)
                .with("CONSUL_DATA_DIR", home)
                .before(home.resolve("bin"));
    }

    private void limit(String file, String bytes) throws IOException {
        Files.writeString(home.resolve("cgroup").resolve(file), bytes + "\n");
    }

    private void script(String name, String text) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        Files.writeString(file, "#!/bin/sh\n" + text + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }
}

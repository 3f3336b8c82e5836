package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Each command loads only what it needs.
final class LoadedClassesProcessIT {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ready              | 1 | software.amazon launcher.operator RunCommand SnapshotCommand RecoveryCommand
            wait --timeout 1ms | 1 | software.amazon launcher.operator RunCommand SnapshotCommand RecoveryCommand
            run /bin/true      | 0 | picocli.
            plan /bin/true     | 0 | picocli.
            """)
    void loadsNoClassesOfOtherCommands(String words, int exitCode, String unwanted, @TempDir Path home)
            throws IOException {
        Path log = home.resolve("classes");

        Command.launcher((Object[]) words.split(" "))
                .with("CONSUL_HTTP_ADDR", "unix://" + home.resolve("no-agent"))
                .with("CONSUL_DATA_DIR", home)
                .with("CONSUL_CONFIG_DIR", home)
                // An AOT cache loads all of its classes, used or not.
                .with("CONSUL_LAUNCHER_JVM_OPTIONS", "-XX:AOTMode=off -Xlog:class+load:file=" + log)
                .run()
                .exits(exitCode);

        String loaded = Files.readString(log);
        assertTrue(loaded.contains("consul.launcher.cli.Launcher"));
        for (String name : unwanted.split(" ")) {
            assertFalse(loaded.contains(name), name);
        }
    }
}

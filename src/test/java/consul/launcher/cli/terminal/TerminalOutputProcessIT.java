package consul.launcher.cli.terminal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.contract.Needs;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The commands on a [RealTerminal]. No agent answers.
@Needs("script")
final class TerminalOutputProcessIT {

    private static final String COLOUR = "\033[";

    @TempDir
    Path home;

    @ParameterizedTest
    @ValueSource(strings = {"plan agent -server", "doctor agent -server", "status", "help", "snapshot --help"})
    void wrapsAndColoursButKeepsTheExitCode(String words) {
        Running.Finished shown = onTerminal(80, words).run();
        Running.Finished piped =
                withoutEc2(Command.launcher(List.of(words.split(" ", -1)))).run();

        assertTrue(shown.stdout().contains(COLOUR), shown::toString);
        assertFalse(piped.stdout().contains(COLOUR), piped::toString);
        assertEquals(piped.exitCode(), shown.exitCode(), shown::toString);
        String plain = shown.stdout().replaceAll("\033\\[[0-9;]+m", "");
        // A path stays whole, and these depend on the checkout.
        assertTrue(plain.lines().allMatch(line -> line.length() <= 80 || line.contains("/")), plain);
    }

    @ParameterizedTest
    @ValueSource(strings = {"NO_COLOR", "TERM"})
    void leavesTheColoursOutOnRequest(String variable) {
        String shown = onTerminal(80, "status").with(variable, "dumb").run().stdout();

        assertTrue(shown.contains("→ see"), shown);
        assertFalse(shown.contains(COLOUR), shown);
    }

    @ParameterizedTest
    @ValueSource(strings = {"plan agent -server", "help"})
    void takesATerminalWithoutASizeForAPipe(String words) {
        String piped = withoutEc2(Command.launcher(List.of(words.split(" ", -1))))
                .run()
                .exits(0)
                .stdout();

        assertEquals(piped, onTerminal(0, words).run().stdout().replace("\r", ""));
    }

    /// BusyBox's `stty` does what the stand-in does.
    @Test
    void takesNoSizeFromTheVariableColumns(@TempDir Path bin) throws IOException {
        Path stty = Files.writeString(bin.resolve("stty"), "#!/bin/sh\n[ $1 = cols ] || echo 24 ${COLUMNS:-0}\n");
        Files.setPosixFilePermissions(stty, PosixFilePermissions.fromString("rwxr-xr-x"));

        String shown = onTerminal(0, "help")
                .before(bin)
                .with("COLUMNS", 80)
                .run()
                .exits(0)
                .stdout();

        assertFalse(shown.contains(COLOUR), shown);
    }

    private Command onTerminal(int columns, String words) {
        return withoutEc2(RealTerminal.launcher(columns, words));
    }

    private Command withoutEc2(Command command) {
        return command.with("CONSUL_METADATA", "none")
                .with("CONSUL_DISABLE_PERM_MGMT", "true")
                .with("CONSUL_HTTP_ADDR", "unix://" + home.resolve("none"))
                .with("CONSUL_DATA_DIR", home.toString())
                .with("CONSUL_CONFIG_DIR", home.toString());
    }
}

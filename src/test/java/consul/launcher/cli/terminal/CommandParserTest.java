package consul.launcher.cli.terminal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.cli.CommandLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CommandParserTest {

    private final CommandLine line = new CommandLine();
    private final Path home;

    CommandParserTest(@TempDir Path home) throws IOException {
        this.home = home;
        Path self = Files.createDirectories(home.resolve("proc/self"));
        Files.writeString(self.resolve("status"), Files.readString(Path.of("/proc/self/status")));
        line.variables.put("CONSUL_CONFIG_DIR", home.toString());
        line.variables.put("CONSUL_SNAPSHOT_URL", "file://" + home);
        line.variables.put("CONSUL_DATA_DIR", home.resolve("none").toString());
        line.variables.put("CONSUL_HTTP_ADDR", "unix://" + home.resolve("no-agent"));
    }

    private int run(String text) {
        String[] words = text.split(" ");
        return line.run(home, "", words[0], Arrays.copyOfRange(words, 1, words.length));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            snapshot list --json            | 0  | [ ]
            snapshot --json list            | 64 | unknown argument '--json'
            snapshot list -json             | 0  | [ ]
            snapshot inspect                | 1  | there is no snapshot: take one
            snapshot inspect x --json       | 1  | there is no snapshot x:
            recovery apply abc -yes         | 1  | there is no data directory
            ready -voter                    | 1  | not ready: no answer
            wait --timeout=1ms              | 1  | not ready after 0 s
            wait -timeout 1ms -- app --help | 1  | not ready after 0 s
            version more --words            | 0  | consul-launcher development
            help nothing --at-all           | 0  | usage: consul-launcher COMMAND
            help plan                       | 0  | usage: consul-launcher plan [ARGS…] [--json]
            snapshot                        | 64 | usage: consul-launcher snapshot
            snapshot save --json            | 64 | unknown argument '--json'
            wait --timeout 0                | 64 | give a time above 0
            wait app                        | 64 | unknown argument 'app'
            wait --                         | 64 | usage: consul-launcher wait
            snapshots                       | 64 | did you mean 'snapshot'?
            recover                         | 64 | did you mean 'recovery'?
            snapshot list -json=1           | 0  | [ ]
            snapshot list -json=f           | 0  | there is no snapshot
            wait -timeout 1h -timeout 1ms   | 1  | not ready after 0 s
            wait -timeout soon              | 64 | timeout': 'soon': give a time
            ready -http-addr=a:1            | 64 | set CONSUL_HTTP_ADDR
            plan -json /bin/app             | 0  | "argv"
            plan /bin/app -json             | 0  | command  /bin/app -json
            plan /bin/app --help            | 0  | command  /bin/app --help
            members                         | 64 | unknown command 'members': see
            recovery aply                   | 64 | did you mean 'apply'?
            ready --votr                    | 64 | voter'?
            """)
    void understandsACommandLineOrSaysWhatIsWrong(String words, int exitCode, String text) {
        assertEquals(exitCode, run(words), line.err::toString);

        String said = line.out.toString() + line.err;
        assertTrue(said.contains(text), said);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "plan",
                "doctor",
                "ready",
                "wait",
                "version",
                "help",
                "recovery",
                "recovery apply",
                "snapshot",
                "snapshot restore"
            })
    void explainsEachCommandWithoutRunningIt(String command) {
        assertEquals(0, run(command + " --help"));
        assertEquals(0, run(command + " -h"));
        assertEquals(0, run("help " + command));

        assertEquals(3, line.out.count("usage: consul-launcher " + command), line.out::toString);
        assertEquals("", line.err.toString());
    }

    @Test
    void takesJsonWithOneDashBehindAnAgentUnlessItIsAValue() {
        line.variables.put("CONSUL_DISABLE_PERM_MGMT", "1");

        assertEquals(0, run("plan consul agent -dev -node -json"), line.err::toString);
        assertFalse(line.out.has("argv"));
        assertEquals(0, run("plan consul agent -dev -json"));
        assertTrue(line.out.has("argv"));
    }

    @Test
    void readsNoArgumentsFromAFile() throws IOException {
        Path file = Files.writeString(home.resolve("arguments"), "--json");

        assertEquals(64, run("snapshot list @" + file));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ready -token=secret",
                "ready -token secret",
                "snapshot save -token secret",
                "snapshot -token secret save"
            })
    void doesNotLogTheValueOfAnUnknownOption(String words) {
        assertEquals(64, run(words));

        assertFalse(line.err.has("secret"), line.err::toString);
    }
}

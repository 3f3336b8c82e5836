package consul.launcher.cli.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.cli.CommandLine;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Subnet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `doctor` with a real Consul as the judge of the files. The running agent is only an entry in `proc`.
final class ConfigurationExamConsulIT {

    private static final Subnet SUBNET = Subnet.reserve();

    @TempDir
    private Path home;

    private final CommandLine line = new CommandLine();

    @BeforeEach
    void sound() throws IOException {
        write("proc/self/status", "Uid:\t1234\t1234\t1234\t1234\nCapEff:\t0\n");
        write("config/incomplete.json", "{\"bootstrap_expect\": 3}");
        useConsul("exec '" + RealConsul.find().binary() + "' \"$@\"");
        line.variables.put("PATH", home + "/bin");
        line.variables.put("CONSUL_CONFIG_DIR", home + "/config");
        line.variables.put("CONSUL_DATA_DIR", home.toString());
        line.variables.put("CONSUL_METADATA", "none");
        line.variables.put("CONSUL_BIND", SUBNET.address(1));
        line.variables.put("CONSUL_CLIENT", SUBNET.address(1));
        line.variables.put("CONSUL_HTTP_ADDR", SUBNET.address(1) + ":1");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            a.hcl  | acl {                      | expected closing RBRACE
            a.json | {"server": "true"}         | 'server' expected type 'bool'
            a.json | {"sever": true}            | invalid config key sever
            a.json | {"encrypt": ["777", "777"]}| 'encrypt' expected type 'string'
            a.hcl  | encrypt = a777+b777==      | At 1:11.*Unknown token
            a.hcl  | encrypt a777 "b' 777"      | expected start of object
            a.hcl  | acl_token = 1e777          | value out of range
            a.json | {"0a1b2777-0000-4000-8000-00000000abcd": 1} | invalid config key
            a.json | {"acl": {"hunter777": 1}}  | invalid config key
            a.json | {"retry_join": "777"}      | 'retry_join'
            a.json | {"ports": {"http2": 1}}    | invalid config key ports.http2
            a.json | {"retry-join": []}         | invalid config key retry-join
            a.json | {"encrypt": a777}          | is not valid JSON
            """)
    void reportsARefusedFileOnceAndWithoutItsValues(String name, String text, String words) throws IOException {
        write("config/" + name, text);
        runAgent("-config-dir=HOME/config");

        String rows = doctor();

        assertTrue(rows.matches("problem .*HOME/config/" + name + ".*" + words + ".*"), rows);
        assertFalse(rows.contains("777"), rows);
    }

    @Test
    void showsNothingOfAMessageThatItDoesNotKnow() throws IOException {
        useConsul("echo \"Config validation failed: failed to parse $3: got 'string', data: 'a'\n777'\"; exit 1");

        String rows = doctor("agent", "-server");

        assertTrue(rows.contains("Consul refuses HOME/config/incomplete.json"), rows);
        assertFalse(rows.contains("777"), rows);
    }

    @Test
    void judgesTheLocalConfigWithoutWritingIt() {
        line.variables.put("CONSUL_LOCAL_CONFIG", " ".repeat(100_000) + "{\"encrpyt\": \"777\"}");

        String rows = doctor("agent", "-server");

        assertTrue(rows.matches("problem .*CONSUL_LOCAL_CONFIG.*invalid config key encrpyt.*"), rows);
        assertFalse(Files.exists(home.resolve("config/local.json")));
    }

    @Test
    void ignoresAFileThatTheStartReplaces() throws IOException {
        write("config/local.json", "{\"sever\": true}");
        line.variables.put("CONSUL_LOCAL_CONFIG", "{}");

        assertEquals("ok valid for a server", doctor("agent", "-server"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-config-dir=HOME/config -hcl=datacenter=\"a\"",
                "-config-file=HOME/named.hcl",
                "-config-format=hcl -config-file=HOME/other.conf"
            })
    void readsSoundFilesAsTheAgentDoes(String arguments) throws IOException {
        write("config/skipped.bak", "{");
        write("config/below/skipped.json", "{");
        Files.createSymbolicLink(home.resolve("config/link.json"), write("target.hcl", "server = true"));
        Files.createSymbolicLink(home.resolve("named.hcl"), write("other.conf", "server = true"));
        runAgent(arguments);

        assertEquals("ok valid for a server", doctor());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"-config-dir=relative", "-config-dir=HOME/gone", "-config-format=hcl -config-file=/dev/null"})
    void callsNothingValidThatItCannotRead(String arguments) throws IOException {
        runAgent(arguments);

        assertUnchecked();
    }

    @ParameterizedTest
    @ValueSource(strings = {"kill -9 $$", "exit 1", "echo 'Config validation failed: config: Open failed'; exit 1"})
    void callsNothingValidIfConsulGivesNoVerdict(String script) throws IOException {
        useConsul(script);
        runAgent("-config-dir=HOME/config");

        assertUnchecked();
    }

    @Test
    void callsNothingValidWithoutConsul() throws IOException {
        Files.delete(home.resolve("bin/consul"));
        runAgent("-config-dir=HOME/config");

        assertUnchecked();
    }

    @ParameterizedTest
    @CsvSource({"128, 40, 0, false", "1024, 950, 0, false", "256, 80, 2000000, false", "256, 80, 0, true"})
    void startsConsulOnlyIfTheMemoryLimitHasRoom(long limit, long used, int bytes, boolean starts) throws IOException {
        write("proc/self/cgroup", "0::/\n");
        write("sys/fs/cgroup/memory.max", String.valueOf(limit << 20));
        write("sys/fs/cgroup/memory.stat", "anon " + (used << 20));
        write("config/large.hcl", " ".repeat(bytes));
        useConsul(": > '" + home + "/started'");
        runAgent("-config-dir=HOME/config");

        String rows = doctor();

        assertEquals(starts, Files.exists(home.resolve("started")), rows);
        assertEquals(starts, rows.contains("valid"), rows);
    }

    private void assertUnchecked() {
        String rows = doctor();
        assertTrue(rows.matches("ok .*; files not fully checked: .*"), rows);
        assertFalse(rows.contains("valid"), rows);
    }

    /// The rows `settings` other than warnings, from their state on.
    private String doctor(String... words) {
        line.run(home, "", "doctor", words);
        String output = line.out.toString().replace(home.toString(), "HOME").replaceAll(" +", " ");
        return output.lines()
                .filter(row -> row.matches("settings (?!warning).*"))
                .map(row -> row.substring("settings ".length()))
                .collect(Collectors.joining("\n"));
    }

    private void runAgent(String arguments) throws IOException {
        String command = "consul agent -server " + arguments + " ";
        write("proc/7/cmdline", command.replace(' ', '\0').replace("HOME", home.toString()));
    }

    private void useConsul(String script) throws IOException {
        Path consul = write("bin/consul", "#!/bin/sh\n" + script + "\n");
        assertTrue(consul.toFile().setExecutable(true));
    }

    private Path write(String name, String text) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        return Files.writeString(file, text);
    }
}

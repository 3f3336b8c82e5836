package consul.launcher.agent.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.cli.CommandLine;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Subnet;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares what `doctor` says of a configuration file with the verdict of `consul validate`.
final class ValidateConsulIT {

    private static final Subnet SUBNET = Subnet.reserve();

    @TempDir
    private Path home;

    private Path config;
    private final CommandLine line = new CommandLine();

    @BeforeEach
    void completeTheConfiguration() throws IOException {
        config = Files.createDirectory(home.resolve("config"));
        Files.writeString(config.resolve("base.hcl"), """
                data_dir = "%1$s"
                bind_addr = "%2$s"
                client_addr = "%2$s"
                """.formatted(home, SUBNET.address(1)));
        Path self = Files.createDirectories(home.resolve("proc/self"));
        Files.writeString(self.resolve("status"), "Uid:\t1234\t1234\t1234\t1234\nCapEff:\t0\n");
        line.variables.putAll(Map.of(
                "CONSUL_CONFIG_DIR",
                config.toString(),
                "CONSUL_DATA_DIR",
                home.toString(),
                "CONSUL_DISABLE_PERM_MGMT",
                "1",
                "CONSUL_METADATA",
                "none",
                "CONSUL_HTTP_ADDR",
                SUBNET.address(1) + ":1"));
    }

    static Stream<String> jsonTexts() {
        Stream<String> more = Stream.of(
                "",
                " ",
                "null",
                "[]",
                "\uFEFF{}",
                "{}\r\n",
                "{\"node_name\": \"a\", \"node_name\": \"b\"}",
                "{\"node_meta\": {\"a\": \"\\ud800\"}}",
                "{\"bind_addr\": \"eth0\"}",
                "{\"client_addr\": \"" + SUBNET.address(1) + "," + SUBNET.address(2) + "\"}",
                "{\"client_addr\": \"" + SUBNET.address(1) + " " + SUBNET.address(2) + "\"}");
        // The two lists have elements of a wrong type, and doctor checks no types.
        Stream<String> shared = HclConsulIT.cases()
                .filter(text -> text.startsWith("{"))
                .filter(text -> !text.contains("[true,") && !text.contains("[[\"a\"],"))
                .map(text -> text.replace('~', '\n'));
        return Stream.concat(shared, more);
    }

    @ParameterizedTest
    @MethodSource("jsonTexts")
    void findsAProblemInJsonExactlyIfConsulRefusesIt(String text) throws IOException {
        Files.writeString(config.resolve("own.json"), text);

        assertEquals(isRefusedByConsul(), isProblemForDoctor(), line.out::toString);
    }

    @ParameterizedTest
    @CsvSource({"own.json, UTF-8", "own.json, UTF-16LE", "own.json, UTF-16BE", "own.hcl, UTF-8", "own.hcl, UTF-16LE"})
    void namesAByteOrderMark(String file, Charset encoding) throws IOException {
        Files.writeString(config.resolve(file), "\uFEFF{\"datacenter\": \"mine\"}", encoding);

        line.run(home, "", "doctor", "agent");

        assertTrue(isRefusedByConsul());
        line.out.assertHas("a byte-order mark");
    }

    static Stream<String> valuesBeyondTheLaunchersLimits() {
        String manyKeys =
                IntStream.range(0, 21_000).mapToObj("\"k%d\": 1"::formatted).collect(Collectors.joining(",", "{", "}"));
        return Stream.of(
                "[".repeat(200) + "]".repeat(200),
                "[" + "1,".repeat(160_000) + "1]",
                "0." + "1".repeat(2000),
                '"' + "x".repeat(5 << 20) + '"',
                manyKeys);
    }

    @ParameterizedTest(name = "{index}")
    @MethodSource("valuesBeyondTheLaunchersLimits")
    void findsNoProblemInJsonThatOnlyTheLauncherCannotRead(String value) throws IOException {
        Files.writeString(config.resolve("own.json"), "{\"connect\": {\"ca_config\": {\"x\": " + value + "}}}");

        assertFalse(isRefusedByConsul());
        assertFalse(isProblemForDoctor(), line.out::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{\"datacenter\": \"mine\",}", "datacenter ="})
    void findsNoProblemInMistakesThatHclForgives(String text) throws IOException {
        Files.writeString(config.resolve("own.hcl"), text);

        assertFalse(isRefusedByConsul());
        assertFalse(isProblemForDoctor(), line.out::toString);
    }

    private boolean isRefusedByConsul() {
        return RealConsul.find().command("validate", config).run().exitCode() != 0;
    }

    private boolean isProblemForDoctor() {
        line.run(home, "", "doctor", "agent");
        line.out.assertHas("settings ");
        return line.out.toString().lines().anyMatch(row -> row.matches("settings +problem .*"));
    }
}

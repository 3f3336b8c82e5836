package consul.launcher.agent.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.command.Diagnostics;
import consul.launcher.agent.command.Draft;
import consul.launcher.agent.config.ExplicitSettings.Setting;
import consul.launcher.common.variable.Origin;
import consul.launcher.common.variable.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExplicitSettingsTest {

    @TempDir
    Path directory;

    @Test
    void takesWhatConsulWouldTake() throws IOException {
        write("10.json", "{\"a\": 1, \"b\": 1, \"c\": 1, \"d\": 1, \"e\": 1}");
        write("9.hcl", "b = 2 c = 2 d = 2 e = 2");
        ExplicitSettings settings = ExplicitSettings.read(
                List.of("-d=4", "-e=4", "-hcl", "e = 5"),
                List.of(
                        Flag.of(Origin.variable("CONSUL_BIND"), "-c=3", "-d=3"),
                        Flag.of(Origin.variable("CONSUL_CLIENT"), "-d=3")),
                directory,
                Optional.empty());

        assertEquals(new Setting("1", "a in " + directory.resolve("10.json")), find(settings, "a"));
        assertEquals(new Setting("2", "b in " + directory.resolve("9.hcl")), find(settings, "b"));
        assertEquals(new Setting("3", "-c in CONSUL_BIND"), find(settings, "c"));
        assertEquals(new Setting("4", "the argument -d"), find(settings, "d"));
        assertEquals(new Setting("5", "e in -hcl"), find(settings, "e"));
        assertEquals(Optional.empty(), settings.find("-f", "f"));
    }

    @Test
    void refusesToReadFilesThatTogetherWouldFillTheHeap() throws IOException {
        for (int file = 0; file < 3; file++) {
            String prefix = "k" + file + "_";
            write(
                    file + ".hcl",
                    IntStream.range(0, 19_000)
                            .mapToObj(key -> prefix + key + " = 1\n")
                            .collect(Collectors.joining()));
        }

        ExplicitSettings settings = ExplicitSettings.of(List.of("-config-dir", directory.toString()));

        assertEquals(19_000, settings.ofFiles().settings().size());
        assertEquals(2, settings.unreadable().size());
    }

    /// `local.json` is read in its place between the other files, as it will be when Consul reads it.
    @ParameterizedTest
    @CsvSource({"own, a own z", "'{\"b\": \"variable\", \"c\": \"variable\"}', a variable z"})
    void readsLocalJsonAsItWillBe(String variable, String expected) throws IOException {
        write("a.json", "{\"a\": \"a\", \"c\": \"a\"}");
        write("local.json", "{\"b\": \"own\", \"c\": \"own\"}");
        write("z.json", "{\"c\": \"z\"}");
        write("launcher-secrets.json", "{\"c\": \"an earlier start's\"}");
        Optional<String> localJson = Optional.of(variable).filter(text -> !text.equals("own"));

        ExplicitSettings settings =
                ExplicitSettings.read(List.of("-config-dir", directory.toString()), List.of(), directory, localJson);

        assertEquals(expected, value(settings, "a") + " " + value(settings, "b") + " " + value(settings, "c"));
    }

    @Test
    void readsTheVariableBeforeTheDirectoryExists() {
        ExplicitSettings settings =
                ExplicitSettings.read(List.of(), List.of(), directory.resolve("none"), Optional.of("{\"a\": 1}"));

        assertEquals(new Setting("1", "a in CONSUL_LOCAL_CONFIG"), find(settings, "a"));
        assertTrue(settings.isComplete());
    }

    @Test
    void readsOnlyTheFilesThatConsulReads() throws IOException {
        write("a.txt", "a = 1");
        write("b.json.bak", "{\"a\": 1}");
        write("c.JSON", "{\"a\": 1}");
        Files.createDirectory(directory.resolve("sub.json"));
        write("sub.json/d.json", "{\"a\": 1}");
        write("e.json", "");

        assertEquals("-", value(read(), "a"));
        assertTrue(read().isComplete());
        assertEquals("1", value(read("-config-format=hcl", "-config-file=" + directory.resolve("a.txt")), "a"));
    }

    /// Of a link in a directory the target's name decides, as configuration maps have them; of one that an argument
    /// names its own.
    @Test
    void followsLinksAsConsulDoes() throws IOException {
        Files.createDirectory(directory.resolve("..data"));
        write("..data/a.hcl", "a = 1");
        write("..data/b.txt", "b = 1");
        Files.createSymbolicLink(directory.resolve("a.json"), Path.of("..data/a.hcl"));
        Path named = Files.createSymbolicLink(directory.resolve("b.hcl"), Path.of("..data/b.txt"));
        Files.createSymbolicLink(directory.resolve("c.json"), Path.of("gone.json"));

        assertEquals("1 -", value(read(), "a") + " " + value(read(), "b"));
        assertEquals("1", value(read("-config-file=" + named), "b"));
        assertEquals(List.of(directory.resolve("c.json") + " could not be read: no such file"), read().unreadable());
    }

    @Test
    void readsFilesAndDirectoriesThatArgumentsNameInTheirOrder() throws IOException {
        write("a.json", "{\"a\": \"own\", \"b\": \"own\", \"c\": \"own\"}");
        Files.createDirectory(directory.resolve("other"));
        write("other/x.json", "{\"b\": \"other\", \"c\": \"other\"}");
        write("other/last.hcl.txt", "c = \"ignored\"");
        write("last.hcl", "a = \"\"");
        Files.createDirectory(directory.resolve("third"));
        write("third/last.hcl", "c = \"file\"");

        ExplicitSettings settings = read(
                "--config-dir",
                directory.resolve("other").toString(),
                "-config-file=" + directory.resolve("third/last.hcl"),
                "-config-file",
                directory.resolve("other/last.hcl.txt").toString());

        assertEquals("- other file", value(settings, "a") + " " + value(settings, "b") + " " + value(settings, "c"));
    }

    @Test
    void tellsWhatItCannotReadWithoutShowingItAndTakesNothingFromIt() throws IOException {
        write("a.json", "{\"encrypt\": hunter2}");
        write("b.hcl", "a = \"b\"\n}");
        write("c.json", "{\"b\": \"c\"}");
        write("d.json", "{\"a\": \"" + "x".repeat(5 << 20) + "\"}");

        ExplicitSettings settings =
                read("-hcl", "hunter2 = ", "-config-file", "/nonexistent/x.json", "-config-file=/dev/stdin.json");

        assertEquals("- c", value(settings, "a") + " " + value(settings, "b"));
        assertFalse(settings.isComplete());
        assertEquals(
                List.of(
                        "an -hcl argument could not be read: line 1, column 11: expected a value: a string in quotes, a number, true, false, a list or an object",
                        directory.resolve("b.hcl") + " could not be read: line 2, column 1: expected a key",
                        directory.resolve("d.json") + " could not be read: it is larger than 4 MiB",
                        "/nonexistent/x.json could not be read: no such file",
                        "/dev/stdin.json could not be read: no such file"),
                settings.unreadable());
        assertEquals(
                List.of(new Problem(
                        directory.resolve("a.json") + " is not valid JSON, so Consul will refuse it",
                        "correct line 1, column 13: a word without quotes")),
                List.copyOf(settings.ofFiles().invalidJson().values()));
    }

    @Test
    void neverReadsWhatIsNoFile() {
        assertEquals(
                List.of("/dev/null could not be read: it is no regular file, and reading it could take it away from"
                        + " Consul"),
                read("-config-format=json", "-config-file", "/dev/null").unreadable());
    }

    /// A file that can't be understood may set anything. What the launcher's own variables say is passed on.
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            agent                                            | ^^
            agent -server                                    | ^^
            CONSUL_SERVER=true BOOTSTRAP_EXPECT=3 agent      | -server -bootstrap-expect=3
            BOOTSTRAP_EXPECT=3 CONSUL_LEAVE=never agent      | -bootstrap-expect=3 -hcl=leave_on_terminate=false
            TAG_KEY=k TAG_VALUE=v AWS_REGION=eu-west-1 agent | -retry-join provider=aws tag_key=k tag_value=v service=ec2 addr_type=private_v4 region=eu-west-1
            """)
    void derivesNothingThatAFileItCannotUnderstandMaySet(String line, String derived) {
        Draft draft =
                Draft.of(line).file(directory, "a.json", "{\"server\": true,}").file(directory, "b.json", "{");

        assertEquals(derived, draft.derived());
        assertEquals(List.of(), draft.problems());
        assertEquals(2, draft.warnings().size());
        assertTrue(draft.warnings().getFirst().contains("a.json is not valid JSON"), draft.warnings()::toString);
        assertTrue(draft.warnings().getLast().contains("b.json is not valid JSON"), draft.warnings()::toString);
        assertTrue(draft.definition().wanted().isEmpty());
    }

    /// The second is what Consul calls deprecated, and reads.
    @ParameterizedTest
    @CsvSource({
        "encrypt, encrypt",
        "acl.tokens.agent, acl_agent_token",
        "acl.tokens.default, acl_token",
        "acl.tokens.replication, acl_replication_token",
    })
    void keepsASecretOfTheUsersOwn(String secret, String key) {
        Draft draft = Draft.of("agent").file(directory, "a.json", "{\"" + key + "\": \"HUNTER2\"}");

        assertFalse(draft.definition().takesFromVariable(secret, "CONSUL_X", draft.diagnostics()));
        assertTrue(Draft.of("agent").definition().takesFromVariable(secret, "CONSUL_X", new Diagnostics()));
    }

    private void write(String name, String text) throws IOException {
        Files.writeString(directory.resolve(name), text);
    }

    private ExplicitSettings read(String... arguments) {
        return ExplicitSettings.read(List.of(arguments), List.of(), directory, Optional.empty());
    }

    private static Setting find(ExplicitSettings settings, String name) {
        return settings.find("-" + name, name).orElseThrow();
    }

    private static String value(ExplicitSettings settings, String name) {
        return settings.find(name).map(Setting::value).orElse("-");
    }

    @ParameterizedTest
    @CsvSource({
        "-data-dir=/a, /a",
        "-data-dir /a, /a",
        "-data-dir=/a -data-dir=/b, /b",
        "--data-dir=/a -server, /a",
        "-data-dir=/a -hcl=data_dir=\"/c\", /c",
        "-hcl=data_dir=\"/c\" -data-dir=/a, /c",
        "-data-dir=/a -hcl=leave_on_terminate=true, /a",
        "-dev, none",
        "-data-dir=, none",
        "-node -data-dir=/x -data-dir=/a, /a",
    })
    void findsTheDataDirectoryInTheArguments(String arguments, String expected) {
        assertEquals(expected, dataDirectory(arguments.split(" ")));
    }

    @Test
    void findsTheDataDirectoryInAFileWhereNoArgumentHasIt() throws IOException {
        Files.writeString(directory.resolve("own.hcl"), "data_dir = \"/f\"");

        assertEquals("/f", dataDirectory("-config-dir=" + directory));
        assertEquals("/a", dataDirectory("-config-dir=" + directory, "-data-dir=/a"));
    }

    @ParameterizedTest
    @CsvSource({
        "-server, false",
        "-datacenter=dc2, false",
        "-hcl=primary_datacenter=\"dc1\", false",
        "-hcl=primary_datacenter=\"dc2\", true",
        "-datacenter=DC2 -hcl=primary_datacenter=\"dc2\", false",
        "-datacenter=dc2 -hcl=primary_datacenter=\"dc1\", true",
        "-datacenter=dc2 -hcl=primary_datacenter=\"\", false",
        "-datacenter=dc2 -hcl=acl_datacenter=\"dc1\", true",
        "-datacenter=dc2 -hcl=primary_datacenter=\"dc2\" -hcl=acl_datacenter=\"dc1\", false",
    })
    void isSecondaryWhereAnotherDatacenterIsThePrimary(String arguments, boolean expected) {
        assertEquals(
                expected, ExplicitSettings.of(List.of(arguments.split(" "))).isSecondary());
    }

    private static String dataDirectory(String... arguments) {
        return ExplicitSettings.dataDirectory(List.of(arguments))
                .map(Path::toString)
                .orElse("none");
    }
}

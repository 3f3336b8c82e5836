package consul.launcher.cli.snapshot;

import static consul.launcher.testkit.Unchecked.list;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import consul.launcher.cli.CommandLine;
import consul.launcher.cli.CommandsPage;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Subnet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `snapshot` with a real server whose ACLs are on.
final class SnapshotConsulIT {

    private static final String ADDRESS = Subnet.reserve().address(1);
    private static final String TOKEN = "5e1f0c0a-4c5e-4b7e-9a6b-0d2f3c4b5a69";

    @TempDir
    private Path home;

    private final RealConsul consul = RealConsul.find();
    private final CommandLine line = new CommandLine();
    private final Map<String, String> variables = line.variables;

    @AutoClose
    private Running agent;

    private String out = "";
    private String err = "";

    @BeforeEach
    void start() throws IOException {
        Path socket = home.resolve("api.sock");
        Path configuration = Files.writeString(home.resolve("acl.json"), """
            {"acl": {"enabled": true, "default_policy": "deny", "tokens": {"master": "%s"}},
             "addresses": {"http": "%s unix://%s"}}\
            """.formatted(TOKEN, ADDRESS, socket));
        agent = consul.command("agent", "-dev", "-bind=" + ADDRESS, "-config-file=" + configuration)
                .start();
        Eventually.until(
                () -> "a key to be written: " + agent,
                () -> kv("put", "key", "before").exitCode() == 0);
        variables.put("CONSUL_HTTP_ADDR", "unix://" + socket);
        variables.put("CONSUL_HTTP_TOKEN", TOKEN);
        variables.put("CONSUL_SNAPSHOT_URL", "file://" + Files.createDirectory(home.resolve("store")));
        variables.put("TMPDIR", Files.createDirectory(home.resolve("tmp")).toString());
    }

    private Running.Finished kv(String command, String... arguments) {
        return consul.run(
                ADDRESS,
                Stream.concat(Stream.of("kv", command, "-token=" + TOKEN), Stream.of(arguments))
                        .toArray(String[]::new));
    }

    private int snapshot(String typed, String... words) {
        line.out.clear();
        line.err.clear();
        int code = line.run(home, typed, "snapshot", words);
        out = line.out.toString();
        err = line.err.toString();
        return code;
    }

    @Test
    void bringsBackWhatItSaved() throws IOException {
        assertEquals(0, snapshot("", "save"), () -> err);
        assertTrue(out.matches("saved \\S+_dc1_\\d+_\\S+, \\S+ kB\n"), out);

        assertEquals(0, snapshot("", "list", "--json"), () -> err);
        CommandsPage.assertDescribes(
                "snapshot list", new JsonMapper().readTree(out).get(0));

        assertEquals(0, snapshot("", "inspect", "--json"), () -> err);
        JsonNode facts = new JsonMapper().readTree(out);
        CommandsPage.assertDescribes("snapshot inspect", facts);
        String name = facts.get("name").asText();
        assertEquals(2, facts.at("/entries/KVS").asInt(), "the test's key, and the cluster's id: " + out);
        assertEquals(
                """
                ID           %s
                Size         %s
                Index        %s
                Term         %s
                Version      %s
                """.formatted(
                        facts.get("id").asText(),
                        facts.get("size"),
                        facts.get("index"),
                        facts.get("term"),
                        facts.get("version")).strip(),
                consul.run(
                                ADDRESS,
                                "snapshot",
                                "inspect",
                                home.resolve("store/" + name).toString())
                        .stdout()
                        .strip()
                        .lines()
                        .limit(5)
                        .map(String::strip)
                        .reduce((a, b) -> a + "\n" + b)
                        .orElseThrow());

        kv("put", "key", "after");
        assertEquals(1, snapshot("dc2\n", "restore"));
        assertTrue(err.contains("nothing was changed"), err);
        assertEquals("after\n", kv("get", "key").stdout());

        assertEquals(0, snapshot("dc1\n", "restore", name), () -> err);
        assertEquals("before\n", kv("get", "key").stdout());
        assertEquals(List.of(), list(home.resolve("tmp")), "a snapshot has secrets");
    }

    @Test
    void printsAStepThatUndoesAConfirmedRestore() {
        saveAndChangeKey();
        assertEquals(0, snapshot("", "list", "--json"), () -> err);
        String listed = out;

        assertEquals(0, snapshot("dc1\n", "restore"), () -> err);
        assertEquals("before\n", kv("get", "key").stdout());
        Matcher step =
                Pattern.compile("consul-launcher snapshot restore (\\S+)").matcher(out);
        assertTrue(step.find(), out);
        assertEquals(0, snapshot("", "list", "--json"), () -> err);
        assertEquals(listed, out, "the copy must not become the latest snapshot");

        assertEquals(0, snapshot("dc1\n", "restore", step.group(1)), () -> err);
        assertEquals("after\n", kv("get", "key").stdout());
    }

    @Test
    void savesNoCopyForARestoreThatIsDeclinedOrNotAskedAbout() {
        saveAndChangeKey();

        assertEquals(1, snapshot("no\n", "restore"));
        assertEquals(0, snapshot("", "restore", "--yes"), () -> err);

        String files = list(home.resolve("store")).toString();
        assertFalse(files.contains("replaced"), files);
    }

    @Test
    void asksAgainIfTheStateCannotBeSaved() throws IOException {
        saveAndChangeKey();
        // An upload begins by deleting abandoned parts. Permissions wouldn't stop root.
        Path part = home.resolve("store/abandoned.consul-launcher-part");
        Files.createDirectories(part.resolve("content"));
        Files.setLastModifiedTime(part, FileTime.from(Instant.EPOCH));

        assertEquals(1, snapshot("dc1\n", "restore"));
        assertTrue(out.contains("can't be saved"), out);
        assertEquals("after\n", kv("get", "key").stdout());

        assertEquals(0, snapshot("dc1\ndc1\n", "restore"), () -> err);
        assertEquals("before\n", kv("get", "key").stdout());
    }

    private void saveAndChangeKey() {
        assertEquals(0, snapshot("", "save"), () -> err);
        kv("put", "key", "after").exits(0);
    }

    @Test
    void keepsAsManyAsItIsTold() {
        variables.put("CONSUL_SNAPSHOT_RETAIN", "1");
        assertEquals(0, snapshot("", "save"), () -> err);
        String first = out.split("[ ,]")[1];
        kv("put", "key", "after");

        assertEquals(0, snapshot("", "save"), () -> err);

        assertTrue(out.contains("deleted " + first + ", which is expired"), out);
        assertEquals(0, snapshot("", "list"));
        assertEquals(1, out.lines().count(), out);
    }

    @Test
    void asksForAManagementToken() {
        variables.remove("CONSUL_HTTP_TOKEN");

        assertEquals(1, snapshot("", "save"));

        assertTrue(err.contains("to a management token, which has acl = \"write\""), err);
    }
}

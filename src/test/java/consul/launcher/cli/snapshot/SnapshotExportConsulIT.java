package consul.launcher.cli.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Subnet;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.RequestBody;
import okhttp3.Response;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `snapshot export` as a process, beside Consul's own export and import. Its Consul has ACLs.
final class SnapshotExportConsulIT {

    private static final Subnet SUBNET = Subnet.reserve();
    private static final String PRODUCTION = SUBNET.address(1);
    private static final String STAGING = SUBNET.address(2);
    private static final String TOKEN = "5e1f0c0a-4c5e-4b7e-9a6b-0d2f3c4b5a69";
    private static final RealConsul CONSUL = RealConsul.find();
    private static final OkHttpClient HTTP = new OkHttpClient();

    @TempDir
    private static Path home;

    @TempDir
    private static Path store;

    private static Running production;

    @BeforeAll
    static void saveASnapshot() throws IOException {
        Files.createSymbolicLink(Files.createDirectory(home.resolve("bin")).resolve("consul"), CONSUL.binary());
        production = startAgent(PRODUCTION);
        putKeys();
        Command.launcher("snapshot", "save")
                .with(settingsFor(PRODUCTION))
                .with("CONSUL_SNAPSHOT_URL", "file://" + store)
                .run()
                .exits(0);
        consul(PRODUCTION, "kv", "delete", "-recurse", "consul-launcher/");
    }

    @AfterAll
    static void stop() {
        production.close();
    }

    private static void putKeys() throws IOException {
        for (int size : List.of(0, 1, 2, 31, 32, 255, 256, 65_536, 512 << 10)) {
            byte[] value = new byte[size];
            new Random(size).nextBytes(value);
            put("kv/size/" + size, value);
        }
        for (long flags : List.of(127L, 128L, 256L, 1L << 16, 1L << 32, Long.MAX_VALUE, Long.MIN_VALUE + 1, -1L)) {
            put("kv/flags/" + flags + "?flags=" + Long.toUnsignedString(flags), new byte[1]);
        }
        List<String> names = List.of(
                "app/key",
                "app/key2",
                "app/folder/",
                "grüße/日本語",
                "long/a" + "😀".repeat(5000),
                "marks/%22%5C%3C%26%3E%20%25%E2%80%A8z",
                "control/%00%01%09%0A%0D%1B%7Fz",
                "invalid/a%FF",
                "invalid/b%E2%82z",
                "invalid/c%ED%A0%80",
                "invalid/d%C0%AF",
                "invalid/e%F0%9F%98");
        for (String name : names) {
            put("kv/" + name, new byte[] {1});
        }
        for (String behaviour : List.of("release", "delete")) {
            byte[] session = new JsonMapper().writeValueAsBytes(Map.of("Behavior", behaviour));
            JsonNode created = json(put("session/create", session));
            assertEquals(
                    "true",
                    put("kv/held/" + behaviour + "?acquire=" + created.get("ID").asText(), session)
                            .strip());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/", "app/key", "/app/", "//app", "grüße/日", "held", "App", "nothing"})
    void printsWhatConsulExports(String prefix) throws IOException {
        // A file keeps the prefix from this JVM's locale.
        Path file = Files.writeString(home.resolve("prefix"), prefix);
        String words = "\"$(cat " + file + ")\"";

        Running.Finished ours = shell("consul-launcher snapshot export --prefix " + words)
                .with("LC_ALL", "C")
                .run();
        Running.Finished consuls =
                shell("consul kv export " + words).with(settingsFor(PRODUCTION)).run();

        assertEquals(json(consuls.exits(0).stdout()), json(ours.exits(0).stdout()));
    }

    @Test
    void hasConsulsLayout() {
        Running.Finished ours =
                shell("consul-launcher snapshot export --prefix size/").run();

        assertEquals(consul(PRODUCTION, "kv", "export", "size/"), ours.exits(0).stdout());
    }

    @Test
    void bringsADeletedKeyBackAsTheManualSays() {
        String before = consul(PRODUCTION, "kv", "export");
        consul(PRODUCTION, "kv", "delete", "app/key");
        String name = Unchecked.list(store).getFirst().getFileName().toString();

        runAt(PRODUCTION, importCommand("One deleted key").replace("NAME", name));

        assertEquals(before, consul(PRODUCTION, "kv", "export"));
    }

    @Test
    void fillsAStagingClusterAsTheManualSays() throws IOException {
        try (Running _ = startAgent(STAGING)) {
            runAt(STAGING, importCommand("Fill a staging cluster").replace("=URL", "=file://" + store));

            assertEquals(json(consul(PRODUCTION, "kv", "export")), json(consul(STAGING, "kv", "export")));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {">/dev/full", "--prefix nothing >/dev/full", ">&-", "| true"})
    void failsIfStdoutTakesNothing(String redirection) {
        Running.Finished export =
                shell("consul-launcher snapshot export " + redirection).run();

        assertTrue(export.exits(1).stderr().contains("can't write to stdout"), export::toString);
    }

    /// What a section of docs/snapshots.md runs in the container to import keys.
    private static String importCommand(String heading) {
        String section = Unchecked.read(Path.of("docs/snapshots.md")).split("\n## " + heading + "\n", 2)[1];
        String line = section.lines()
                .filter(each -> each.contains("| consul kv import"))
                .findFirst()
                .orElseThrow();
        return line.replace("sudo docker exec CONTAINER ", "");
    }

    private static void runAt(String address, String command) {
        shell(command)
                .with("CONSUL_HTTP_ADDR", address + ":8500")
                .with("CONSUL_ACL_MANAGEMENT_TOKEN", TOKEN)
                .run()
                .exits(0);
    }

    /// It knows the store, but no agent and no token.
    private static Command shell(String script) {
        return Command.of("bash", "-o", "pipefail", "-c", script)
                .without("CONSUL_")
                .before(Command.LAUNCHER)
                .before(home.resolve("bin"))
                .with("JAVA_HOME", System.getProperty("java.home"))
                .with("CONSUL_HTTP_ADDR", "unix://" + home.resolve("nobody.sock"))
                .with("CONSUL_SNAPSHOT_URL", "file://" + store);
    }

    private static Running startAgent(String address) throws IOException {
        Path configuration = Files.writeString(home.resolve("acl.json"), """
                {"acl": {"enabled": true, "default_policy": "deny", "tokens": {"master": "%s"}},
                 "disable_http_unprintable_char_filter": true}
                """.formatted(TOKEN));
        Running agent = CONSUL.command(
                        "agent", "-dev", "-bind=" + address, "-client=" + address, "-config-file=" + configuration)
                .start();
        Eventually.until(
                agent::toString, () -> !consul(address, "catalog", "nodes").isEmpty());
        return agent;
    }

    private static Map<String, String> settingsFor(String address) {
        return Map.of("CONSUL_HTTP_ADDR", address + ":8500", "CONSUL_HTTP_TOKEN", TOKEN);
    }

    private static String consul(String address, Object... words) {
        return CONSUL.command(words).with(settingsFor(address)).run().exits(0).stdout();
    }

    private static String put(String path, byte[] body) throws IOException {
        Request request = new Request.Builder()
                .url("http://" + PRODUCTION + ":8500/v1/" + path)
                .header("X-Consul-Token", TOKEN)
                .put(RequestBody.create(body))
                .build();
        try (Response response = HTTP.newCall(request).execute()) {
            String answer = response.body().string();
            assertEquals(200, response.code(), path + ": " + answer);
            return answer;
        }
    }

    private static JsonNode json(String text) throws IOException {
        return new JsonMapper().readTree(text);
    }
}

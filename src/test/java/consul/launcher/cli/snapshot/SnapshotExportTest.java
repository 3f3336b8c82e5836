package consul.launcher.cli.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import consul.launcher.cli.CommandLine;
import consul.launcher.operator.archive.SnapshotArchive;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.testkit.RecordedFormat;
import consul.launcher.testkit.SnapshotFile;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import okio.Buffer;
import okio.ByteString;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `snapshot export` without any agent. `SnapshotExportConsulIT` compares it with Consul's own export.
final class SnapshotExportTest {

    private static final ByteString ZERO = ByteString.decodeHex("00");

    @TempDir
    private Path home;

    @TempDir
    private Path store;

    private final CommandLine line = new CommandLine();
    private Instant now = Instant.parse("2026-12-17T12:00:00Z");

    @BeforeEach
    void prepare() {
        line.variables.put("CONSUL_SNAPSHOT_URL", "file://" + store);
        line.variables.put("CONSUL_HTTP_ADDR", "unix://" + home.resolve("nobody.sock"));
        line.variables.put("TMPDIR", home.toString());
    }

    @ParameterizedTest
    @MethodSource(RecordedFormat.SINCE_4)
    void readsTheSnapshotsOfEachFormat(int format) throws IOException {
        RecordedFormat.copy(format + "/store", store);
        String first = Unchecked.list(store).getFirst().getFileName().toString();

        assertEquals(List.of(), keys(first));
        assertEquals(List.of("recorded"), keys());
        line.out.assertHas("\"value\": \"" + ByteString.encodeUtf8("kept").base64());
    }

    @Test
    void takesTheNewestSnapshotAndNamesIt() throws IOException {
        save("dc1", key("old"));
        String newest = save("dc1", key("new"));

        assertEquals(List.of("new"), keys());
        line.err.assertHas("exported 1 key of " + newest);
    }

    @Test
    void wantsANameInAStoreOfSeveralDatacenters() throws IOException {
        save("dc1", key("old"));
        String first = save("dc1", key("one"));
        String second = save("dc2", key("two"));

        assertRefused("the newest of each are " + first + ", " + second, "latest");
        assertEquals(List.of("one"), keys(first));
    }

    @Test
    void failsInAnEmptyStore() {
        assertRefused("there is no snapshot", "latest");
    }

    @Test
    void leavesOutOnlyTheLaunchersKeys() throws IOException {
        save("dc1", key("a/consul-launcher/b"), key("consul-launcher/cluster"), key("consul-launcher2"));

        assertEquals(List.of("a/consul-launcher/b", "consul-launcher2"), keys());
        assertEquals(List.of(), keys("--prefix", "consul-launcher/"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Namespace", "Partition"})
    void leavesOutTheKeysOfAnother(String scope) throws IOException {
        save("dc1", key("a", scope, text("default")), key("b", scope, text("team")));

        assertEquals(List.of("a"), keys());
    }

    @Test
    void changesNothingInTheStoreAndKeepsNoCopy() throws IOException {
        Path snapshot = store.resolve(save("dc1", key("a")));
        Files.setLastModifiedTime(snapshot, FileTime.from(now));
        Files.setLastModifiedTime(store, FileTime.from(now));

        assertEquals(List.of("a"), keys());

        assertEquals(FileTime.from(now), Files.getLastModifiedTime(snapshot));
        assertEquals(FileTime.from(now), Files.getLastModifiedTime(store));
        assertEquals(List.of(), Unchecked.list(home));
    }

    @Test
    void showsATerminalNothingButJson() throws IOException {
        save("dc1");
        line.useTerminal(home, 80);

        assertEquals(0, export());

        assertEquals("[]\n", line.out.toString());
        assertEquals("", line.err.toString());
    }

    @Test
    void readsTheStateThatAnAutomaticRestoreHasPutAside() throws IOException {
        String name = "replaced-0d1c0337-f5e8-32be-9e10-9f0153dd9e7f.snap";
        SnapshotFile.write(store.resolve(name), 7, state(key("aside")));

        assertEquals(List.of("aside"), keys(name));
    }

    @Test
    void readsAFileWithoutAnyStore() throws IOException {
        line.variables.remove("CONSUL_SNAPSHOT_URL");
        Path file = SnapshotFile.write(home.resolve("backup.snap"), 7, state(key("a")));

        assertEquals(List.of("a"), keys(file.toString()));
        assertRefused("copy it here and run: consul-launcher snapshot export FILE", "other.snap");
    }

    @Test
    void printsNothingOfADamagedSnapshot() throws IOException {
        Path snapshot = store.resolve(save("dc1", key("a")));
        byte[] bytes = Files.readAllBytes(snapshot);
        bytes[bytes.length - 5]++;
        Files.write(snapshot, bytes);

        assertRefused("is damaged", "latest");
        assertRefused("is not a complete Consul snapshot", snapshot.toString());
    }

    static Stream<ByteString> unknownEntries() {
        return Stream.of(
                key("cut").substring(0, 8),
                ByteString.decodeHex("0280"),
                ByteString.decodeHex("0290"),
                key("b", "Key", ZERO),
                key("b", "Value", ZERO),
                key("b", "Flags", text("0")),
                key("b", "Flags", ByteString.decodeHex("ff")));
    }

    @ParameterizedTest
    @MethodSource("unknownEntries")
    void printsNoValidJsonOfAnUnknownFormat(ByteString entry) throws IOException {
        save("dc1", key("a"), entry);

        assertNotUnderstood("latest");
    }

    @ParameterizedTest
    @ValueSource(strings = {"version", "file"})
    void printsNoValidJsonOfAnArchiveWithAnother(String change) throws IOException {
        int version = change.equals("version") ? 2 : 1;
        String meta = "{\"Version\":%d,\"ID\":\"a\",\"Index\":7,\"Term\":2,\"Size\":1}".formatted(version);
        Map<String, byte[]> files = new LinkedHashMap<>();
        files.put("state.bin", state(key("a")));
        files.put("meta.json", meta.getBytes(StandardCharsets.UTF_8));
        Buffer sums = new Buffer();
        files.forEach((name, content) -> sums.writeUtf8(SnapshotFile.sha256(content) + "  " + name + "\n"));
        files.put("SHA256SUMS", sums.readByteArray());
        if (change.equals("file")) {
            files.put("keys.bin", new byte[1]);
        }

        assertNotUnderstood(SnapshotFile.write(home.resolve("a.snap"), files).toString());
    }

    private void assertNotUnderstood(String name) {
        assertEquals(1, export(name));
        line.err.assertHas("isn't understood");
        assertThrows(JsonProcessingException.class, () -> new JsonMapper().readTree(line.out.toString()));
    }

    private void assertRefused(String why, String name) {
        assertEquals(1, export(name));
        line.err.assertHas(why);
        assertEquals("", line.out.toString());
    }

    private List<String> keys(String... words) throws IOException {
        assertEquals(0, export(words), line.err::toString);
        return new JsonMapper().readTree(line.out.toString()).findValuesAsText("key");
    }

    private int export(String... words) {
        line.out.clear();
        line.err.clear();
        String[] all = Stream.concat(Stream.of("export"), Stream.of(words)).toArray(String[]::new);
        return line.run(home, "", "snapshot", all);
    }

    /// Stores a snapshot that is newer than all before, and returns its name.
    private String save(String datacenter, ByteString... entries) throws IOException {
        now = now.plusSeconds(60);
        Path file = SnapshotFile.write(store.resolve("new"), 7, state(entries));
        String name = SnapshotName.of(SnapshotArchive.read(file), now, datacenter, "1.8.7")
                .toString();
        Files.move(file, store.resolve(name));
        return name;
    }

    /// Begins with a node and a session, which are no keys.
    private static byte[] state(ByteString... entries) {
        Buffer state = new Buffer().write(SnapshotFile.state(0, 3));
        Stream.of(entries).forEach(state::write);
        return state.readByteArray();
    }

    private static ByteString key(String name) {
        return key(name, "LockIndex", ZERO);
    }

    /// The entry of a key, with one field added or replaced.
    private static ByteString key(String name, String field, ByteString packed) {
        Map<String, ByteString> fields = new LinkedHashMap<>(Map.of("Key", text(name), "Flags", ZERO));
        fields.put("Value", text("value"));
        fields.put(field, packed);
        Buffer entry = new Buffer().writeByte(2).writeByte(0x80 + fields.size());
        fields.forEach((each, value) -> entry.write(text(each)).write(value));
        return entry.readByteString();
    }

    private static ByteString text(String text) {
        return new Buffer().writeByte(0xa0 + text.length()).writeUtf8(text).readByteString();
    }
}

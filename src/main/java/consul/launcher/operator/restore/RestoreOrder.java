package consul.launcher.operator.restore;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import consul.launcher.operator.store.SnapshotName;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// What is to be restored into a new cluster. `snapshot restore` passes it to the operator in the file
/// `launcher/restore-order`.
///
/// @param index the raft index from which the cluster goes on
/// @param keepsSessions whether the state is restored byte for byte
public record RestoreOrder(SnapshotName snapshot, long index, boolean keepsSessions) {

    /// An order that no operator has taken in this time lapses, since nobody would see its result.
    public static final Duration LIFETIME = Duration.ofMinutes(2);

    private static final String FILE = "launcher/restore-order";

    public static Optional<RestoreOrder> read(LauncherFiles files, Instant now) throws IOException {
        Optional<String> text = files.read(FILE);
        if (text.isEmpty() || files.files().writtenAt(FILE).plus(LIFETIME).isBefore(now)) {
            return Optional.empty();
        }
        try {
            return Optional.of(of(Json.parseObject(text.get())));
        } catch (JsonException e) {
            throw new IOException(files.path(FILE) + " is damaged: " + e.getMessage(), e);
        }
    }

    public void write(LauncherFiles files) throws IOException {
        files.write(FILE, json() + "\n");
    }

    public static void delete(LauncherFiles files) throws IOException {
        files.delete(FILE);
    }

    static RestoreOrder of(JsonNode json) throws JsonException {
        SnapshotName snapshot = SnapshotName.parse(Json.text(json, "snapshot"))
                .orElseThrow(() -> new JsonException("it names no snapshot"));
        return new RestoreOrder(snapshot, Json.number(json, "index"), Json.flag(json, "keepsSessions"));
    }

    ObjectNode json() {
        return Json.newObject()
                .put("snapshot", snapshot.toString())
                .put("index", index)
                .put("keepsSessions", keepsSessions);
    }
}

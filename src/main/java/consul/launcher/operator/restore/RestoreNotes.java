package consul.launcher.operator.restore;

import consul.launcher.common.json.JsonException;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.store.SnapshotStore;
import consul.launcher.operator.store.StoreOwner.Server;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import okio.ByteString;

/// The [RestoreNote]s of one cluster in the store. Each server writes only its own file, so the store needs neither
/// locks nor conditional writes. A later server at the same address replaces the earlier one's note.
///
/// @param cluster see [RestoreNote#cluster]
record RestoreNotes(SnapshotStore store, String cluster) {

    private static final String PREFIX = "restoring-";
    private static final int HASH_LENGTH = 8;

    /// @param expected servers whose notes are read by name, since a listing may miss a file that is being replaced
    List<RestoreNote> read(List<Server> expected) throws SnapshotException {
        Set<String> files = new TreeSet<>(files());
        expected.forEach(server -> files.add(fileOf(server)));
        List<RestoreNote> notes = new ArrayList<>();
        for (String file : files) {
            Optional<String> text = store.readText(file);
            if (text.isPresent()) {
                notes.add(parse(file, text.get()));
            }
        }
        return notes;
    }

    void write(RestoreNote note) throws SnapshotException {
        store.writeText(fileOf(note.server()), note.text() + "\n");
    }

    /// Only for a server that has a cluster: a missing note tells the others that the restore is over.
    void deleteAll() throws SnapshotException {
        for (String file : files()) {
            store.delete(file);
        }
    }

    String fileOf(Server server) {
        return prefix() + server.address().replaceAll("[^0-9A-Za-z.]", "-");
    }

    private Set<String> files() throws SnapshotException {
        String prefix = prefix();
        return store.find(name -> name.startsWith(prefix)).keySet();
    }

    private String prefix() {
        return PREFIX + ByteString.encodeUtf8(cluster).sha256().hex().substring(0, HASH_LENGTH) + "-";
    }

    private static RestoreNote parse(String file, String text) throws SnapshotException {
        try {
            return RestoreNote.parse(text);
        } catch (JsonException e) {
            throw new SnapshotException(
                    "the file '" + file + "' in the snapshots' store is damaged (" + e.getMessage() + "): delete it");
        }
    }
}

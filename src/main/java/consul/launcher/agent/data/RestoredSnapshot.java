package consul.launcher.agent.data;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.WRITE;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import consul.launcher.common.files.HeldDirectory;
import consul.launcher.common.files.NoFollow;
import consul.launcher.common.json.Json;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Map;
import java.util.zip.CheckedOutputStream;

/// The snapshot that a restore puts into a new server's raft directory, `raft/snapshots/restored`. Consul loads it at
/// its start, like one of its own. The format is that of `file_snapshot.go` in hashicorp/raft.
///
/// The snapshot first names this server as a non-voter, so that it can't be elected before the others have loaded
/// theirs. The others are voters in it, so that no server without raft data takes this one for a blank server.
public class RestoredSnapshot {

    private static final String NAME = "restored";

    /// Raft ignores a name with this ending.
    private static final String STAGED = NAME + ".tmp";

    private static final String META = "meta.json";

    /// A blank server counts terms from 0, and raft ranks logs and snapshots by term first. A higher term would
    /// outrank later writes.
    private static final int TERM = 1;

    private static final String SUFFRAGE = "Suffrage";
    private static final int VOTER = 0;
    private static final int NON_VOTER = 1;

    public enum State {
        ABSENT,
        /// This server is no voter in it.
        HELD_BACK,
        PROMOTED
    }

    /// Writes `state.bin`.
    public interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    private interface Change {
        void of(HeldDirectory snapshots) throws IOException;
    }

    private final DataFiles files;

    protected RestoredSnapshot(DataFiles files) {
        this.files = files;
    }

    public DataFiles files() {
        return files;
    }

    public State state() throws IOException {
        if (Files.notExists(directory(), LinkOption.NOFOLLOW_LINKS)) {
            return State.ABSENT;
        }
        boolean hasNonVoter = servers(meta())
                .valueStream()
                .anyMatch(server -> server.path(SUFFRAGE).asInt() != VOTER);
        return hasNonVoter ? State.HELD_BACK : State.PROMOTED;
    }

    /// The checksum of the state that is in place.
    public String checksum() throws IOException {
        return meta().path("CRC").asText();
    }

    /// Whether raft has stored anything else. Ask only while Consul is stopped.
    public boolean hasOtherData() {
        RaftStores log = new RaftStores(files.data());
        boolean hasEntries = log.boltExists() ? !log.isBoltEmpty() : log.walHasEntries();
        return hasEntries
                || ConsulFiles.entries(snapshots()).stream()
                        .map(snapshot -> snapshot.getFileName().toString())
                        .anyMatch(name -> !name.equals(NAME) && !name.endsWith(".tmp"));
    }

    /// Writes the snapshot where raft ignores it. Consul may be running.
    ///
    /// @param voters the raft addresses of the restored cluster, by node id
    public void stage(Content content, long index, Map<String, String> voters, String ownId) throws IOException {
        discardStaged();
        try {
            change(snapshots -> {
                Path staged = Files.createDirectory(snapshots.path().resolve(STAGED));
                try (HeldDirectory directory = HeldDirectory.open(staged)) {
                    ObjectNode meta = describe(index, voters, ownId);
                    writeState(content, directory.path().resolve("state.bin"), meta, snapshots);
                    writeMeta(meta, directory, snapshots);
                }
                giveToConsul(staged, snapshots);
            });
        } catch (IOException e) {
            discardStaged();
            throw e;
        }
    }

    /// Puts the staged snapshot where Consul finds it at its next start.
    public void place() throws IOException {
        change(snapshots -> rename(snapshots, STAGED, NAME));
    }

    /// Makes this server a voter, from Consul's next start on.
    public void promote() throws IOException {
        ObjectNode meta = meta();
        servers(meta).forEach(server -> ((ObjectNode) server).put(SUFFRAGE, VOTER));
        change(snapshots -> {
            try (HeldDirectory directory = HeldDirectory.open(snapshots.path().resolve(NAME))) {
                writeMeta(meta, directory, snapshots);
            }
        });
    }

    /// Leaves a blank server, also after a kill at any point. Consul must be stopped.
    public void takeOut() throws IOException {
        discardStaged();
        change(snapshots -> rename(snapshots, NAME, STAGED));
        discardStaged();
    }

    public void discardStaged() throws IOException {
        if (Files.exists(snapshots().resolve(STAGED), LinkOption.NOFOLLOW_LINKS)) {
            change(snapshots -> NoFollow.deleteTree(snapshots.path().resolve(STAGED)));
        }
    }

    private static ObjectNode describe(long index, Map<String, String> voters, String ownId) {
        ObjectNode meta = Json.newObject()
                .put("Version", 1)
                .put("ID", NAME)
                .put("Index", index)
                .put("Term", TERM)
                .put("ConfigurationIndex", index);
        ArrayNode servers = meta.putObject("Configuration").putArray("Servers");
        voters.forEach((id, address) -> servers.addObject()
                .put(SUFFRAGE, id.equals(ownId) ? NON_VOTER : VOTER)
                .put("ID", id)
                .put("Address", address));
        return meta;
    }

    /// Adds the state's size and checksum to `meta`.
    private static void writeState(Content content, Path file, ObjectNode meta, HeldDirectory snapshots)
            throws IOException {
        try (FileChannel state = FileChannel.open(file, CREATE_NEW, WRITE)) {
            Crc64 checksum = new Crc64();
            content.writeTo(new CheckedOutputStream(Channels.newOutputStream(state), checksum));
            state.force(true);
            meta.put("Size", state.size()).put("CRC", checksum.base64());
        }
        giveToConsul(file, snapshots);
    }

    private static void writeMeta(ObjectNode meta, HeldDirectory directory, HeldDirectory snapshots)
            throws IOException {
        Path partial = directory.path().resolve(META + LauncherFiles.UNFINISHED);
        Files.deleteIfExists(partial);
        Files.writeString(partial, meta + "\n", CREATE_NEW, SYNC);
        giveToConsul(partial, snapshots);
        Files.move(partial, directory.path().resolve(META), StandardCopyOption.ATOMIC_MOVE);
        directory.sync();
    }

    /// Consul has created the directory `snapshots`, and later deletes what is in it.
    private static void giveToConsul(Path file, HeldDirectory snapshots) throws IOException {
        NoFollow.copyOwner(NoFollow.attributes(snapshots.path().resolve(".")), file);
    }

    private static void rename(HeldDirectory snapshots, String from, String to) throws IOException {
        Files.move(snapshots.path().resolve(from), snapshots.path().resolve(to), StandardCopyOption.ATOMIC_MOVE);
    }

    private ObjectNode meta() throws IOException {
        Path file = directory().resolve(META);
        if (Json.objectOrMissing(ConsulFiles.text(file, DataFiles.LARGEST)) instanceof ObjectNode meta) {
            return meta;
        }
        throw new IOException(file + " is damaged, or can't be read");
    }

    private static JsonNode servers(ObjectNode meta) {
        return meta.path("Configuration").path("Servers");
    }

    private Path directory() {
        return snapshots().resolve(NAME);
    }

    private Path snapshots() {
        return files.data().resolve("raft/snapshots");
    }

    private void change(Change change) throws IOException {
        try (HeldDirectory raft = files.openDirectory("raft");
                HeldDirectory snapshots = HeldDirectory.open(raft.path().resolve("snapshots"))) {
            change.of(snapshots);
            snapshots.sync();
        }
    }
}

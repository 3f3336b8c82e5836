package consul.launcher.operator.recovery;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.data.DataFiles;
import consul.launcher.agent.servers.Agents;
import consul.launcher.operator.raft.OutageSnapshot;
import consul.launcher.operator.raft.RaftCopier;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// Consul's data directory in memory.
public class MemoryFiles extends DataFiles implements RaftCopier {

    /// By name below the data directory. A copied directory is there with an empty text.
    public final Map<String, String> texts;

    /// What can neither be read nor changed.
    public final Set<String> broken = new HashSet<>();
    /// What can be read but not written, as on a full disk.
    final Set<String> unwritable = new HashSet<>();

    boolean hasRoom = true;

    Instant idMade = Instant.EPOCH;

    public MemoryFiles(Map<String, String> texts) {
        super(Path.of("/consul/data"));
        this.texts = texts;
    }

    /// Before anything is done.
    void touch(String name) throws IOException {
        if (broken.contains(name)) {
            throw new IOException(name + " is broken");
        }
    }

    @Override
    public Optional<String> read(String name) throws IOException {
        touch(name);
        return Optional.ofNullable(texts.get(name));
    }

    @Override
    public Instant writtenAt(String name) {
        return idMade;
    }

    @Override
    public boolean exists(String name) throws IOException {
        touch(name);
        return texts.containsKey(name);
    }

    @Override
    public void write(String name, String text) throws IOException {
        touch(name);
        if (unwritable.contains(name)) {
            throw new IOException("no space for " + name);
        }
        texts.put(name, text);
    }

    @Override
    public void rename(String from, String to) throws IOException {
        touch(to);
        texts.put(to, texts.getOrDefault(from, ""));
        texts.remove(from);
    }

    @Override
    public void link(String from, String to) throws IOException {
        touch(to);
        if (texts.putIfAbsent(to, texts.getOrDefault(from, "")) != null) {
            throw new IOException(to + " is there");
        }
    }

    @Override
    public void delete(String name) throws IOException {
        touch(name);
        texts.remove(name);
    }

    @Override
    public void writeUnsynced(String name, String text) throws IOException {
        write(name, text);
    }

    @Override
    public void update(String copy, Pass pass, BooleanSupplier isLate) throws IOException {
        write(copy, "");
    }

    @Override
    public ApiAnswer<?> keepSnapshot(Agents agents) {
        return hasRoom ? agents.takeSnapshot(OutageSnapshot.NOWHERE) : new ApiAnswer.Refused<>(NO_ROOM, "no room");
    }

    @Override
    public void requireRoomForConsul() throws IOException {}
}

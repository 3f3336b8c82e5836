package consul.launcher.operator.recovery;

import consul.launcher.datadir.DataFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/// Consul's data directory in memory.
class MemoryFiles extends DataFiles {

    /// By name below the data directory. A copied directory is there with an empty text.
    final Map<String, String> texts;

    /// What can neither be read nor changed.
    final Set<String> broken = new HashSet<>();

    Instant idMade = Instant.EPOCH;

    MemoryFiles(Map<String, String> texts) {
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
    Optional<String> read(String name) throws IOException {
        touch(name);
        return Optional.ofNullable(texts.get(name));
    }

    @Override
    Instant writtenAt(String name) {
        return idMade;
    }

    @Override
    boolean exists(String name) throws IOException {
        touch(name);
        return texts.containsKey(name);
    }

    @Override
    void write(String name, String text, boolean durable) throws IOException {
        touch(name);
        texts.put(name, text);
    }

    @Override
    void rename(String from, String to) throws IOException {
        touch(to);
        texts.put(to, texts.getOrDefault(from, ""));
        texts.remove(from);
    }

    @Override
    void link(String from, String to) throws IOException {
        touch(to);
        if (texts.putIfAbsent(to, texts.getOrDefault(from, "")) != null) {
            throw new IOException(to + " is there");
        }
    }

    @Override
    void delete(String name) throws IOException {
        touch(name);
        texts.remove(name);
    }

    @Override
    void copyRaft(String copy, boolean last, BooleanSupplier late) throws IOException {
        write(copy, "", true);
    }
}

package consul.launcher.operator.archive;

import static consul.launcher.operator.archive.SnapshotArchive.META;
import static consul.launcher.operator.archive.SnapshotArchive.STATE;
import static consul.launcher.operator.archive.SnapshotArchive.SUMS;

import com.fasterxml.jackson.databind.node.ObjectNode;
import consul.launcher.common.json.Json;
import java.io.IOException;
import java.nio.file.Path;
import okio.BufferedSource;
import okio.GzipSource;
import okio.Okio;
import okio.Source;
import org.jspecify.annotations.Nullable;

/// Reads the state of an archive that [SnapshotArchive] has verified, and refuses a format that isn't known.
final class VerifiedArchive<T> {

    /// The only version of raft's snapshot format since Consul 0.7.
    private static final int VERSION = 1;

    interface StateVisitor<T> {
        T visit(BufferedSource state) throws IOException;
    }

    /// @param state what the visitor has made of it
    record Contents<T>(ObjectNode meta, T state) {}

    private final StateVisitor<T> visitor;

    private @Nullable ObjectNode meta;
    private @Nullable T state;

    private VerifiedArchive(StateVisitor<T> visitor) {
        this.visitor = visitor;
    }

    static <T> Contents<T> read(Path file, StateVisitor<T> visitor) throws IOException {
        var archive = new VerifiedArchive<>(visitor);
        try (BufferedSource tar = Okio.buffer(new GzipSource(Okio.source(file)))) {
            Tar.forEachFile(tar, archive::visit);
        }
        if (archive.meta == null || archive.state == null) {
            throw new UnknownFormatException("its archive lacks a file");
        }
        return new Contents<>(archive.meta, archive.state);
    }

    private void visit(String name, Source content) throws IOException {
        if (name.equals(META)) {
            meta = parseMeta(SnapshotArchive.text(Okio.buffer(content)));
        } else if (name.equals(STATE) && state == null) {
            state = visitor.visit(Okio.buffer(content));
        } else if (!name.equals(SUMS)) {
            throw new UnknownFormatException("its archive has a further file");
        }
    }

    private static ObjectNode parseMeta(String text) throws UnknownFormatException {
        if (Json.objectOrMissing(text) instanceof ObjectNode object
                && object.path("Version").asInt() == VERSION) {
            return object;
        }
        throw new UnknownFormatException("it isn't of version " + VERSION);
    }
}

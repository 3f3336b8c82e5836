package consul.launcher.operator.archive;

import static consul.launcher.operator.archive.StateReader.KEY;
import static consul.launcher.operator.archive.StateReader.PREPARED_QUERY;
import static consul.launcher.operator.archive.StateReader.SESSION;

import java.io.IOException;
import java.util.Arrays;
import java.util.stream.LongStream;
import okio.BufferedSink;
import okio.BufferedSource;
import okio.ByteString;
import org.jspecify.annotations.Nullable;

/// Copies one `state.bin` as it would be if every session had ended. The rules are those of `deleteSessionTxn` in
/// Consul's `agent/consul/state/session.go`. All other entries stay the same, byte for byte.
public final class SessionFilter {

    private final BufferedSource in;
    private final BufferedSink out;
    private final long index;

    /// The sessions with the behaviour `delete`. Only a hash of each id is kept, so that a million fit into the heap.
    private final LongStream.Builder deleting = LongStream.builder();

    /// The same, sorted; null until the first held key.
    private long @Nullable [] sortedDeleting;

    private long sessions;
    private long releasedKeys;
    private long deletedKeys;
    private long deletedQueries;

    /// What the end of the sessions has changed.
    public record Ended(long sessions, long releasedKeys, long deletedKeys, long deletedQueries) {}

    /// @param index the raft index at which the sessions end
    SessionFilter(BufferedSource in, BufferedSink out, long index) {
        this.in = in;
        this.out = out;
        this.index = index;
    }

    Ended copy() throws IOException {
        StateReader.forEachEntry(in, out, this::copyEntry);
        return new Ended(sessions, releasedKeys, deletedKeys, deletedQueries);
    }

    private void copyEntry(int kind) throws IOException {
        switch (kind) {
            case SESSION -> endSession(StateEntry.read(in));
            case KEY -> copyKey(StateEntry.read(in));
            case PREPARED_QUERY -> copyQuery(StateEntry.read(in));
            default -> {
                out.writeByte(kind);
                MessagePack.copyValue(in, out);
            }
        }
    }

    private void endSession(StateEntry session) throws IOException {
        if (sortedDeleting != null) {
            throw new UnknownFormatException("a session comes after a held key");
        }
        switch (session.text("Behavior")) {
            case "delete" -> deleting.add(hash(session.text("ID")));
            case "release" -> {}
            default -> throw new UnknownFormatException("a session's behaviour is neither release nor delete");
        }
        sessions++;
    }

    private void copyKey(StateEntry key) throws IOException {
        String session = key.text("Session");
        if (session.isEmpty()) {
            write(KEY, key);
        } else if (deletesItsKeys(session)) {
            deletedKeys++;
        } else {
            key.replace("Session", MessagePack.EMPTY_TEXT);
            // This wakes the blocking queries that wait for the lock.
            key.replace("ModifyIndex", MessagePack.number(index));
            write(KEY, key);
            releasedKeys++;
        }
    }

    private void copyQuery(StateEntry query) throws IOException {
        if (query.text("Session").isEmpty()) {
            write(PREPARED_QUERY, query);
        } else {
            deletedQueries++;
        }
    }

    private boolean deletesItsKeys(String session) {
        if (sortedDeleting == null) {
            sortedDeleting = deleting.build().toArray();
            Arrays.sort(sortedDeleting);
        }
        return Arrays.binarySearch(sortedDeleting, hash(session)) >= 0;
    }

    private void write(int kind, StateEntry entry) throws IOException {
        out.writeByte(kind);
        entry.writeTo(out);
    }

    /// Consul compares the ids of sessions without regard to case.
    private static long hash(String id) {
        ByteString digest = ByteString.encodeUtf8(id).toAsciiLowercase().sha256();
        return digest.asByteBuffer().getLong();
    }
}

package consul.launcher.operator.archive;

import static consul.launcher.operator.archive.SnapshotArchive.META;
import static consul.launcher.operator.archive.SnapshotArchive.STATE;
import static consul.launcher.operator.archive.SnapshotArchive.SUMS;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.zip.Deflater;
import okio.Buffer;
import okio.BufferedSink;
import okio.BufferedSource;
import okio.ByteString;
import okio.ForwardingSink;
import okio.GzipSink;
import okio.HashingSink;
import okio.Okio;
import okio.Sink;

/// Copies one verified snapshot in one pass, through the [SessionFilter], with another raft index and [RootsIndex].
///
/// The copy is gzip without compression, which would take longer than the restore. The state's tar header needs its
/// size, which is known only at the end. So that header is a gzip member of its own, and is overwritten then.
public final class SnapshotRewriter {

    private record State(long size, ByteString sha256, SessionFilter.Ended ended) {}

    private final long index;

    public SnapshotRewriter(long index) {
        this.index = index;
    }

    public SessionFilter.Ended copy(Path from, Path to) throws IOException {
        State copied;
        try (BufferedSink file = Okio.buffer(Okio.sink(to))) {
            file.write(stateHeader(0));
            try (BufferedSink out = gzipMember(file)) {
                VerifiedArchive.Contents<State> read = VerifiedArchive.read(from, state -> copyState(state, out));
                copied = read.state();
                writeRest(read.meta(), copied, out);
            }
        }
        try (RandomAccessFile file = new RandomAccessFile(to.toFile(), "rw")) {
            file.write(stateHeader(copied.size()));
        }
        return copied.ended();
    }

    private State copyState(BufferedSource state, BufferedSink out) throws IOException {
        Counter counter = new Counter(out);
        HashingSink hashed = HashingSink.sha256(counter);
        SessionFilter.Ended ended = RestoredState.filter(state, index, Okio.buffer(hashed));
        return new State(counter.bytes, hashed.hash(), ended);
    }

    /// Writes what follows the state. Consul takes the files in any order.
    private void writeRest(ObjectNode meta, State state, BufferedSink out) throws IOException {
        meta.put("Index", index);
        meta.put("Size", state.size());
        ByteString metaFile = ByteString.encodeUtf8(meta + "\n");
        String sums = SnapshotArchive.sumLine(metaFile.sha256().hex(), META) + "\n"
                + SnapshotArchive.sumLine(state.sha256().hex(), STATE) + "\n";

        out.write(Tar.padding(state.size()));
        Tar.writeFile(out, META, metaFile);
        Tar.writeFile(out, SUMS, ByteString.encodeUtf8(sums));
        Tar.writeEnd(out);
    }

    /// Equally long for any size.
    private static byte[] stateHeader(long size) throws IOException {
        Buffer member = new Buffer();
        try (BufferedSink out = gzipMember(member)) {
            out.write(Tar.header(STATE, size));
        }
        return member.readByteArray();
    }

    private static BufferedSink gzipMember(Sink file) {
        GzipSink gzip = new GzipSink(file);
        gzip.deflater().setLevel(Deflater.NO_COMPRESSION);
        return Okio.buffer(gzip);
    }

    private static final class Counter extends ForwardingSink {

        long bytes;

        Counter(Sink sink) {
            super(sink);
        }

        @Override
        public void write(Buffer source, long count) throws IOException {
            bytes += count;
            super.write(source, count);
        }
    }
}

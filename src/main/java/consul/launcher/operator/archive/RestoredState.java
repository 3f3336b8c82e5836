package consul.launcher.operator.archive;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import okio.BufferedSink;
import okio.BufferedSource;
import okio.Okio;

/// The `state.bin` that a restore makes of a verified snapshot, in one pass. The same snapshot and index always give
/// the same bytes.
public final class RestoredState {

    private RestoredState() {}

    /// Writes the state without its sessions, and with another [RootsIndex].
    ///
    /// @throws UnknownFormatException after a part may have been written
    public static SessionFilter.Ended write(Path archive, long index, OutputStream to) throws IOException {
        BufferedSink out = Okio.buffer(Okio.sink(to));
        return VerifiedArchive.read(archive, state -> filter(state, index, out)).state();
    }

    /// Writes the state byte for byte.
    public static void writeAsStored(Path archive, OutputStream to) throws IOException {
        var _ = VerifiedArchive.read(archive, state -> state.readAll(Okio.sink(to)));
    }

    static SessionFilter.Ended filter(BufferedSource state, long index, BufferedSink out) throws IOException {
        SessionFilter.Ended ended = new SessionFilter(state, out, index).copy();
        RootsIndex.append(out, index);
        out.emit();
        return ended;
    }
}

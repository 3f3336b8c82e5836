package consul.launcher.operator.restore;

import consul.launcher.common.files.FileErrors;
import consul.launcher.common.log.Log;
import consul.launcher.operator.archive.SessionFilter;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.archive.SnapshotRewriter;
import consul.launcher.operator.archive.UnknownFormatException;
import consul.launcher.operator.store.SnapshotName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.OptionalLong;

/// What a restore sends to Consul: a copy of a snapshot without its sessions, and with the [RestoreIndex]. The
/// unchanged snapshot would bring back locks that were released, and would turn the raft index back, which makes
/// blocking queries wait.
///
/// @param raisedIndex empty if the snapshot is sent as it is
/// @param changes how it differs from the stored snapshot, in words for the user
public record PreparedSnapshot(Path file, OptionalLong raisedIndex, String changes) {

    /// A snapshot whose format isn't understood stays as it is, with a warning.
    ///
    /// @param verified the snapshot's file, which isn't changed
    /// @param copy a temporary file
    /// @param index from the [IndexHistory]
    public static PreparedSnapshot of(SnapshotName name, Path verified, Path copy, long index, Log log)
            throws SnapshotException {
        try {
            SessionFilter.Ended ended = new SnapshotRewriter(index).copy(verified, copy);
            return new PreparedSnapshot(copy, OptionalLong.of(index), describe(ended, index));
        } catch (UnknownFormatException e) {
            log.warn(describeUnknownFormat(name, e) + ", and the raft index may go back");
            return asItIs(verified);
        } catch (IOException e) {
            throw new SnapshotException("can't write the snapshot's copy without sessions to " + copy + " ("
                    + FileErrors.describe(e) + "): set TMPDIR to a directory with room for the uncompressed state");
        }
    }

    public static PreparedSnapshot asItIs(Path verified) {
        return new PreparedSnapshot(verified, OptionalLong.empty(), "the snapshot's sessions and raft index were kept");
    }

    static String describeUnknownFormat(SnapshotName name, UnknownFormatException cause) {
        return "the format of snapshot " + name + " isn't understood (" + cause.getMessage() + "), so it is restored"
                + " as it is: locks that have ended may come back";
    }

    static String describe(SessionFilter.Ended ended, long index) {
        return "sessions ended: " + ended.sessions() + " (keys released: " + ended.releasedKeys() + ", keys deleted: "
                + ended.deletedKeys() + ", prepared queries deleted: " + ended.deletedQueries()
                + "); the raft index goes on above " + index;
    }
}

package consul.launcher.agent.data;

import java.io.IOException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// The file `launcher/caught-up`: the last time at which this server's raft log was known to have every committed
/// entry.
///
/// Formats 2 and 3 have that time in `launcher/complete`. It was based on heartbeats and may be wrong, so that file is
/// never used to limit the estimate of lost writes.
///
/// @param index the last entry that was known to be committed then
public record CaughtUpMark(Instant at, long index) {

    /// A longer time without contact counts as a gap. Every estimate of lost writes also includes this time: a follower
    /// may lack the latest entries, and a leader notices lost followers only when its lease ends, after 5 s with
    /// `raft_multiplier` 10.
    public static final Duration LAG = Duration.ofSeconds(5);

    public static final String FILE = "launcher/caught-up";

    /// Empty if the file is missing or damaged.
    public static Optional<CaughtUpMark> read(LauncherFiles files) throws IOException {
        try {
            String[] words = files.read(FILE).orElse("").split(" ", -1);
            if (words.length != 2) {
                return Optional.empty();
            }
            return Optional.of(new CaughtUpMark(Instant.parse(words[0]), Long.parseLong(words[1])));
        } catch (DataFiles.DamagedFileException | DateTimeException | NumberFormatException e) {
            return Optional.empty();
        }
    }

    /// Doesn't sync the file to disk. After a power failure the estimate of lost writes is then too high, never too
    /// low.
    public void write(LauncherFiles files) throws IOException {
        files.files().writeUnsynced(FILE, at + " " + index + "\n");
    }

    /// Whether a leader with this last index lacks entries that this server has seen committed. A later leader of the
    /// same cluster always has them, so such a leader belongs to another cluster.
    public boolean isMissingFrom(long leadersLastIndex) {
        return leadersLastIndex < index;
    }
}

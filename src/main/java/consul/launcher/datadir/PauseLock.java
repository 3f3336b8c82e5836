package consul.launcher.datadir;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The lock `launcher/pause`, which an operator holds while Consul is stopped for it. A new launcher waits for it, so
/// it never starts Consul while the operator of a killed launcher can still write to the raft directory. The kernel
/// releases the lock however its holder ends.
public final class PauseLock {

    private static final String FILE = "launcher/pause";

    private final DataFiles files;
    private @Nullable FileChannel channel;

    public PauseLock(Path data) {
        this.files = new DataFiles(data);
    }

    /// Takes the lock. Where the file can't be locked it goes on without, as the launcher does with its own lock.
    ///
    /// @return false if another process holds it
    public boolean tryTake() {
        release();
        try {
            channel = files.openForLock(FILE);
            return channel.tryLock() != null;
        } catch (IOException e) {
            return true;
        }
    }

    public void release() {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            // Nothing was written to it.
        }
    }

    /// Whether another process holds the lock. Creates nothing.
    public boolean isHeld() {
        if (!Files.exists(files.data().resolve(FILE))) {
            return false;
        }
        boolean taken = tryTake();
        release();
        return !taken;
    }
}

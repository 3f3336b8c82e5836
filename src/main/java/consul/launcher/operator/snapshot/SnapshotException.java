package consul.launcher.operator.snapshot;

import java.io.IOException;

/// A snapshot or a store of snapshots that can't be used. The message is one line for people, with the way out.
public final class SnapshotException extends IOException {

    private static final long serialVersionUID = 1;

    private final String line;
    private final boolean damaged;

    private SnapshotException(String message, boolean damaged) {
        super(message);
        this.line = message;
        this.damaged = damaged;
    }

    SnapshotException(String message) {
        this(message, false);
    }

    static SnapshotException damaged(String message) {
        return new SnapshotException(message, true);
    }

    @Override
    public String getMessage() {
        return line;
    }

    /// Whether it is the snapshot itself that is bad. Then an older one may be good.
    public boolean isDamaged() {
        return damaged;
    }
}

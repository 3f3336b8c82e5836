package consul.launcher.operator.archive;

import java.io.IOException;

/// A snapshot or a store of snapshots that can't be used. The message is one line for the user, with the remedy.
public final class SnapshotException extends IOException {

    private static final long serialVersionUID = 1;

    private final String line;
    private final String kind;
    private final boolean damaged;

    private SnapshotException(String message, String kind, boolean damaged) {
        super(message);
        this.line = message;
        this.kind = kind;
        this.damaged = damaged;
    }

    public SnapshotException(String message) {
        this(message, message);
    }

    /// @param kind see [#kind()]
    public SnapshotException(String message, String kind) {
        this(message, kind, false);
    }

    /// For a damaged file that the launcher keeps in a store beside the snapshots.
    public static SnapshotException ofDamagedText(String name) {
        return new SnapshotException(
                "the file '" + name
                        + "' in the snapshots' store is damaged: correct it, or delete it, after which the snapshots there may expire");
    }

    public static SnapshotException damaged(String message) {
        return new SnapshotException(message, message, true);
    }

    /// Overridden to declare that the message is never null.
    @Override
    public String getMessage() {
        return line;
    }

    /// The same for all requests that fail in the same way, whatever request ids or temporary files the message names.
    public String kind() {
        return kind;
    }

    /// Whether the snapshot is damaged while the store works, so that another snapshot is worth trying.
    public boolean isDamaged() {
        return damaged;
    }
}

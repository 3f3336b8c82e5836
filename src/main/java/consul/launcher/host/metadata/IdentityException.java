package consul.launcher.host.metadata;

import java.util.List;

/// The identity can't be found. The requests that led to this are in [MetadataClient#attempts].
final class IdentityException extends Exception {

    private static final long serialVersionUID = 1;

    private final transient List<String> remedies;
    private final boolean isClosed;

    IdentityException(List<String> remedies) {
        this(remedies, false);
    }

    IdentityException(List<String> remedies, boolean isClosed) {
        this.remedies = List.copyOf(remedies);
        this.isClosed = isClosed;
    }

    /// See [IdentityLookup.NotFound#isClosed].
    boolean isClosed() {
        return isClosed;
    }

    /// What to do, most likely cause first.
    List<String> remedies() {
        return remedies;
    }
}

package consul.launcher.operator.archive;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import okio.BufferedSink;
import okio.BufferedSource;
import okio.Okio;

/// An ACL token in a snapshot.
///
/// @param policies the names of its policies, as they were when the token was last written
public record SnapshotToken(String secret, String description, List<String> policies) {

    /// Shows the visitor each token, with one in memory at a time.
    ///
    /// @throws UnknownFormatException if the state isn't understood
    public static void forEachIn(Path verified, Consumer<SnapshotToken> visitor) throws IOException {
        var _ = VerifiedArchive.read(verified, state -> {
            visitTokens(state, visitor);
            return true;
        });
    }

    private static void visitTokens(BufferedSource state, Consumer<SnapshotToken> visitor) throws IOException {
        try (BufferedSink nowhere = Okio.buffer(Okio.blackhole())) {
            StateReader.forEachEntry(state, nowhere, kind -> {
                if (kind == StateReader.ACL_TOKEN) {
                    visitor.accept(of(StateEntry.read(state)));
                } else {
                    MessagePack.copyValue(state, nowhere);
                }
            });
        }
    }

    /// The fields are those of `ACLToken` in Consul's `agent/structs/acl.go`.
    private static SnapshotToken of(StateEntry entry) throws IOException {
        return new SnapshotToken(entry.text("SecretID"), entry.text("Description"), entry.textsIn("Policies", "Name"));
    }

    /// Without the secret.
    @Override
    public String toString() {
        return "SnapshotToken";
    }
}

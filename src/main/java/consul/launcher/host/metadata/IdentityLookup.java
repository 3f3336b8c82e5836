package consul.launcher.host.metadata;

import consul.launcher.common.settings.MetadataSettings;
import java.util.List;
import java.util.Set;

/// Finds out the identity of this instance, in a bounded time.
@FunctionalInterface
public interface IdentityLookup {

    /// Asks for what is wanted and nothing else; an empty set makes no request.
    Result find(MetadataSettings settings, Set<IdentityField> wanted);

    sealed interface Result {}

    record Found(Identity identity) implements Result {}

    /// @param attempts one line per request and what came back, in order
    /// @param remedies what to do about it, most likely cause first
    /// @param isClosed whether EC2's metadata is closed to this container, as opposed to a fault that passes
    record NotFound(List<String> attempts, List<String> remedies, boolean isClosed) implements Result {
        public NotFound {
            attempts = List.copyOf(attempts);
            remedies = List.copyOf(remedies);
        }
    }
}

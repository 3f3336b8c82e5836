package consul.launcher.agent.command;

import consul.launcher.agent.config.ExplicitSettings.Setting;
import consul.launcher.agent.config.Flag;
import consul.launcher.host.metadata.Identity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Derives `-node-meta`.
public record NodeMetaFlags(ConfiguredAgent agent, Identity identity, Diagnostics diagnostics) {

    /// Consul refuses to start with more keys of node metadata.
    private static final int MOST_KEYS = 64;

    /// One flag for each key that the user doesn't set; no flags if they would exceed Consul's limit.
    public List<Flag> all() {
        List<Flag> flags = new ArrayList<>();
        identity.nodeMeta().forEach((key, value) -> {
            Optional<Setting> given = agent.explicit().find("node_meta." + key);
            if (given.isPresent()) {
                diagnostics.note("-node-meta=" + key + " from metadata not passed: "
                        + given.get().overrides());
            } else {
                flags.add(Flag.of(value.origin(), "-node-meta=" + key + ":" + value.value()));
            }
        });
        if (!flags.isEmpty() && agent.explicit().nodeMetaCount() + flags.size() > MOST_KEYS) {
            diagnostics.warn("no -node-meta is derived, since Consul takes only " + MOST_KEYS + " keys: leave room for "
                    + flags.size() + " more, which a server needs for recovery and restore");
            return List.of();
        }
        return List.copyOf(flags);
    }
}

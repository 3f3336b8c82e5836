package consul.launcher.command;

import consul.launcher.config.ExplicitSettings.Setting;
import consul.launcher.config.Flag;
import consul.launcher.metadata.Identity;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Derives `-node-meta`.
public record NodeMetaFlags(AgentDefinition agent, Identity identity, Diagnostics diagnostics) {

    /// One flag for each key that the user doesn't set.
    public List<Flag> all() {
        List<Flag> flags = new ArrayList<>();
        identity.nodeMeta().forEach((key, value) -> {
            Optional<Setting> given = agent.explicit().find("node_meta." + key);
            if (given.isPresent()) {
                diagnostics.note("-node-meta=" + key + " from metadata not passed: "
                        + given.get().by());
            } else {
                flags.add(Flag.of(value.origin(), "-node-meta=" + key + ":" + value.value()));
            }
        });
        return flags;
    }
}

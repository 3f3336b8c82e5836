package consul.launcher.agent.command;

import consul.launcher.agent.config.Flag;
import consul.launcher.common.variable.Sourced;
import consul.launcher.host.metadata.Identity;
import java.util.List;
import java.util.Optional;

/// Derives `-node` and `-node-id`.
///
/// @param keptName the node name in the agent's data directory, which takes precedence over the name from metadata
record NodeFlags(ConfiguredAgent agent, Identity identity, Host host, Optional<Sourced<String>> keptName) {

    List<Flag> name() {
        Optional<Sourced<String>> name = keptName.or(identity::nodeName);
        if (name.isEmpty()) {
            return List.of();
        }
        return List.of(Flag.of(name.get().origin(), "-node=" + name.get().value()));
    }

    /// A stable node id for a client without data. Consul would generate a new id, which the cluster refuses while the
    /// old node of that name still seems alive. A server gets no derived id: its id is its vote in raft, and it
    /// must not keep that vote without its data.
    List<Flag> id() {
        boolean hasData = host.hasNodeId() || keptName.isPresent();
        if (agent.isServer() || hasData || identity.nodeName().isEmpty()) {
            return List.of();
        }
        Sourced<String> name = identity.nodeName().get();
        return List.of(Flag.of(name.origin(), "-node-id=" + nodeId(name.value())));
    }

    /// A UUID of the hexadecimal digits of an instance's or a task's id, repeated until there are enough.
    static String nodeId(String name) {
        String digits = name.replaceFirst("^i-", "").replace("-", "");
        return digits.repeat(32).replaceFirst("(.{8})(.{4})(.{4})(.{4})(.{12}).*", "$1-$2-$3-$4-$5");
    }
}

package consul.launcher.agent.command;

import consul.launcher.agent.config.Addresses;
import consul.launcher.agent.config.ConsulOption;
import consul.launcher.agent.config.ExplicitSettings.Setting;
import consul.launcher.agent.config.Flag;
import consul.launcher.agent.config.JoinString;
import consul.launcher.common.settings.AgentSettings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Origin;
import consul.launcher.common.variable.Sourced;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.NetworkMode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Derives `-retry-join` and `-retry-interval`.
///
/// @param advertised the agent's advertise address or a template for it; empty if Consul chooses the address
/// @param foundServers the server addresses that the launcher looked up for Consul
record JoinFlags(
        ConfiguredAgent agent,
        Identity identity,
        String advertised,
        Sourced<List<String>> foundServers,
        Diagnostics diagnostics) {

    List<Flag> byTag() {
        if (agent.variables().tag().isEmpty()) {
            return List.of();
        }
        AgentSettings.Tag tag = agent.variables().tag().get();
        noteWildcards(tag);
        warnOfTaskAddress();
        boolean isIpv6 = advertised.contains(":") && !advertised.contains("{{");
        String search = JoinString.of(tag, isIpv6 ? "public_v6" : "private_v4");
        String source = "TAG_KEY and TAG_VALUE";
        Optional<Sourced<String>> region = agent.variables().region().or(identity::region);
        if (region.isPresent()) {
            search += " region=" + JoinString.quoted(region.get().value());
            source += ", region by " + region.get().origin().describe();
        } else {
            diagnostics.note("the -retry-join by tag names no region: Consul asks the metadata service for it");
        }
        return List.of(Flag.of(Origin.variable(source), "-retry-join", search));
    }

    List<Flag> byList() {
        return join(agent.variables().retryJoin(), Variables.CONSUL_RETRY_JOIN.origin());
    }

    List<Flag> byFoundServers() {
        return join(foundServers.value(), foundServers.origin());
    }

    /// Consul waits 30 s after a failed join. A plain address can be retried much more often than a cloud API.
    List<Flag> retryInterval() {
        if (!joinsAddressesOnly()) {
            return List.of();
        }
        return List.of(Flag.of(Origin.byDefault("retries a failed join sooner"), "-retry-interval=2s"));
    }

    /// The note for an overridden tag; none if it isn't set.
    List<String> unusedTag() {
        AgentSettings variables = agent.variables();
        boolean isSet = variables.isSet(Variables.TAG_KEY) || variables.isSet(Variables.TAG_VALUE);
        return isSet ? List.of("-retry-join by TAG_KEY and TAG_VALUE not passed") : List.of();
    }

    /// The note for an overridden `CONSUL_RETRY_JOIN`; none if it isn't set.
    List<String> unusedList() {
        boolean isSet = agent.variables().isSet(Variables.CONSUL_RETRY_JOIN);
        return isSet ? List.of("-retry-join by CONSUL_RETRY_JOIN not passed") : List.of();
    }

    private void noteWildcards(AgentSettings.Tag tag) {
        if (tag.isPattern()) {
            diagnostics.note(
                    "TAG_VALUE is a pattern: every instance that it matches counts as a server of this cluster");
        }
    }

    private void warnOfTaskAddress() {
        boolean hasTaskAddress = identity.networkMode() == NetworkMode.AWSVPC && !advertised.contains(":");
        if (agent.isServer() && agent.joinsByTagOnly() && hasTaskAddress) {
            diagnostics.warn(
                    "in awsvpc mode a server has an address of its own, but TAG_KEY and TAG_VALUE lead other agents to"
                            + " its instance's address: use host mode, or put a DNS name of the servers in "
                            + Variables.CONSUL_RETRY_JOIN);
        }
    }

    /// Leaves out the agent's own addresses: joining itself counts as success for Consul, and ends its retries.
    private List<Flag> join(List<String> entries, Origin origin) {
        List<Flag> flags = new ArrayList<>();
        for (String entry : entries) {
            if (isOwn(entry)) {
                diagnostics.note("-retry-join " + entry + " not passed: it is this agent's own address");
            } else {
                flags.add(Flag.of(origin, "-retry-join", Addresses.bracketed(entry)));
            }
        }
        return flags;
    }

    private boolean isOwn(String entry) {
        String port = Integer.toString(agent.explicit().gossipPort());
        return Addresses.isOwn(entry, Addresses.own(agent.explicit(), identity), port);
    }

    private boolean joinsAddressesOnly() {
        if (agent.joinsByTag()) {
            return false;
        }
        List<String> entries = new ArrayList<>(foundServers.value());
        if (!agent.explicit().has(ConsulOption.RETRY_JOIN)) {
            entries.addAll(agent.variables().retryJoin());
        }
        entries.removeIf(this::isOwn);
        for (Setting given : agent.explicit().retryJoin()) {
            entries.add(given.value());
        }
        return !entries.isEmpty() && entries.stream().noneMatch(JoinString::isOne);
    }
}

package consul.launcher.command;

import consul.launcher.command.ExplicitSettings.Setting;
import consul.launcher.config.AgentSettings;
import consul.launcher.config.Origin;
import consul.launcher.config.Sourced;
import consul.launcher.metadata.Identity;
import consul.launcher.metadata.NetworkMode;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Derives `-retry-join` and `-retry-interval`.
final class JoinFlags {

    /// Consul waits 30 s after a failed join. An address can be tried much more often, unlike a cloud's API.
    private static final String QUICK_RETRY = "-retry-interval=2s";

    private final AgentSettings settings;
    private final ExplicitSettings explicit;
    private final Identity identity;
    private final Diagnostics diagnostics;
    private final List<Flag> flags = new ArrayList<>();

    JoinFlags(AgentSettings settings, ExplicitSettings explicit, Identity identity, Diagnostics diagnostics) {
        this.settings = settings;
        this.explicit = explicit;
        this.identity = identity;
        this.diagnostics = diagnostics;
    }

    /// @param advertised the agent's address or a template for it; empty if Consul chooses one
    /// @param foundServers the addresses that the launcher found by the tag in Consul's place
    List<Flag> derive(AgentRole role, String advertised, List<String> foundServers) {
        Optional<Setting> given = explicit.insteadOf(AgentSettings.RETRY_JOIN);
        if (given.isPresent()) {
            noteUnusedVariables(given.get());
        } else {
            settings.tag().ifPresent(tag -> joinByTag(tag, advertised));
            warnOfTaskAddress(role, advertised);
            join(settings.retryJoin(), Origin.variable(AgentSettings.RETRY_JOIN));
        }
        join(foundServers, Origin.metadata("EC2 API, by the servers' tag"));
        if (explicit.isComplete() && !Discovery.hasOwnPace(explicit) && joinsAddressesOnly()) {
            flags.add(Flag.of(Origin.byDefault("a join by address is retried soon"), QUICK_RETRY));
        }
        return flags;
    }

    private void noteUnusedVariables(Setting given) {
        if (settings.isSet(AgentSettings.TAG_KEY) || settings.isSet(AgentSettings.TAG_VALUE)) {
            diagnostics.note("-retry-join by TAG_KEY and TAG_VALUE not passed: " + given.by());
        }
        if (settings.isSet(AgentSettings.RETRY_JOIN)) {
            diagnostics.note("-retry-join by CONSUL_RETRY_JOIN not passed: " + given.by());
        }
    }

    private void joinByTag(AgentSettings.Tag tag, String advertised) {
        if (tag.value().contains("*") || tag.value().contains("?")) {
            diagnostics.warn(
                    "* and ? in TAG_VALUE are no wildcards, so only instances with exactly that value are joined: for a"
                            + " pattern, add a provider=aws string to " + AgentSettings.RETRY_JOIN);
        }
        boolean isIpv6 = advertised.contains(":") && !advertised.contains("{{");
        String value = JoinString.of(tag, isIpv6 ? "public_v6" : "private_v4");
        String variables = "TAG_KEY and TAG_VALUE";
        Optional<Sourced<String>> region = settings.region().or(identity::region);
        if (region.isPresent()) {
            value += " region=" + JoinString.quoted(region.get().value());
            variables += ", region by " + region.get().origin().describe();
        } else {
            diagnostics.note("the -retry-join by tag names no region: Consul asks the metadata service for it");
        }
        flags.add(Flag.of(Origin.variable(variables), "-retry-join", value));
    }

    private void warnOfTaskAddress(AgentRole role, String advertised) {
        boolean joinsByTagOnly =
                settings.tag().isPresent() && settings.retryJoin().isEmpty();
        boolean hasTaskAddress = identity.networkMode() == NetworkMode.AWSVPC && !advertised.contains(":");
        if (role == AgentRole.SERVER && joinsByTagOnly && hasTaskAddress) {
            diagnostics.warn(
                    "in awsvpc mode a server has an address of its own, and TAG_KEY and TAG_VALUE lead others to"
                            + " its instance's: use host mode, or a name that leads to the servers in "
                            + AgentSettings.RETRY_JOIN);
        }
    }

    /// Leaves out the agent's own addresses: joining itself counts as success for Consul, and ends its retries.
    private void join(List<String> entries, Origin origin) {
        String port = explicit.value("-serf-lan-port", "ports.serf_lan").orElse("8301");
        Set<InetAddress> own = Addresses.own(explicit, identity);
        for (String entry : entries) {
            if (Addresses.isOwn(entry, own, port)) {
                diagnostics.note("-retry-join " + entry + " not passed: it is this agent's own address");
            } else {
                flags.add(Flag.of(origin, "-retry-join", Addresses.bracketed(entry)));
            }
        }
    }

    private boolean joinsAddressesOnly() {
        List<String> entries = new ArrayList<>();
        explicit.retryJoin().forEach(entry -> entries.add(entry.value()));
        flags.forEach(flag -> entries.add(flag.words().getLast()));
        return !entries.isEmpty() && entries.stream().noneMatch(JoinString::isOne);
    }
}

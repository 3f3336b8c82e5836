package consul.launcher.start.plan;

import consul.launcher.agent.command.Diagnostics;
import consul.launcher.common.variable.Origin;
import consul.launcher.common.variable.Sourced;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The addresses that Consul joins in addition to its own search by tag.
///
/// @param obstacle why that search fails; empty if it works, or if the agent doesn't depend on it
public record PassedServers(Sourced<List<String>> addresses, Optional<CloudAutoJoin.SearchObstacle> obstacle) {

    public static final PassedServers NONE =
            new PassedServers(new Sourced<>(List.of(), Origin.byDefault("no search")), Optional.empty());

    public PassedServers withAddresses(List<String> others, Origin origin) {
        return new PassedServers(new Sourced<>(others, origin), obstacle);
    }

    /// Whether Consul depends on addresses, and there are none.
    public boolean areMissing() {
        return obstacle.isPresent() && addresses.value().isEmpty();
    }

    /// Whether Consul goes straight to these addresses, since its own search fails at once.
    public boolean areTriedAtOnce() {
        return obstacle.filter(CloudAutoJoin.SearchObstacle::failsAtOnce).isPresent() && !areMissing();
    }

    /// Keeps the earlier addresses if this search has found none.
    public PassedServers orAddressesOf(PassedServers earlier) {
        return addresses.value().isEmpty() ? new PassedServers(earlier.addresses(), obstacle) : this;
    }

    /// Whether Consul would get the same addresses, in any order, and the same variables.
    public boolean isSameStartAs(PassedServers other) {
        return Set.copyOf(addresses.value()).equals(Set.copyOf(other.addresses().value()))
                && environment().equals(other.environment());
    }

    /// The variables for Consul. Without addresses its own search is left alone, since that is its only chance.
    public Map<String, String> environment() {
        return obstacle.filter(_ -> !areMissing())
                .map(CloudAutoJoin.SearchObstacle::environment)
                .orElse(Map.of());
    }

    void explain(Diagnostics diagnostics) {
        if (obstacle.isEmpty()) {
            return;
        }
        String why = obstacle.get().text();
        if (areMissing()) {
            diagnostics.warn(why + ", and the launcher found no server either: see consul-launcher doctor");
        } else {
            diagnostics.note(why + ", so the launcher passes the addresses that it found");
        }
        environment()
                .forEach((name, value) ->
                        diagnostics.note("Consul gets " + name + "=" + value + ", so that its search doesn't wait"));
    }
}

package consul.launcher.start.plan;

import consul.launcher.agent.command.Diagnostics;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Origin;
import consul.launcher.common.variable.Sourced;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// The addresses that Consul joins in addition to its own search by tag.
///
/// @param obstacle why that search fails; empty if it works, or if the agent doesn't depend on it
/// @param needsDualStack whether that search must be told to ask EC2's dual-stack endpoint
public record PassedServers(
        Sourced<List<String>> addresses, Optional<CloudAutoJoin.SearchObstacle> obstacle, boolean needsDualStack) {

    public static final PassedServers NONE = new PassedServers(
            new Sourced<>(List.of(), Origin.byDefault("no search")), Optional.empty(), /* needsDualStack= */ false);

    private static final String DUAL_STACK = Variables.AWS_USE_DUALSTACK_ENDPOINT.name();

    /// For a Consul whose search works once it is told to ask the dual-stack endpoint.
    static final PassedServers BY_DUAL_STACK =
            new PassedServers(NONE.addresses(), Optional.empty(), /* needsDualStack= */ true);

    static PassedServers beforeSearch(Optional<CloudAutoJoin.SearchObstacle> obstacle) {
        return new PassedServers(NONE.addresses(), obstacle, /* needsDualStack= */ false);
    }

    public PassedServers withAddresses(List<String> others, Origin origin) {
        return new PassedServers(new Sourced<>(others, origin), obstacle, needsDualStack);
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
        return addresses.value().isEmpty() ? new PassedServers(earlier.addresses(), obstacle, needsDualStack) : this;
    }

    /// Whether Consul would get the same addresses, in any order, and the same variables.
    public boolean isSameStartAs(PassedServers other) {
        return Set.copyOf(addresses.value()).equals(Set.copyOf(other.addresses().value()))
                && environment().equals(other.environment());
    }

    /// The variables for Consul. Without addresses its own search isn't ended, since that is its only chance.
    public Map<String, String> environment() {
        if (needsDualStack) {
            return Map.of(DUAL_STACK, "true");
        }
        return obstacle.filter(_ -> !areMissing())
                .map(CloudAutoJoin.SearchObstacle::environment)
                .orElse(Map.of());
    }

    void explain(Diagnostics diagnostics) {
        if (needsDualStack) {
            diagnostics.note(
                    "Consul gets " + DUAL_STACK + "=true, since EC2's usual endpoint can't be reached without IPv4");
        }
        if (obstacle.isEmpty()) {
            return;
        }
        String why = obstacle.get().text();
        if (areMissing()) {
            diagnostics.warn(why + ", and the launcher found no server either: see 'consul-launcher doctor'");
        } else {
            diagnostics.note(why + ", so the launcher passes the addresses that it found");
        }
        environment()
                .forEach((name, value) ->
                        diagnostics.note("Consul gets " + name + "=" + value + ", so that its search doesn't wait"));
    }
}

package consul.launcher.watch.catalog;

import consul.launcher.agent.api.CatalogClient.Entry;
import consul.launcher.agent.api.CatalogClient.LocalNode;
import consul.launcher.agent.api.CatalogClient.SerfHealth;
import consul.launcher.watch.catalog.Difference.Kind;
import java.util.Collections;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// One look at an agent and at the catalog's entry for its node.
///
/// @param services the ids of the agent's services
/// @param changing the services that were registered or removed during the look, and so can't be compared
/// @param entry empty if the catalog lacks the node
/// @param serfHealth empty if the catalog lacks the node or that check
public record CatalogObservation(
        LocalNode node,
        Set<String> services,
        Set<String> changing,
        Optional<Entry> entry,
        Optional<SerfHealth> serfHealth) {

    /// The leader registers it for each server.
    private static final String SERVICE_OF_SERVERS = "consul";

    public boolean matches() {
        return differences().isEmpty();
    }

    Set<Difference> differences() {
        if (entry.isEmpty()) {
            // A missing node counts as a missing `serfHealth`: the leader registers both together.
            return Set.of(Difference.SERF_HEALTH);
        }
        // The id is empty if the node was last registered without one.
        String id = entry.get().nodeId();
        if (!id.isEmpty() && !id.equalsIgnoreCase(node.id())) {
            return Set.of(new Difference(Kind.NODE_ID, id));
        }
        Set<Difference> found = new HashSet<>();
        if (serfHealth.filter(SerfHealth::passes).isEmpty()) {
            found.add(Difference.SERF_HEALTH);
        }
        Set<String> registered = entry.get().services();
        onlyIn(services, registered).forEach(service -> found.add(new Difference(Kind.MISSING_SERVICE, service)));
        onlyIn(registered, services).forEach(service -> found.add(new Difference(Kind.LEFTOVER_SERVICE, service)));
        return Collections.unmodifiableSet(found);
    }

    /// Whether the catalog lacks the node, or a service of the agent.
    boolean catalogLacksSomething() {
        return entry.isEmpty() || has(Kind.MISSING_SERVICE);
    }

    boolean has(Kind kind) {
        return differences().stream().anyMatch(difference -> difference.kind() == kind);
    }

    /// The same observation, with a second answer of the agent, given after the catalog's. A service that is in
    /// only one of the agent's two answers counts as changing.
    CatalogObservation confirmedBy(LocalNode laterNode, Set<String> laterServices) {
        Set<String> changed = new HashSet<>(onlyIn(services, laterServices));
        changed.addAll(onlyIn(laterServices, services));
        return new CatalogObservation(laterNode, services, changed, entry, serfHealth);
    }

    private Set<String> onlyIn(Set<String> these, Set<String> others) {
        return these.stream()
                .filter(id -> !others.contains(id) && !changing.contains(id) && !id.equals(SERVICE_OF_SERVERS))
                .collect(Collectors.toSet());
    }

    /// Whether `serfHealth` has failed at some time since the node was registered.
    public boolean hasFailedBefore() {
        return serfHealth
                .filter(check -> check.modifyIndex() != check.createIndex())
                .isPresent();
    }
}

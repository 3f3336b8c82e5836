package consul.launcher.watch.catalog;

import consul.launcher.common.log.Docs;
import consul.launcher.common.text.Names;
import consul.launcher.common.variable.Problem;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// One way in which the catalog's entry for a node differs from its agent.
///
/// @param id the service's id, or the node id in the catalog; empty for `serfHealth`
record Difference(Kind kind, String id) {

    static final Difference SERF_HEALTH = new Difference(Kind.SERF_HEALTH, "");

    private static final int MAX_NAMED_IDS = 3;

    /// An earlier kind can cause the later ones.
    enum Kind {
        NODE_ID,
        /// The check fails, or the catalog lacks it or the whole node.
        SERF_HEALTH,
        LEFTOVER_SERVICE,
        MISSING_SERVICE
    }

    /// The differences of the first kind in words, with the likely remedy.
    static Optional<Problem> describe(Set<Difference> differences, CatalogObservation seen) {
        if (differences.isEmpty()) {
            return Optional.empty();
        }
        Kind first = Collections.min(differences.stream().map(Difference::kind).toList());
        List<String> ids = differences.stream()
                .filter(each -> each.kind == first)
                .map(Difference::id)
                .sorted()
                .toList();
        Problem detail = describe(first, Names.first(MAX_NAMED_IDS, ids), seen);
        return Optional.of(new Problem(
                "the catalog doesn't match this agent: the node " + seen.node().name() + " " + detail.what(),
                detail.remedy() + "; see " + Docs.troubleshooting("a-service-is-missing-or-wont-go-away")));
    }

    private static Problem describe(Kind kind, String ids, CatalogObservation seen) {
        return switch (kind) {
            case NODE_ID ->
                new Problem(
                        "has another node id there (" + ids + "), so this agent can register nothing",
                        "if another agent has this name, give each its own; otherwise, on a client, run 'consul leave' and start it again (a kill doesn't help); on a server, deregister the node from the catalog");
            case SERF_HEALTH -> describeSerfHealth(seen);
            case LEFTOVER_SERVICE ->
                new Problem(
                        "has services there that the agent doesn't have (" + ids + ")",
                        "if a program registers them through the catalog, make it use this agent's API, or a node name that no agent has; with ACLs, check that the agent token exists, and may write this node and read its services: replace the token, widen its policy, or give -node a name that it covers; a restart alone doesn't help");
            case MISSING_SERVICE ->
                new Problem(
                        "lacks services there that the agent has (" + ids + ")",
                        "with ACLs, check that the agent token exists and may write this node, and that each service's token exists and may write that service; a restart alone doesn't help");
        };
    }

    private static Problem describeSerfHealth(CatalogObservation seen) {
        if (seen.entry().isPresent() && seen.serfHealth().isPresent()) {
            return new Problem(
                    "keeps failing its check serfHealth, so lookups miss its services",
                    "if it is too busy to answer gossip, give it more CPU or memory; otherwise open or map its gossip port (8301, TCP and UDP) at the address that it advertises; if Consul has logged a name conflict, restart this agent");
        }
        return new Problem(
                (seen.entry().isEmpty() ? "is missing there" : "has no check serfHealth there")
                        + ", as after a name conflict",
                "restart this agent, and give each task a node name of its own");
    }
}

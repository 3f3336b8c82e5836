package consul.launcher.testkit;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.CatalogClient.Entry;
import consul.launcher.agent.api.CatalogClient.LocalNode;
import consul.launcher.agent.api.CatalogClient.SerfHealth;
import consul.launcher.watch.catalog.CatalogObservation;
import java.util.Optional;
import java.util.Set;

/// An agent and its entry in the catalog, which match until a test changes them.
public final class FakeCatalog {

    private static final String OWN_ID = "own";

    public int members = 4;
    public boolean isDenied;
    public boolean hasNode = true;
    public boolean hasSerfHealth = true;
    public String nodeId = OWN_ID;
    public Set<String> local = Set.of();
    public Set<String> registered = Set.of();

    /// How many observations were made.
    public int observed;

    private SerfHealth check = new SerfHealth(true, 1, 1);

    public void setPassing(boolean passes) {
        if (passes != check.passes()) {
            check = new SerfHealth(passes, check.createIndex(), check.modifyIndex() + 1);
        }
    }

    public void repair() {
        hasNode = true;
        hasSerfHealth = true;
        nodeId = OWN_ID;
        local = Set.of();
        registered = Set.of();
        setPassing(true);
    }

    public ApiAnswer<CatalogObservation> observe() {
        observed++;
        if (isDenied) {
            return new ApiAnswer.Denied<>("a rule");
        }
        return new ApiAnswer.Ok<>(new CatalogObservation(
                new LocalNode("web", OWN_ID, members, /* hasAcls= */ false),
                local,
                Set.of(),
                Optional.of(new Entry(nodeId, registered, /* isFiltered= */ false))
                        .filter(_ -> hasNode),
                Optional.of(check).filter(_ -> hasNode && hasSerfHealth)));
    }
}

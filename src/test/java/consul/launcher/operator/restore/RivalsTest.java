package consul.launcher.operator.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.operator.restore.RaftSeed.Self;
import consul.launcher.operator.store.StoreOwner;
import consul.launcher.operator.store.StoreOwner.Server;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Each test changes one fact of a staging cluster that could restore production's snapshots too.
final class RivalsTest {

    private static final Set<String> PRODUCTION = Set.of("tag:production", "region:eu-west-1");
    private static final Set<String> STAGING = Set.of("tag:staging", "region:eu-west-1");

    private static final Server OWN = server("i-00000001", "10.0.0.1:8300");

    private Server other = server("i-00000002", "10.0.0.2:8300");
    private String datacenter = "dc1";
    private Optional<StoreOwner> owner = Optional.empty();
    private boolean isLost;

    @Test
    void countsALivingServerOfAnotherClusterAtAStoreWithoutAnOwner() {
        assertEquals(List.of("i-00000002"), rivals());
    }

    @Test
    void countsItWhereTheOwnerHadNoTag() {
        owner = ownerWith(Set.of("region:eu-west-1"));

        assertEquals(List.of("i-00000002"), rivals());
    }

    @Test
    void countsItAtTheSameAddressInAnotherNetwork() {
        other = server("i-00000002", OWN.address());

        assertEquals(List.of("i-00000002"), rivals());
    }

    @Test
    void leavesItOutWhereTheOwnerHadAnotherTag() {
        owner = ownerWith(PRODUCTION);

        assertEquals(List.of(), rivals());
    }

    @Test
    void leavesOutAServerOfAnotherDatacenter() {
        datacenter = "dc2";

        assertEquals(List.of(), rivals());
    }

    @Test
    void leavesOutAServerOutsideEc2() {
        other = server("laptop", "10.0.0.2:8300");

        assertEquals(List.of(), rivals());
    }

    @Test
    void leavesOutAServerThatIsLost() {
        isLost = true;

        assertEquals(List.of(), rivals());
    }

    @Test
    void leavesOutAServerInWhosePlaceOneOfThisClusterRuns() {
        other = new Server("earlier-id", OWN.instance(), OWN.address(), Optional.empty());

        assertEquals(List.of(), rivals());
    }

    private List<String> rivals() {
        RestoreNote own = RestoreNote.first(new Self(OWN, "dc1", "2.1.1"), PRODUCTION);
        RestoreNote note = RestoreNote.first(new Self(other, datacenter, "2.1.1"), STAGING);
        return new Rivals(List.of(own), owner, _ -> isLost).among(List.of(note));
    }

    private static Optional<StoreOwner> ownerWith(Set<String> scope) {
        return Optional.of(StoreOwner.of("cluster", Instant.EPOCH, List.of(), scope, Duration.ofHours(1)));
    }

    private static Server server(String instance, String address) {
        return new Server("id-of-" + instance, instance, address, Optional.empty());
    }
}

package consul.launcher.operator.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.operator.task.Decision;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SnapshotPolicyTest {

    /// An empty id or owner is none.
    @ParameterizedTest
    @CsvSource({
        "dc1, 59, own, own, Wait",
        "dc1, 60, own, own, Do",
        "dc2, 1, own, own, Do",
        "dc1, 60, own, , Do",
        "dc1, 60, , , Do",
        "dc1, 60, own, other, Blocked",
        "dc1, 60, , other, Blocked"
    })
    void savesOnceAnIntervalAndOnlyIntoItsOwnStore(
            String datacenter, int ageMinutes, @Nullable String id, @Nullable String owner, String expected) {
        Instant now = LostClusterWorld.NOW;
        List<StoredSnapshot> snapshots = List.of(LostClusterWorld.snapshot(datacenter, Duration.ofMinutes(ageMinutes)));
        Optional<ClusterMarker> marker = Optional.ofNullable(owner).map(name -> new ClusterMarker(name, now, Set.of()));
        SnapshotPolicy.Facts facts = new SnapshotPolicy.Facts(now, "dc1", snapshots, Optional.ofNullable(id), marker);

        Decision<?> decision = SnapshotPolicy.scheduled(facts, Duration.ofHours(1));

        assertEquals(expected, decision.getClass().getSimpleName());
    }
}

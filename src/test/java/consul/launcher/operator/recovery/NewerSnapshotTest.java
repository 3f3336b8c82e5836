package consul.launcher.operator.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A recovery in mode `auto` beside the snapshot store. The survivor's log ends at index 100.
final class NewerSnapshotTest {

    private final Outage it = new Outage();
    private final InProcessLauncher launcher = it.calm(it.launcher());

    /// An old snapshot with a higher index is another cluster's, or is from before an earlier recovery.
    @ParameterizedTest
    @CsvSource({"101, 1, false", "100, 1, true", "5000, -60, true"})
    void appliesNoPlanThatLosesWhatASnapshotHas(long index, int secondsAfterLoss, boolean applies) {
        var snapshot = new NewerSnapshotSearch.Entry("the.snap", it.now.plusSeconds(secondsAfterLoss), index);
        it.store = _ -> List.of(snapshot);
        it.lose();

        assertEquals(applies, it.pollUntil(launcher, it::hasLeader));
        assertEquals(!applies, it.said.has("consul-launcher snapshot restore the.snap"), it.said::toString);
    }

    @Test
    void recoversAndSaysSoIfTheStoreCannotBeRead() {
        it.store = _ -> {
            throw new IOException("S3 is away");
        };
        it.lose();

        assertTrue(it.pollUntil(launcher, it::hasLeader));
        assertTrue(it.said.has("whether a snapshot is newer than the voter's log: S3 is away"), it.said::toString);
    }
}

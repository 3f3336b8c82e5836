package consul.launcher.operator.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.StateClient;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Environment;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.store.FileSnapshotStore;
import consul.launcher.operator.store.HeldSnapshots;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.StoreOwner;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.MockServers;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.testkit.TaggedInstances;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A cluster takes a store that lacks the file `cluster`.
final class OwnerlessStoreTest {

    private static final Instant NOW = Instant.parse("2026-12-17T12:00:00Z");
    private static final SnapshotName EARLIER =
            new SnapshotName(NOW.minusSeconds(3600), "dc1", 1000, "1.8.7", "0123456789abcdef");

    @TempDir
    private Path directory;

    @AutoClose
    private final FakeAgent agent = new FakeAgent("1", 1);

    private final RecordedLog log = new RecordedLog();

    @ParameterizedTest
    @CsvSource({"false, true, true", "true, true, false", "false, false, false"})
    void holdsItsSnapshotsIfTheClusterHasNoId(boolean hasId, boolean hasSnapshot, boolean isHeld) throws IOException {
        agent.ip = "127.0.0.1";
        agent.configuration = List.of(agent.asVoter());
        agent.members = List.of(agent.as(Member.Status.ALIVE));
        agent.next.put("/v1/kv/" + StateClient.CLUSTER_ID + "?cas=0", MockServers.reply(200, "true"));
        if (hasId) {
            agent.keys.put(StateClient.CLUSTER_ID, "own");
        }
        if (hasSnapshot) {
            Files.createFile(directory.resolve(EARLIER.toString()));
        }
        TaggedInstances ec2 = () -> AwsFailure.incomplete("not asked");
        var store = new FileSnapshotStore(directory);
        Settings settings = Settings.read(new Environment(Map.of("CONSUL_SNAPSHOT_URL", "file://" + directory)));

        new StoreOwnership(agent.open(), store, settings, ec2, () -> NOW, log.log()).take(store.list());

        assertTrue(StoreOwner.read(store).isPresent());
        assertEquals(isHeld, HeldSnapshots.read(store).holds(EARLIER, NOW));
        assertEquals(isHeld, log.has("keeps them for 7 days"), log::toString);
    }
}

package consul.launcher.operator.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.StateClient;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Environment;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.schedule.StoreOwnership;
import consul.launcher.operator.store.FileSnapshotStore;
import consul.launcher.operator.store.SnapshotStore;
import consul.launcher.operator.store.StoreOwner;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.MockServers;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.testkit.TaggedInstances;
import java.io.IOException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The cluster changes between two requests of a round.
final class NewClusterRacesTest {

    @AutoClose
    private final FakeAgent agent = new FakeAgent("1", 1);

    @Test
    void takesNoClientThatJoinsJustNowForData() throws IOException {
        Member self = agent.as(Member.Status.ALIVE);
        Member client = new Member("client", "10.0.0.9", 8301, Member.Status.ALIVE, Map.of());
        agent.members = List.of(self);
        agent.keys.put("/v1/catalog/nodes", "[{\"Node\": \"client\"}, {\"Node\": \"external\"}]");
        agent.onAsked = question -> {
            if (question.startsWith("/v1/catalog/nodes")) {
                agent.members = List.of(self, client);
            }
        };

        assertEquals(Set.of("external"), new ExistingData(agent.open()).nodesWithoutAgent());
    }

    @Test
    void marksTheStoreWithTheIdThatWasWrittenFirst(@TempDir Path directory) throws IOException {
        agent.isServer = false;
        agent.members = List.of(agent.as(Member.Status.ALIVE));
        agent.next.put("/v1/kv/" + StateClient.CLUSTER_ID + "?cas=0", MockServers.reply(200, "false"));
        agent.onAsked = question -> {
            if (question.startsWith("PUT")) {
                agent.keys.put(StateClient.CLUSTER_ID, "first");
            }
        };
        SnapshotStore store = new FileSnapshotStore(directory);

        Settings settings = Settings.read(new Environment(Map.of()));
        TaggedInstances ec2 = () -> AwsFailure.incomplete("not asked");

        new StoreOwnership(agent.open(), store, settings, ec2, InstantSource.system(), new RecordedLog().log())
                .take(List.of());

        assertEquals("first", StoreOwner.read(store).orElseThrow().marker().id());
    }
}

package consul.launcher.operator.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.StateClient;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Environment;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.aws.Ec2Instances;
import consul.launcher.operator.store.FileSnapshotStore;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.testkit.TaggedInstances;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The account in a store's file `cluster`, and what it proves once EC2 has forgotten the recorded instances.
final class StoreOwnershipTest {
    private static final String ACCOUNT = "111122223333";

    @AutoClose
    private final FakeAgent first = FakeAgent.at("1", "127.0.0.1", 0);

    @AutoClose
    private final FakeAgent second = FakeAgent.at("2", "127.0.0.1", 0);

    @TempDir
    private Path directory;

    private final Map<String, String> variables = new HashMap<>(Map.of("TAG_KEY", "Role", "TAG_VALUE", "consul"));
    private Instant now = Instant.parse("2027-01-04T08:00:00Z");
    private DescribeInstancesResult ec2 = new Instances(List.of(running(first, ACCOUNT)));
    private int ec2Requests;

    @ParameterizedTest
    @CsvSource({"111122223333, consul, true", "444455556666, consul, false", "111122223333, staging, false"})
    void takesAForgottenClusterForLostOnlyInItsAccountAndWithItsTag(String account, String tag, boolean isLost)
            throws IOException {
        saveAndWait70Minutes();
        variables.put("TAG_VALUE", tag);
        ec2 = new Instances(List.of(running(second, account)));

        assertEquals(isLost, ownership(second).mayWrite());
    }

    /// The owner may have moved to that instance since it last wrote to the store.
    @ParameterizedTest
    @CsvSource({"RUNNING, false", "STOPPED, false", "TERMINATED, true"})
    void waitsForAQuietStoreWhileAStrangerWithTheTagCouldHoldData(State state, boolean isLost) throws IOException {
        saveAndWait70Minutes();
        ec2 = new Instances(List.of(running(second, ACCOUNT), Ec2Instances.at("i-00000009", state)));

        assertEquals(isLost, ownership(second).mayWrite());
    }

    @Test
    void waitsForAQuietStoreIfTheFileNamesNoAccount() throws IOException {
        ec2 = AwsFailure.incomplete("denied");
        saveAndWait70Minutes();
        ec2 = new Instances(List.of(running(second, ACCOUNT)));

        assertFalse(ownership(second).mayWrite());
        now = now.plus(Duration.ofMinutes(50));
        assertTrue(ownership(second).mayWrite());
    }

    @Test
    void asksEc2ForTheAccountOnlyUntilItIsRecorded() throws IOException {
        ec2 = AwsFailure.incomplete("denied");
        ownership(first).take(List.of());
        ec2 = new Instances(List.of(running(first, ACCOUNT)));
        ownership(first).take(List.of());
        ownership(first).take(List.of());

        assertTrue(Files.readString(directory.resolve("cluster")).endsWith("\naccount=" + ACCOUNT + "\n"));
        assertEquals(2, ec2Requests);
    }

    @Test
    void asksEc2NothingWithoutATag() throws IOException {
        variables.clear();

        ownership(first).take(List.of());

        assertEquals(0, ec2Requests);
    }

    private void saveAndWait70Minutes() throws IOException {
        ownership(first).take(List.of());
        Files.createFile(directory.resolve(new SnapshotName(now, "dc1", 9, "2.1.1", "0123456789abcdef").toString()));
        now = now.plus(Duration.ofMinutes(70));
    }

    private StoreOwnership ownership(FakeAgent only) {
        only.members = List.of(only.as(Member.Status.ALIVE));
        only.configuration = List.of(only.asVoter());
        only.meta.put("availability-zone", "eu-west-1a");
        only.keys.put(StateClient.CLUSTER_ID, "id");
        TaggedInstances lookup = () -> {
            ec2Requests++;
            return ec2;
        };
        Settings settings = Settings.read(new Environment(variables));
        return new StoreOwnership(
                only.open(), new FileSnapshotStore(directory), settings, lookup, () -> now, new RecordedLog().log());
    }

    private static Ec2Instance running(FakeAgent agent, String account) {
        return Ec2Instances.at(agent.name, State.RUNNING).inAccount(account);
    }
}

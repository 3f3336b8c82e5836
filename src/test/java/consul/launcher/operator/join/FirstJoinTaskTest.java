package consul.launcher.operator.join;

import static consul.launcher.testkit.Requests.assertRepeatedAtMost;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.servers.ConsulAgents;
import consul.launcher.common.protocol.Duty;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.aws.Ec2Instances;
import consul.launcher.operator.cluster.ClusterObserver;
import consul.launcher.testkit.DutyDriver;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.testkit.TaggedInstances;
import consul.launcher.watch.duty.DutyProfile;
import consul.launcher.watch.duty.DutyProfiles;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FirstJoinTaskTest {

    @AutoClose
    private final FakeAgent client = new FakeAgent("9", 9);

    private final List<Long> searchSeconds = new ArrayList<>();
    private Instant now = Instant.EPOCH;
    private boolean ec2AnswersOnlyOnce;

    @BeforeEach
    void setUp() {
        client.isServer = false;
        client.members = List.of(new Member(client.name, client.ip, 8301, Member.Status.ALIVE, Map.of("role", "node")));
    }

    private void run(double chance) {
        ConsulClient agent = client.open();
        TaggedInstances ec2 = this::tagged;
        ClusterObserver observer =
                new ClusterObserver(Optional.of(client.name), new ConsulAgents(agent, _ -> agent), ec2, () -> now);
        FirstJoinTask task = new FirstJoinTask(new ServerJoiner(observer, agent, _ -> agent), () -> chance);
        DutyProfile profile = DutyProfiles.of(AgentRole.CLIENT, Set.of(Duty.FIRST_JOIN), 0, client.name, chance);
        DutyDriver driver = new DutyDriver(profile, task, observer.agents(), () -> now, new RecordedLog().log());
        for (int second = 0; second < 150; second++) {
            driver.poll("");
            now = now.plusSeconds(1);
        }
        assertTrue(driver.isIdle());
    }

    private DescribeInstancesResult tagged() {
        searchSeconds.add(now.getEpochSecond());
        if (ec2AnswersOnlyOnce && searchSeconds.size() > 1) {
            return AwsFailure.incomplete("throttled");
        }
        return new DescribeInstancesResult.Instances(
                List.of(Ec2Instances.of("i-00000001", Ec2Instance.State.RUNNING, Optional.of("10.0.0.1"))));
    }

    @ParameterizedTest
    @ValueSource(doubles = {0, 1})
    void triesTheKnownAddressesOftenAndAsksEc2LessAndLess(double chance) {
        run(chance);

        assertTrue(searchSeconds.getFirst() <= 2, "at once: " + searchSeconds);
        assertTrue(searchSeconds.size() <= 5, "a fleet must not be throttled: " + searchSeconds);
        assertTrue(client.asked("PUT /v1/agent/join/10.0.0.1") >= 50, "about every 2 s for two minutes");
    }

    @Test
    void goesOnTryingTheKnownAddressesAfterAFailedSearch() {
        ec2AnswersOnlyOnce = true;

        run(0);

        assertTrue(client.asked("PUT /v1/agent/join/10.0.0.1") > 50, client.asked::toString);
    }

    @Test
    void asksNoEc2IfConsulHasJoinedByItself() {
        client.members = List.of(new Member("a", "10.0.0.1", 8301, Member.Status.ALIVE, Map.of("role", "consul")));

        run(0);

        assertEquals(List.of(), searchSeconds);
    }

    @Test
    void asksOnlyItsAgentLessAndLessOftenIfTheTokenIsRefused() {
        client.members = List.of();

        run(0);

        assertRepeatedAtMost(10, client.asked("/v1/agent/members"));
        assertEquals(List.of(), searchSeconds);
    }
}

package consul.launcher.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.consul.ConsulClient;
import consul.launcher.consul.Member;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.RecordedLog;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FirstJoinTest {

    @AutoClose
    private final FakeAgent client = new FakeAgent("9", 9);

    private final List<Long> searchSeconds = new ArrayList<>();
    private Instant now = Instant.EPOCH;

    @BeforeEach
    void setUp() {
        client.isServer = false;
        client.members = List.of(new Member(client.name, client.ip, 8301, Member.Status.ALIVE, Map.of("role", "node")));
    }

    private void run(double chance) {
        ConsulClient agent = client.open();
        ServerJoiner joiner = new ServerJoiner(client.name, agent, _ -> agent, () -> now);
        new FirstJoin(joiner, 1, this::tagged, () -> chance, new RecordedLog().log())
                .run(pause -> now = now.plus(pause), () -> false);
    }

    private DescribeInstancesResult tagged() {
        searchSeconds.add(now.getEpochSecond());
        return new DescribeInstancesResult.Instances(
                List.of(new Ec2Instance("i-00000001", Ec2Instance.State.RUNNING, Optional.of("10.0.0.1"))));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            0 | [2, 6, 14, 30, 62]
            1 | [2, 10, 26, 58]
            """)
    void triesTheKnownAddressesOftenAndAsksEc2LessAndLess(double chance, String seconds) {
        run(chance);

        assertEquals(seconds, searchSeconds.toString());
        assertEquals(60, client.asked("PUT /v1/agent/join/10.0.0.1"));
    }

    @Test
    void asksNoEc2IfConsulHasJoinedByItself() {
        client.members = List.of(new Member("a", "10.0.0.1", 8301, Member.Status.ALIVE, Map.of("role", "consul")));

        run(0);

        assertEquals(List.of(), searchSeconds);
    }

    @Test
    void givesUpIfTheTokenIsRefused() {
        client.members = List.of();

        run(0);

        assertEquals(1, client.asked("/v1/agent/members"));
        assertEquals(List.of(), searchSeconds);
    }
}

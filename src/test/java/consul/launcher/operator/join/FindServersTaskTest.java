package consul.launcher.operator.join;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.agent.servers.Agents;
import consul.launcher.agent.servers.ConsulAgents;
import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.protocol.Next;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.aws.Ec2Instances;
import consul.launcher.operator.cluster.ClusterObserver;
import consul.launcher.operator.task.Step;
import consul.launcher.testkit.DutyDriver;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.testkit.TaggedInstances;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class FindServersTaskTest {

    @AutoClose
    private final FakeAgent agent = new FakeAgent("9", 9);

    private final Step step = DutyDriver.firstStep(Duty.FIND_SERVERS, new RecordedLog().log());

    private List<String> search(TaggedInstances ec2) throws JsonException {
        return search(ec2, "addresses");
    }

    private Next run(TaggedInstances ec2) {
        Agents agents = new ConsulAgents(agent.open(), _ -> agent.open());
        var observer = new ClusterObserver(Optional.of(agent.name), agents, ec2, InstantSource.system());
        return new FindServersTask(observer).run(step);
    }

    private List<String> search(TaggedInstances ec2, String note) throws JsonException {
        Next next = run(ec2);

        assertEquals(new Next.Done(), next);
        assertEquals(List.of(), agent.asked, "Consul doesn't run yet");
        JsonNode notes = step.reply(next).notes();
        return Json.list(notes, note, Json::text);
    }

    private static Ec2Instance instance(int number, State state) {
        return Ec2Instances.of("i-%08x".formatted(number), state, Optional.of("10.0.0." + number));
    }

    @Test
    void listsTheAddressesOfRunningAndPendingInstances() throws JsonException {
        Instances tagged = new Instances(List.of(
                instance(1, State.RUNNING),
                instance(2, State.STOPPED),
                instance(3, State.SHUTTING_DOWN),
                instance(4, State.PENDING),
                Ec2Instances.of("i-00000005", State.PENDING, Optional.empty())));

        assertEquals(List.of("10.0.0.1", "10.0.0.4"), search(() -> tagged));
    }

    @Test
    void listsOnlySomeOfAFleetToJoinAndAllToCompare() throws JsonException {
        List<Ec2Instance> fleet = IntStream.range(1, 200)
                .mapToObj(number -> instance(number, State.RUNNING))
                .toList();

        assertEquals(16, search(() -> new Instances(fleet)).size());
        assertEquals(
                fleet.size(), search(() -> new Instances(fleet), "allAddresses").size());
    }

    @Test
    void givesNoListIfEc2DoesNotAnswer() {
        AwsFailure denied = new AwsFailure(AwsFailure.Kind.DENIED, "ec2:DescribeInstances", "denied; allow it");

        assertEquals(new Next.Retry(), run(() -> denied));
    }

    @Test
    void listsOneAddressOfADualStackInstanceToJoinAndBothToCompare() throws JsonException {
        Instances tagged =
                new Instances(List.of(Ec2Instances.at("i-00000001", State.RUNNING, "10.0.0.1", "2001:db8::1")));

        assertEquals(List.of("10.0.0.1"), search(() -> tagged));
        assertEquals(List.of("10.0.0.1", "2001:db8::1"), search(() -> tagged, "allAddresses"));
    }
}

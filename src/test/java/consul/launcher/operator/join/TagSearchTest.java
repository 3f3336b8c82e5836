package consul.launcher.operator.join;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.common.log.Log;
import consul.launcher.common.settings.AgentSettings;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.aws.Ec2Instances;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.testkit.TaggedInstances;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class TagSearchTest {

    private static final DescribeInstancesResult ONE = new DescribeInstancesResult.Instances(
            List.of(Ec2Instances.of("i-00000001", Ec2Instance.State.RUNNING, Optional.empty())));

    private final RecordedLog written = new RecordedLog();
    private final Log launchersLog = written.log();

    @Test
    void logsNothingWhileTheSearchWorks() {
        searchInNewOperator(ONE);

        assertEquals("", written.toString());
    }

    @Test
    void logsAFaultOnceForAllOperatorsAndAgainAfterItWasMended() {
        searchInNewOperator(denied("request 1"));
        searchInNewOperator(denied("request 2"));
        searchInNewOperator(ONE);
        searchInNewOperator(ONE);
        searchInNewOperator(denied("request 3"));

        assertEquals("""
                [WARN]  launcher: the launcher can't find the servers by their tag: request 1
                [INFO]  launcher: the search by tag works now: 1 running with Role=consul
                [WARN]  launcher: the launcher can't find the servers by their tag: request 3
                """, written.toString());
    }

    private static AwsFailure denied(String message) {
        return new AwsFailure(AwsFailure.Kind.DENIED, "ec2:DescribeInstances", message);
    }

    private void searchInNewOperator(DescribeInstancesResult answer) {
        TaggedInstances ec2 = () -> answer;
        var tag = new AgentSettings.Tag("Role", "consul");
        var search = new TagSearch(ec2, tag, report -> report.logIfNew(launchersLog));
        assertEquals(answer, search.tagged(Duration.ZERO));
    }
}

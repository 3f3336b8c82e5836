package consul.launcher.operator.join;

import consul.launcher.log.Docs;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.aws.Ec2InstanceLookup;
import consul.launcher.protocol.Message.Diagnosis;
import consul.launcher.settings.AgentSettings.Tag;
import consul.launcher.variable.Problem;
import java.time.Duration;
import java.util.Collection;
import java.util.function.Consumer;

/// The search by tag, which also tells the launcher what `doctor` would say of each answer.
public record DiagnosedSearch(Ec2InstanceLookup ec2, Tag tag, Consumer<Diagnosis> launcher)
        implements Ec2InstanceLookup {

    private static final String TOPIC = "search by tag";

    /// Why a search has found no running instance.
    ///
    /// @param tag as `KEY=VALUE`
    public static Problem nobodyCarries(String tag, Instances found) {
        if (!found.all().isEmpty()) {
            return new Problem(
                    "all instances with " + tag + " are terminated or stopped, so no server runs",
                    "start them, or wait for their replacements and see " + Docs.runbook("waiting"));
        }
        return new Problem(
                "no running instance carries " + tag,
                "correct TAG_KEY and TAG_VALUE (upper and lower case count), or tag the instances: in the"
                        + " autoscaling group with PropagateAtLaunch");
    }

    @Override
    public DescribeInstancesResult tagged(Duration within) {
        DescribeInstancesResult result = ec2.tagged(within);
        Diagnosis diagnosis = switch (result) {
            case AwsFailure failure -> ofFailure(failure);
            case Instances found -> ofAnswer(found);
        };
        launcher.accept(diagnosis);
        return result;
    }

    @Override
    public DescribeInstancesResult byIds(Collection<String> ids, Duration within) {
        return ec2.byIds(ids, within);
    }

    private static Diagnosis ofFailure(AwsFailure failure) {
        String fault = failure.kind() + " " + failure.detail();
        return new Diagnosis(TOPIC, fault, "the launcher can't find the servers by their tag: " + failure.message());
    }

    private Diagnosis ofAnswer(Instances found) {
        String shown = tag.key() + "=" + tag.value();
        long running = found.all().stream().filter(DiagnosedSearch::isUp).count();
        if (running == 0) {
            return new Diagnosis(TOPIC, "no instance", nobodyCarries(shown, found).line());
        }
        return new Diagnosis(TOPIC, "", "the search by tag works now: " + running + " running with " + shown);
    }

    static boolean isUp(Ec2Instance instance) {
        return instance.state() == Ec2Instance.State.RUNNING || instance.state() == Ec2Instance.State.PENDING;
    }
}

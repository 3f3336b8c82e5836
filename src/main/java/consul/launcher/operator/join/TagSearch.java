package consul.launcher.operator.join;

import static consul.launcher.common.protocol.Prerequisite.SEARCH_BY_TAG;

import consul.launcher.common.log.Docs;
import consul.launcher.common.protocol.Message.FaultFound;
import consul.launcher.common.protocol.Message.FaultGone;
import consul.launcher.common.protocol.Message.FaultReport;
import consul.launcher.common.protocol.Prerequisite.Observation;
import consul.launcher.common.settings.AgentSettings.Tag;
import consul.launcher.common.variable.Problem;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.aws.Ec2InstanceLookup;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Consumer;

/// Searches EC2 by tag, and reports each outcome to the launcher as `doctor` would describe it.
public record TagSearch(Ec2InstanceLookup ec2, Tag tag, Consumer<FaultReport> launcher) implements Ec2InstanceLookup {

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

    /// What a search shows of the tag.
    public static Observation observe(Tag tag, DescribeInstancesResult result) {
        return switch (result) {
            case AwsFailure failure -> SEARCH_BY_TAG.fails(cannotFind(failure));
            case Instances found -> {
                long running = found.all().stream().filter(TagSearch::isUp).count();
                yield running == 0
                        ? SEARCH_BY_TAG.fails(nobodyCarries(shown(tag), found).line())
                        : SEARCH_BY_TAG.holds(running + " running with " + shown(tag));
            }
        };
    }

    /// The fault of a search that finds instances, but not this server's.
    public static Optional<Observation> missingOwnTag(Tag tag, DescribeInstancesResult result, String ownInstance) {
        boolean isMissing = switch (result) {
            case Instances found ->
                observe(tag, found).holds() && found.state(ownInstance).isEmpty();
            case AwsFailure _ -> false;
        };
        if (!isMissing) {
            return Optional.empty();
        }
        return Optional.of(SEARCH_BY_TAG.fails("this server's instance " + ownInstance + " doesn't carry " + shown(tag)
                + ", so no other agent finds it: tag it, in the autoscaling group with PropagateAtLaunch"));
    }

    private static String shown(Tag tag) {
        return tag.key() + "=" + tag.value();
    }

    private static String cannotFind(AwsFailure failure) {
        return "the launcher can't find the servers by their tag: " + failure.message();
    }

    @Override
    public DescribeInstancesResult tagged(Duration within) {
        DescribeInstancesResult result = ec2.tagged(within);
        FaultReport report = switch (result) {
            case AwsFailure failure -> ofFailure(failure);
            case Instances found -> ofAnswer(found);
        };
        launcher.accept(report);
        return result;
    }

    @Override
    public DescribeInstancesResult byIds(Collection<String> ids, Duration within) {
        return ec2.byIds(ids, within);
    }

    private static FaultReport ofFailure(AwsFailure failure) {
        String fault = failure.kind() + " " + failure.detail();
        return new FaultFound(TOPIC, fault, cannotFind(failure), failure.isTimeout());
    }

    private FaultReport ofAnswer(Instances found) {
        Observation seen = observe(tag, found);
        return seen.holds()
                ? new FaultGone(TOPIC, "the search by tag works now: " + seen.text())
                : new FaultFound(TOPIC, "no instance", seen.text(), /* isTimeout= */ false);
    }

    static boolean isUp(Ec2Instance instance) {
        return instance.state() == Ec2Instance.State.RUNNING || instance.state() == Ec2Instance.State.PENDING;
    }
}

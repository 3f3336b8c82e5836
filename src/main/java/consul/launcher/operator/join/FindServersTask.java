package consul.launcher.operator.join;

import consul.launcher.common.protocol.Next;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.cluster.ClusterObserver;
import consul.launcher.operator.task.Step;
import consul.launcher.operator.task.Task;
import java.util.List;

/// Lists the addresses of the tagged instances for a launcher that hasn't started Consul yet.
public record FindServersTask(ClusterObserver observer) implements Task {

    /// One agent that answers is enough, and a whole fleet may carry the tag.
    private static final int MAX_INSTANCES = 16;

    @Override
    public Next run(Step step) {
        return switch (observer.findTaggedInstances()) {
            case Instances tagged -> reply(tagged, step);
            case AwsFailure _ -> new Next.Retry();
        };
    }

    private static Next reply(Instances tagged, Step step) {
        List<Ec2Instance> up = tagged.all().stream().filter(TagSearch::isUp).toList();

        step.remember(
                "addresses",
                up.stream()
                        .flatMap(it -> it.primaryAddress().stream())
                        .limit(MAX_INSTANCES)
                        .toList());
        step.remember(
                "allAddresses",
                up.stream().flatMap(it -> it.addresses().stream()).toList());
        return new Next.Done();
    }
}

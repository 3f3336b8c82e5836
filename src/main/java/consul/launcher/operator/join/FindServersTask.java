package consul.launcher.operator.join;

import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.cluster.Observer;
import consul.launcher.operator.task.Step;
import consul.launcher.operator.task.Task;
import consul.launcher.protocol.Next;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// Lists the addresses of the tagged instances for a launcher that hasn't started Consul yet.
public record FindServersTask(Observer observer) implements Task {

    /// One living agent is enough, and a whole fleet may carry the tag.
    private static final int MAX_ADDRESSES = 16;

    @Override
    public Next run(Step step) {
        List<String> addresses = List.of();
        String problem = "";
        switch (observer.lookAtInstances()) {
            case Instances found -> addresses = addresses(found);
            case AwsFailure failure -> problem = failure.message();
        }
        step.remember("addresses", addresses);
        step.remember("problem", problem);
        return new Next.Done();
    }

    private static List<String> addresses(Instances found) {
        Set<Ec2Instance.State> up = EnumSet.of(Ec2Instance.State.RUNNING, Ec2Instance.State.PENDING);
        return found.all().stream()
                .filter(instance -> up.contains(instance.state()))
                .flatMap(instance -> instance.address().stream())
                .limit(MAX_ADDRESSES)
                .toList();
    }
}

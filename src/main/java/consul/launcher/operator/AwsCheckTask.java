package consul.launcher.operator;

import consul.launcher.common.protocol.Need;
import consul.launcher.common.protocol.Next;
import consul.launcher.common.protocol.Prerequisite.Observation;
import consul.launcher.common.settings.AgentSettings.Tag;
import consul.launcher.common.time.Durations;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.cluster.ClusterObserver;
import consul.launcher.operator.hooks.LifecycleHookExam;
import consul.launcher.operator.join.TagSearch;
import consul.launcher.operator.task.Step;
import consul.launcher.operator.task.Task;
import java.time.Duration;
import java.util.Optional;

/// Tries the search by tag and the lifecycle hooks, so that a wrong name or a missing permission shows before an outage
/// depends on them. A server tries again until both work.
///
/// @param observer searches through a [TagSearch], which logs the result
record AwsCheckTask(ClusterObserver observer, Optional<Tag> tag, Optional<LifecycleHookExam> hooks) implements Task {

    private static final Duration FIRST_PAUSE = Duration.ofMinutes(1);
    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(5);

    @Override
    public Next run(Step step) {
        if (step.need().cause() == Need.Cause.NO_LEADER) {
            // A client searches only while it has no leader, so it would never learn that a fault has been fixed.
            var _ = observer.findTaggedInstances();
            return new Next.Done();
        }
        tag.ifPresent(wanted -> trySearch(wanted, step));
        hooks.ifPresent(exam -> tryHooks(exam, step));
        if (step.observations().stream().allMatch(Observation::holds)) {
            return new Next.Done();
        }
        return new Next.After(
                Durations.backoff(FIRST_PAUSE, LONGEST_PAUSE, step.call().earlierCalls()));
    }

    private void trySearch(Tag wanted, Step step) {
        DescribeInstancesResult result = observer.findTaggedInstances();
        Optional<Observation> missingTag =
                observer.instanceId().flatMap(own -> TagSearch.missingOwnTag(wanted, result, own));
        missingTag.ifPresent(fault -> step.warn("own tag", fault.text()));
        step.observe(missingTag.orElseGet(() -> TagSearch.observe(wanted, result)));
    }

    private static void tryHooks(LifecycleHookExam exam, Step step) {
        Observation seen = exam.observe();
        if (!seen.holds()) {
            step.warn("hooks", "the lifecycle hooks can't be completed: " + seen.text());
        }
        step.observe(seen);
    }
}

package consul.launcher.operator.hooks;

import consul.launcher.common.protocol.Prerequisite;
import consul.launcher.common.protocol.Prerequisite.Observation;
import consul.launcher.common.settings.FailSafe;
import consul.launcher.common.settings.HookSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Problem;
import consul.launcher.host.metadata.Identity;
import consul.launcher.operator.aws.AwsFailure.AwsException;
import consul.launcher.operator.aws.Ec2InstanceLookup;
import consul.launcher.operator.aws.LifecycleActions;
import consul.launcher.operator.aws.LifecycleActions.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;

/// Checks whether the configured lifecycle hooks exist, and whether the launcher may complete them. Changes nothing.
public record LifecycleHookExam(HookSettings hooks, LifecycleActions group) {

    private static final String TRANSITION = "autoscaling:EC2_INSTANCE_";

    /// Empty if there is no hook, a setting is wrong, or the instance isn't known.
    public static Optional<LifecycleHookExam> of(Settings settings, Identity identity, Ec2InstanceLookup ec2) {
        boolean canAsk =
                new FailSafe(settings).allowsHooks() && identity.instanceId().isPresent();
        if (!settings.hooks().areSet() || !canAsk) {
            return Optional.empty();
        }
        return Optional.of(
                new LifecycleHookExam(settings.hooks(), new LifecycleActions(settings, () -> identity, ec2)));
    }

    public Observation observe() {
        return Prerequisite.LIFECYCLE_HOOKS.holdsWithout(problems(), "they may be completed");
    }

    public List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        try {
            group.hooks().ifPresent(transitions -> {
                check(hooks.launch(), "CONSUL_LAUNCH_HOOK", TRANSITION + "LAUNCHING", transitions, problems);
                check(
                        hooks.termination(),
                        "CONSUL_TERMINATION_HOOK",
                        TRANSITION + "TERMINATING",
                        transitions,
                        problems);
            });
        } catch (AwsException e) {
            return List.of(new Problem(e.failure.message(), ""));
        }
        String hook = hooks.launch().or(hooks::termination).orElseThrow();
        for (Operation operation : Operation.values()) {
            try {
                group.tryPermission(operation, hook);
            } catch (AwsException e) {
                problems.add(new Problem(e.failure.message(), ""));
            }
        }
        return List.copyOf(problems);
    }

    private static void check(
            Optional<String> hook,
            String variable,
            String transition,
            Map<String, String> transitions,
            List<Problem> problems) {
        if (hook.isEmpty() || transition.equals(transitions.get(hook.get()))) {
            return;
        }
        problems.add(new Problem(
                "the autoscaling group has no hook " + hook.get() + " for " + transition + ", only "
                        + new TreeSet<>(transitions.keySet()),
                "correct " + variable + ", or add the hook to the group"));
    }
}

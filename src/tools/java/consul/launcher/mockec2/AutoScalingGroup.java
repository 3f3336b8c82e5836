package consul.launcher.mockec2;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/// An autoscaling group with lifecycle hooks, and the API about them. Who is launched and terminated when is for the
/// caller of the mock to say; the group only waits where it has a hook.
/// <https://docs.aws.amazon.com/autoscaling/ec2/userguide/lifecycle-hooks.html>
///
/// @param launch name of the hook for new instances; empty if there is none, as `termination`
/// @param timeout after which an action without a heartbeat is over
/// @param waiting the open actions, by instance
record AutoScalingGroup(String name, String launch, String termination, Duration timeout, Map<String, Action> waiting) {

    private static final Pattern SCOPE =
            Pattern.compile("AWS4-HMAC-SHA256 .*Credential=[^/]+/\\d{8}/[^/]+/autoscaling/aws4_request.*");

    /// An open lifecycle action.
    record Action(String hook, Instant end) {}

    static AutoScalingGroup of(Attributes given) {
        AutoScalingGroup group = new AutoScalingGroup(
                given.require("name"),
                given.take("launch", ""),
                given.take("termination", ""),
                Duration.ofSeconds(Long.parseLong(given.take("timeout", "3600"))),
                new ConcurrentHashMap<>());
        given.expectNothingLeft();
        return group;
    }

    /// Whether the request is one of this API.
    static boolean isAsked(String authorization) {
        return SCOPE.matcher(authorization).matches();
    }

    /// An instance is launched or about to end: the group waits if it has a hook for that.
    void begin(String instance, String hook) {
        if (hook.isEmpty()) {
            waiting.remove(instance);
        } else {
            // In one step: a reader must not take a heartbeat for the end of the action.
            waiting.put(instance, new Action(hook, Instant.now().plus(timeout)));
        }
    }

    /// The name of the hook because of which the group waits for this instance.
    Optional<String> hookOf(String instance) {
        return Optional.ofNullable(waiting.get(instance))
                .filter(action -> Instant.now().isBefore(action.end()))
                .map(Action::hook);
    }

    static Answer answer(Collection<AutoScalingGroup> groups, Map<String, String> parameters) {
        String name = parameters.getOrDefault("AutoScalingGroupName", "");
        return groups.stream()
                .filter(group -> group.name.equals(name))
                .findFirst()
                .map(group -> group.answer(parameters))
                .orElseGet(
                        () -> invalid("AutoScalingGroup name not found - AutoScalingGroup '" + name + "' not found"));
    }

    private Answer answer(Map<String, String> parameters) {
        String action = parameters.getOrDefault("Action", "");
        if (action.equals("DescribeLifecycleHooks")) {
            return response(
                    action,
                    "<DescribeLifecycleHooksResult><LifecycleHooks>" + member(launch, "LAUNCHING")
                            + member(termination, "TERMINATING") + "</LifecycleHooks></DescribeLifecycleHooksResult>");
        }
        String instance = parameters.getOrDefault("InstanceId", "");
        String hook = parameters.getOrDefault("LifecycleHookName", "");
        if (hookOf(instance).filter(hook::equals).isEmpty()) {
            return invalid("No active Lifecycle Action found with "
                    + (instance.isEmpty()
                            ? "token " + parameters.get("LifecycleActionToken")
                            : "instance ID " + instance));
        }
        switch (action) {
            case "CompleteLifecycleAction" -> waiting.remove(instance);
            case "RecordLifecycleActionHeartbeat" -> begin(instance, hook);
            default -> {
                return invalid("Could not find operation " + action);
            }
        }
        return response(action, "<" + action + "Result/>");
    }

    private static String member(String hook, String transition) {
        return hook.isEmpty()
                ? ""
                : "<member><LifecycleHookName>" + hook + "</LifecycleHookName><LifecycleTransition>"
                        + "autoscaling:EC2_INSTANCE_" + transition + "</LifecycleTransition></member>";
    }

    private static Answer response(String action, String result) {
        return new Answer(200, "text/xml", """
                <%sResponse xmlns="http://autoscaling.amazonaws.com/doc/2011-01-01/">%s\
                <ResponseMetadata><RequestId>mock</RequestId></ResponseMetadata></%sResponse>
                """.formatted(action, result, action));
    }

    private static Answer invalid(String message) {
        return error("ValidationError", message);
    }

    static Answer error(String code, String message) {
        return new Answer(400, "text/xml", """
                <ErrorResponse xmlns="http://autoscaling.amazonaws.com/doc/2011-01-01/"><Error><Type>Sender</Type>\
                <Code>%s</Code><Message>%s</Message></Error><RequestId>mock</RequestId></ErrorResponse>
                """.formatted(code, message));
    }
}

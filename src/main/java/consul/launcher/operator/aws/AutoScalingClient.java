package consul.launcher.operator.aws;

import consul.launcher.config.Settings;
import consul.launcher.metadata.Identity;
import consul.launcher.operator.aws.AwsFailure.AwsException;
import consul.launcher.operator.aws.AwsFailure.Kind;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import javax.xml.stream.XMLStreamException;

/// Client of the lifecycle actions of this instance's autoscaling group. Calls block, and are thread-safe. Loads the
/// AWS SDK with the first call, as [Ec2Client] does.
/// <https://docs.aws.amazon.com/autoscaling/ec2/APIReference/API_CompleteLifecycleAction.html>
public final class AutoScalingClient {

    /// Long enough for some retries, and short enough for the thread that also watches for the end of the instance.
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private static final String HOOK =
            "/DescribeLifecycleHooksResponse/DescribeLifecycleHooksResult/LifecycleHooks/member";

    /// What can be done about an open lifecycle action.
    public enum Operation {
        /// Lets the group go on with the instance.
        COMPLETE("CompleteLifecycleAction"),
        /// Makes the group wait for another heartbeat timeout of the hook.
        HEARTBEAT("RecordLifecycleActionHeartbeat");

        private final String action;

        Operation(String action) {
            this.action = action;
        }
    }

    private final Supplier<Identity> identity;
    private final Ec2InstanceLookup ec2;
    private final AwsClient.Source api;
    private Optional<String> group;

    /// @param ec2 knows the group, if the settings don't
    public AutoScalingClient(Settings settings, Supplier<Identity> identity, Ec2InstanceLookup ec2) {
        this(
                settings.hooks().group(),
                identity,
                ec2,
                AwsClient.Source.onDemand(
                        settings,
                        identity,
                        region -> AwsService.autoScaling(settings.hooks().endpoint(), settings.ec2Api(), region)));
    }

    AutoScalingClient(
            Optional<String> group, Supplier<Identity> identity, Ec2InstanceLookup ec2, AwsClient.Source api) {
        this.group = group;
        this.identity = identity;
        this.ec2 = ec2;
        this.api = api;
    }

    private String instanceId() throws AwsException {
        return identity.get().instanceId().orElseThrow(() -> incomplete("which EC2 instance this is isn't known"));
    }

    private synchronized String group() throws AwsException {
        String instance = instanceId();
        if (group.isEmpty()) {
            group = switch (ec2.byIds(List.of(instance), Ec2Client.TIMEOUT)) {
                case AwsFailure failure -> throw new AwsException(failure);
                case Instances(List<Ec2Instance> found) ->
                    found.stream().flatMap(it -> it.group().stream()).findFirst();
            };
        }
        return group.orElseThrow(() -> incomplete("this instance has no tag aws:autoscaling:groupName: if it is in an"
                + " autoscaling group, set CONSUL_AUTOSCALING_GROUP, else unset the names of its hooks"));
    }

    private static AwsException incomplete(String what) {
        return new AwsException(AwsFailure.incomplete(what));
    }

    /// Sends an operation about the action by which the group waits for this instance because of a hook.
    ///
    /// @return whether there is such an action: there is none yet, or none any more, while the group doesn't wait
    public boolean send(Operation operation, String hook) throws AwsException {
        return send(operation, hook, Map.of("InstanceId", instanceId()));
    }

    /// Sends an operation about an action that doesn't exist, which changes nothing, and fails if it isn't allowed.
    public void tryPermission(Operation operation, String hook) throws AwsException {
        var _ = send(
                operation,
                hook,
                Map.of("LifecycleActionToken", UUID.randomUUID().toString()));
    }

    private boolean send(Operation operation, String hook, Map<String, String> which) throws AwsException {
        Map<String, String> parameters = new LinkedHashMap<>();
        parameters.put("AutoScalingGroupName", group());
        parameters.put("LifecycleHookName", hook);
        if (operation == Operation.COMPLETE) {
            parameters.put("LifecycleActionResult", "CONTINUE");
        }
        parameters.putAll(which);
        try {
            return api.get().call(operation.action, parameters, deadline(), xml -> {
                AwsXml.read(xml, (path, _) -> {
                    if (path.lastIndexOf('/') == 0 && !path.equals("/" + operation.action + "Response")) {
                        throw new XMLStreamException("it is no " + operation.action + "Response");
                    }
                });
                return true;
            });
        } catch (AwsException e) {
            if (e.failure.kind() == Kind.NOT_FOUND
                    && e.failure.detail().startsWith("No active Lifecycle Action found")) {
                return false;
            }
            throw e;
        }
    }

    /// The transitions of the group's hooks by their names, `autoscaling:EC2_INSTANCE_LAUNCHING` for example.
    public Map<String, String> hooks() throws AwsException {
        Map<String, String> parameters = Map.of("AutoScalingGroupName", group());
        return api.get().call("DescribeLifecycleHooks", parameters, deadline(), AutoScalingClient::readHooks);
    }

    private static Map<String, String> readHooks(String xml) throws XMLStreamException {
        Map<String, String> transitions = new HashMap<>();
        Map<String, String> member = new HashMap<>();
        AwsXml.read(xml, (path, text) -> {
            member.put(path, text);
            if (path.equals(HOOK)) {
                transitions.put(
                        member.getOrDefault(HOOK + "/LifecycleHookName", ""),
                        member.getOrDefault(HOOK + "/LifecycleTransition", ""));
                member.clear();
            }
        });
        return transitions;
    }

    private static long deadline() {
        return System.nanoTime() + TIMEOUT.toNanos();
    }
}

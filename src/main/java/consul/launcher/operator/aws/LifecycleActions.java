package consul.launcher.operator.aws;

import consul.launcher.common.settings.Settings;
import consul.launcher.host.metadata.Identity;
import consul.launcher.operator.aws.AutoScalingApi.Action;
import consul.launcher.operator.aws.AwsFailure.AwsException;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/// The lifecycle actions of this instance's autoscaling group. Calls block, and are thread-safe. The first one loads
/// the AWS SDK. <https://docs.aws.amazon.com/autoscaling/ec2/APIReference/API_CompleteLifecycleAction.html>
public final class LifecycleActions {

    /// What can be done about an open lifecycle action.
    public enum Operation {
        /// Lets the group go on with the instance.
        COMPLETE,
        /// Makes the group wait for another heartbeat timeout of the hook.
        HEARTBEAT
    }

    private final Supplier<Identity> identity;
    private final Ec2InstanceLookup ec2;
    private final OnDemand<AutoScalingApi> api;
    private Optional<String> group;

    /// @param ec2 is asked for the group's name, if the settings don't have it
    public LifecycleActions(Settings settings, Supplier<Identity> identity, Ec2InstanceLookup ec2) {
        this(
                settings.hooks().group(),
                identity,
                ec2,
                () -> AutoScalingApi.open(settings, AwsService.regionOf(settings, identity)));
    }

    LifecycleActions(
            Optional<String> group,
            Supplier<Identity> identity,
            Ec2InstanceLookup ec2,
            OnDemand.Factory<AutoScalingApi> api) {
        this.group = group;
        this.identity = identity;
        this.ec2 = ec2;
        this.api = new OnDemand<>(api);
    }

    /// Completes or prolongs this instance's action of a hook.
    ///
    /// @return false if there is no such action: the group doesn't wait yet, or doesn't wait any more
    public boolean send(Operation operation, String hook) throws AwsException {
        return send(operation, new Action(group(), hook, instanceId(), null));
    }

    private boolean send(Operation operation, Action action) throws AwsException {
        try {
            switch (operation) {
                case COMPLETE -> api.get().complete(action);
                case HEARTBEAT -> api.get().heartbeat(action);
            }
            return true;
        } catch (AwsException e) {
            // An unknown group has the same code; only AWS's message tells the two apart.
            String message = e.messageOf("ValidationError").orElseThrow(() -> e);
            if (message.startsWith("No active Lifecycle Action found")) {
                return false;
            }
            throw e;
        }
    }

    /// Fails if the operation isn't allowed. Changes nothing, since it names an action that doesn't exist.
    public void tryPermission(Operation operation, String hook) throws AwsException {
        var _ = send(
                operation, new Action(group(), hook, null, UUID.randomUUID().toString()));
    }

    /// The transitions of the group's hooks by their names, `autoscaling:EC2_INSTANCE_LAUNCHING` for example. Empty if
    /// the role may not list them. That permission is optional, since only a check needs it.
    public Optional<Map<String, String>> hooks() throws AwsException {
        String name = group();
        try {
            return Optional.of(api.get().hooks(name));
        } catch (AwsException e) {
            if (e.answer.isPresent() && e.failure.kind() == AwsFailure.Kind.DENIED) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private String instanceId() throws AwsException {
        Optional<String> id = identity.get().instanceId();
        return id.orElseThrow(() -> AwsException.incomplete("which EC2 instance this is isn't known"));
    }

    private synchronized String group() throws AwsException {
        String instance = instanceId();
        if (group.isEmpty()) {
            group = switch (ec2.byIds(List.of(instance), Ec2Client.TIMEOUT)) {
                case AwsFailure failure -> throw new AwsException(failure);
                case Instances found ->
                    found.all().isEmpty()
                            ? Optional.empty()
                            : found.all().getFirst().group();
            };
        }
        if (group.isEmpty()) {
            throw AwsException.incomplete("this instance has no tag aws:autoscaling:groupName: if it is in an"
                    + " autoscaling group, set CONSUL_AUTOSCALING_GROUP, else unset the names of its hooks");
        }
        return group.get();
    }
}

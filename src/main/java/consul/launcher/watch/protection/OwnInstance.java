package consul.launcher.watch.protection;

import static consul.launcher.common.protocol.Prerequisite.EC2_INSTANCE;

import consul.launcher.common.protocol.Prerequisite.Observation;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.TerminationNotices;
import java.util.Optional;

/// Decides from a server's identity whether it has the EC2 instance that some protections need.
public record OwnInstance(Settings settings, Identity identity) {

    /// Whether the server is an ECS task without an instance. In awsvpc mode a server on EC2 has its task's name too,
    /// and may not have found its instance.
    public boolean isFargate() {
        String launchType =
                settings.environment().value(Variables.AWS_EXECUTION_ENV).orElse("");
        if (launchType.endsWith("_EC2") && TerminationNotices.isPossible(settings.metadata())) {
            return false;
        }
        return settings.isFargate() || (identity.instanceId().isEmpty() && hasTaskName());
    }

    private boolean hasTaskName() {
        return identity.nodeName().isPresent()
                && identity.nodeName()
                        .equals(Optional.ofNullable(identity.nodeMeta().get("ecs-task")));
    }

    /// The observation for a launch plan. The instance may still be unknown, because planning asks EC2 only if a flag
    /// depends on the answer.
    public Observations beforeStart() {
        boolean isUnknown =
                identity.instanceId().isEmpty() && !isFargate() && TerminationNotices.isPossible(settings.metadata());
        return isUnknown ? Observations.NONE : Observations.NONE.with(afterAsking());
    }

    public Observation afterAsking() {
        if (identity.instanceId().isPresent()) {
            return EC2_INSTANCE.holds(identity.instanceId().get());
        }
        if (isFargate()) {
            return EC2_INSTANCE.fails("it needs an EC2 instance, and this server is a task without one, as on Fargate:"
                    + " run the servers on EC2, or do without it");
        }
        if (!TerminationNotices.isPossible(settings.metadata())) {
            return EC2_INSTANCE.fails("it needs this server's EC2 instance, which the launcher may not ask for: on EC2,"
                    + " unset CONSUL_METADATA and AWS_EC2_METADATA_DISABLED");
        }
        return EC2_INSTANCE.fails("it needs this server's EC2 instance, and EC2's metadata didn't answer at the start:"
                + " on EC2, correct what 'consul-launcher doctor' names, and restart this server");
    }
}

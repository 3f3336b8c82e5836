package consul.launcher.common.settings;

import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Sourced;
import java.net.URI;
import java.util.Optional;

/// The Auto Scaling lifecycle hooks that a server's launcher completes.
/// <https://docs.aws.amazon.com/autoscaling/ec2/userguide/lifecycle-hooks.html>
///
/// @param launch the name of the hook that delays a new instance's entry into service
/// @param termination the name of the hook that delays an instance's termination
/// @param group the name of the group; empty to read it from the instance's tag
/// @param endpoint of the Auto Scaling API; empty where the region decides
public record HookSettings(
        Optional<String> launch,
        Optional<String> termination,
        Optional<String> group,
        Optional<Sourced<URI>> endpoint) {

    static HookSettings from(Environment environment) {
        return new HookSettings(
                environment.value(Variables.CONSUL_LAUNCH_HOOK),
                environment.value(Variables.CONSUL_TERMINATION_HOOK),
                environment.value(Variables.CONSUL_AUTOSCALING_GROUP),
                Ec2ApiSettings.readEndpoint(environment, Variables.AWS_ENDPOINT_URL_AUTO_SCALING));
    }

    /// Whether the servers have an autoscaling group of their own. Only a server completes a hook.
    public boolean impliesServerGroup() {
        return areSet() || group.isPresent();
    }

    public boolean areSet() {
        return launch.isPresent() || termination.isPresent();
    }
}

package consul.launcher.start.advice;

import consul.launcher.agent.command.ConfiguredAgent;
import consul.launcher.agent.command.Diagnostics;
import consul.launcher.common.settings.ContainerSettings;
import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.SnapshotSettings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.Problem;
import java.util.ArrayList;
import java.util.List;

/// Reports invalid settings of the features that run beside the agent, such as recovery, lifecycle hooks and snapshots.
/// None of them stops the launch.
public record FeatureCheck(Settings settings, ConfiguredAgent agent, Diagnostics diagnostics) {

    public void run() {
        if (settings.container().mode() == ContainerSettings.Mode.EXEC || !agent.isClusterMember()) {
            return;
        }
        List<Problem> problems = new ArrayList<>(settings.problems(Part.RECOVERY));
        problems.addAll(settings.problems(Part.HOOKS));
        problems.addAll(settings.problems(Part.SNAPSHOT));
        if (agent.isServer() || settings.agent().tag().isPresent()) {
            problems.addAll(settings.problems(Part.EC2_API));
            settings.problems(Part.PROXY).forEach(this::warnOfProxy);
        }
        problems.addAll(settings.problems(Part.CONSUL_API));
        problems.addAll(settings.consulApi().tokenFileProblems());
        problems.forEach(this::report);
    }

    /// A proxy that the launcher can't use is no fault, since its requests then go without a proxy.
    private void warnOfProxy(Problem problem) {
        diagnostics.warn(problem.line() + "; Consul may still use it");
    }

    /// An invalid value is a fault if this agent is meant to have the feature. Otherwise it is only a warning, because
    /// servers and clients often share one environment file.
    private void report(Problem problem) {
        if (isWanted(problem.variable().orElseThrow().part())) {
            diagnostics.fault(problem);
        } else {
            diagnostics.warnOfUnused(problem);
        }
    }

    private boolean isWanted(Part part) {
        Environment environment = settings.environment();
        return switch (part) {
            case RECOVERY -> agent.mayBeServer() && settings.recovery().mode() != RecoveryMode.OFF;
            case SNAPSHOT -> agent.mayBeServer() && environment.has(Variables.CONSUL_SNAPSHOT_URL);
            case HOOKS ->
                agent.mayBeServer()
                        && (environment.has(Variables.CONSUL_LAUNCH_HOOK)
                                || environment.has(Variables.CONSUL_TERMINATION_HOOK));
            case EC2_API -> settings.agent().tag().isPresent() || isWanted(Part.HOOKS) || savesToS3();
            case CONTAINER, AGENT, SECRETS, METADATA, PROXY, CONSUL_API, STARTER -> true;
        };
    }

    private boolean savesToS3() {
        return settings.snapshot().location().orElse(null) instanceof SnapshotSettings.Location.Bucket;
    }
}

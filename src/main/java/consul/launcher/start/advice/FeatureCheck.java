package consul.launcher.start.advice;

import consul.launcher.agent.command.ConfiguredAgent;
import consul.launcher.agent.command.Diagnostics;
import consul.launcher.common.settings.ContainerSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.Problem;
import java.util.ArrayList;
import java.util.List;

/// Reports invalid settings of the features that run beside the agent, such as recovery, lifecycle hooks and snapshots.
/// None of them stops the launch.
public record FeatureCheck(Settings settings, Diagnostics diagnostics) {

    public void run(ConfiguredAgent agent) {
        if (settings.container().mode() == ContainerSettings.Mode.EXEC || !agent.isClusterMember()) {
            return;
        }
        List<Problem> problems = new ArrayList<>(settings.problems(Part.RECOVERY));
        problems.addAll(settings.problems(Part.HOOKS));
        problems.addAll(settings.problems(Part.SNAPSHOT));
        if (agent.isServer() || settings.agent().tag().isPresent()) {
            problems.addAll(settings.problems(Part.EC2_API));
        }
        problems.addAll(settings.problems(Part.CONSUL_API));
        problems.addAll(settings.consulApi().tokenFileProblems());
        problems.forEach(new WrongValues(settings, agent, diagnostics)::report);
    }
}

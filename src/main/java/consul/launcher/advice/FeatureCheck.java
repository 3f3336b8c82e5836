package consul.launcher.advice;

import consul.launcher.command.AgentDefinition;
import consul.launcher.command.Diagnostics;
import consul.launcher.settings.ContainerSettings;
import consul.launcher.settings.Settings;
import consul.launcher.variable.Part;
import consul.launcher.variable.Problem;
import java.util.List;

/// Reports the wrong settings of what the launcher does beside a running agent. None of them ends the start.
public record FeatureCheck(Settings settings, Diagnostics diagnostics) {

    public void run(AgentDefinition agent) {
        if (settings.container().mode() == ContainerSettings.Mode.EXEC || !agent.isClusterMember()) {
            return;
        }
        report(settings.problems(Part.RECOVERY));
        report(settings.problems(Part.HOOKS));
        report(settings.problems(Part.SNAPSHOT));
        if (agent.isServer() || settings.agent().tag().isPresent()) {
            report(settings.problems(Part.EC2_API));
        }
        report(settings.problems(Part.CONSUL_API));
        report(settings.consulApi().tokenFileProblems());
    }

    private void report(List<Problem> problems) {
        for (Problem problem : problems) {
            diagnostics.fault(problem);
        }
    }
}

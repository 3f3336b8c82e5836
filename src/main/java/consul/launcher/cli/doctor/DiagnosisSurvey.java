package consul.launcher.cli.doctor;

import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.cli.health.AgentObserver;
import consul.launcher.cli.health.RestoreSurvey;
import consul.launcher.cli.health.SavedHealth;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.context.TargetAgent;
import consul.launcher.watch.ReadyFile;
import consul.launcher.watch.health.AgentCondition;
import consul.launcher.watch.health.AgentObservation;
import consul.launcher.watch.health.ConditionProbe;
import consul.launcher.watch.health.HealthCheck;
import consul.launcher.watch.health.HealthFile;
import java.util.List;

/// Gathers the [AgentDiagnosis] from the sources of `ready` and `health`. Writes no file.
record DiagnosisSurvey(LauncherContext context, TargetAgent target, AgentRole role) {

    AgentDiagnosis take(ConsulClient agent) {
        AgentObservation patient = AgentObservation.of(agent.leader());
        if (patient.hasLeader()) {
            patient = patient.withLeaderRead(agent.readFromLeader(AgentExam.TIMEOUT));
        }
        AgentObservation seen = asReadySees(agent, patient);
        var restore = new RestoreSurvey(target, context.clock());
        var probe = new ConditionProbe(role, agent, restore::read, target.certificates(), List::of);
        HealthCheck health = new SavedHealth(target).published().orElseGet(() -> check(probe, seen));
        AgentCondition condition = health.condition().state();
        if (role == AgentRole.CLIENT && !seen.hasLeader() && isUnexplained(condition)) {
            condition = probe.ofClientWithoutLeader();
        }
        return new AgentDiagnosis(
                patient, seen, condition, health.passes(context.clock().instant()));
    }

    /// The health check looks for a client's cause only after its first pass, and may not have finished that.
    private static boolean isUnexplained(AgentCondition condition) {
        return condition == AgentCondition.WAITING || condition == AgentCondition.WORKING;
    }

    private AgentObservation asReadySees(ConsulClient agent, AgentObservation patient) {
        if (ReadyFile.of(context.settings(), context.clock()).isKept()) {
            return patient;
        }
        return new AgentObserver(target, agent).take(patient.leader());
    }

    private HealthCheck check(ConditionProbe probe, AgentObservation seen) {
        HealthCheck before = new SavedHealth(target)
                .read()
                .map(HealthFile.Content::health)
                .orElse(HealthCheck.starting(context.clock().instant()));
        return before.after(probe.find(seen, before), context.clock().instant());
    }
}

package consul.launcher.cli.health;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.start.context.RunningSetup;
import consul.launcher.start.context.TargetAgent;
import consul.launcher.watch.formation.FormationFacts;
import consul.launcher.watch.formation.FormationProbe;
import consul.launcher.watch.formation.FormationProbe.View;
import consul.launcher.watch.protection.ProtectionSetup;
import java.util.Optional;

/// Finds the [FormationFacts] for `doctor`, `wait` and `recovery status`.
public record FormationSurvey(TargetAgent target) {

    /// Empty if this is no first start, as when the agent's health check has passed before.
    public ApiAnswer<Optional<FormationFacts>> take(ConsulClient agent) {
        var health = new SavedHealth(target);
        if (health.read().filter(saved -> saved.health().admitted()).isPresent()) {
            return FormationProbe.NO_FIRST_START;
        }
        Optional<Integer> ownSize = RunningSetup.of(target)
                .map(RunningSetup::agent)
                .flatMap(ProtectionSetup::configuration)
                .map(explicit -> explicit.expectedServers().orElse(0));
        View view = View.REMOTE;
        if (ownSize.isPresent()) {
            view = health.published().isPresent() ? View.SINCE_START : View.UNWATCHED;
        }
        return new FormationProbe(agent, view, ownSize, target.settings().environment()).take();
    }

    /// As above, for the agent that the command refers to.
    public ApiAnswer<Optional<FormationFacts>> take() {
        return new OutageSurvey(target).agent().map(this::take).orElse(FormationProbe.NO_FIRST_START);
    }
}

package consul.launcher.watch.formation;

import consul.launcher.common.variable.Problem;

/// Why an agent has never had a leader.
///
/// @param awaitsOthers whether an agent is missing, which may still come, or which Consul may say more about. Otherwise
///     only a change of settings helps
public record FormationCause(Problem problem, boolean awaitsOthers) {

    FormationCause with(Problem other) {
        return new FormationCause(other, awaitsOthers);
    }

    static FormationCause awaiting(String fact, String step) {
        return new FormationCause(new Problem(fact, step), /* awaitsOthers= */ true);
    }

    static FormationCause lasting(String fact, String step) {
        return new FormationCause(new Problem(fact, step), /* awaitsOthers= */ false);
    }
}

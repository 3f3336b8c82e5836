package consul.launcher.drill;

import java.util.List;

/// One run of a scenario.
///
/// @param repetition 0 for the first run
/// @param defaults whether Consul elects and the launcher confirms as slowly as they do by default
/// @param hooks whether an autoscaling group that replaces servers has lifecycle hooks
record Run(Scenario scenario, int repetition, boolean defaults, boolean hooks) {

    /// With the shortest times, and with hooks.
    static Run quick(Scenario scenario) {
        return new Run(scenario, 0, false, true);
    }

    String label() {
        return repetition == 0 ? scenario.label() : scenario.label() + "." + (repetition + 1);
    }

    /// The beginning of its loopback addresses, which no other run has.
    String subnet() {
        return "127." + repetition + "." + (100 + List.of(Scenario.values()).indexOf(scenario)) + ".";
    }
}

package consul.launcher.cli.doctor;

import consul.launcher.common.protocol.Prerequisite.Observation;
import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.common.settings.Variables;
import consul.launcher.start.context.RunningSetup;
import consul.launcher.watch.protection.Observations;
import consul.launcher.watch.protection.Protection;
import consul.launcher.watch.protection.ProtectionRules;
import consul.launcher.watch.protection.ProtectionSetup;
import consul.launcher.watch.protection.ProtectionState;
import consul.launcher.watch.protection.Protections;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Collects what the other checks find out about the protections' prerequisites, and prints the state of each
/// protection.
final class ProtectionExam {

    private final RunningSetup setup;
    private final DoctorReport report;

    private Observations observed;
    private Optional<String> whyRecoveryIsUnknown = Optional.empty();

    ProtectionExam(RunningSetup setup, DoctorReport report) {
        this.setup = setup;
        this.report = report;
        this.observed = setup.observed();
    }

    void add(Observation observation) {
        observed = observed.with(observation);
    }

    boolean isRejoinOn() {
        return ProtectionRules.decide(setup.agent(), observed)
                .of(Protection.REJOIN)
                .isOn();
    }

    void recoveryIsUnknown(String why) {
        whyRecoveryIsUnknown = Optional.of(why);
    }

    void run() {
        setup.variablesWithoutEffect().ifPresent(text -> report.warning("entry point", text));
        Protections known = ProtectionRules.decide(setup.agent(), observed);
        Protections all = whyRecoveryIsUnknown
                .map(why -> known.withUnknown(Protection.RECOVERY, ProtectionState.unknown(why)))
                .orElse(known);
        if (report.isPipe()) {
            all.states().forEach(this::print);
        } else {
            printFolded(all);
        }
    }

    /// The protections that are off for an ordinary reason share a row, so that they don't hide a finding.
    private void printFolded(Protections all) {
        List<String> notSet = new ArrayList<>();
        List<String> forServers = new ArrayList<>();
        all.states().forEach((protection, state) -> {
            if (state.isNotSet()) {
                notSet.add(protection.label());
            } else if (state.equals(ProtectionRules.SERVERS_ONLY)) {
                forServers.add(protection.label());
            } else {
                print(protection, state.explained());
            }
        });
        printOff("not configured", notSet);
        printOff("only for servers", forServers);
    }

    private void printOff(String why, List<String> labels) {
        if (!labels.isEmpty()) {
            report.skipped("protections", why + ": " + String.join(", ", labels));
        }
    }

    private void print(Protection protection, ProtectionState state) {
        switch (state.kind()) {
            case ON -> report.ok(protection.label(), state.line());
            case OFF -> report.skipped(protection.label(), state.line());
            case UNKNOWN -> report.warning(protection.label(), state.line());
            case NOT_WORKING -> {
                if (isOffByDefault(protection)) {
                    report.warning(protection.label(), state.line());
                } else {
                    report.problem(protection.label(), state.line());
                }
            }
        }
    }

    /// Whether the protection would just be off, if no variable had the mode `advise`, which asks for no action.
    private boolean isOffByDefault(Protection protection) {
        ProtectionSetup agent = setup.agent();
        Map<String, String> unset = new HashMap<>();
        for (var mode : List.of(Variables.CONSUL_QUORUM_RECOVERY, Variables.CONSUL_SNAPSHOT_RESTORE)) {
            if (agent.variables().environment().value(mode).equals(Optional.of(RecoveryMode.ADVISE))) {
                unset.put(mode.name(), "");
            }
        }
        return ProtectionRules.decide(agent.with(unset), observed)
                        .of(protection)
                        .kind()
                == ProtectionState.Kind.OFF;
    }
}

package consul.launcher.agent.command;

import consul.launcher.common.settings.FailSafe;
import consul.launcher.common.variable.Problem;
import java.util.ArrayList;
import java.util.List;

/// Problems, warnings and notes that are collected while a command is planned.
///
/// @param problems errors that stop the launch, each with its remedy
/// @param faults wrong settings that don't stop the launch, but turn a requested feature off
/// @param warnings settings that work but are probably not intended
/// @param refusals those of the warnings that say that Consul will refuse its configuration
/// @param notes why flags are passed or left out, without values that may be secret
public record Diagnostics(
        List<Problem> problems,
        List<Problem> faults,
        List<String> warnings,
        List<Problem> refusals,
        List<String> notes) {

    public Diagnostics() {
        this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    }

    public void problem(String what, String remedy) {
        problems.add(new Problem(what, remedy));
    }

    public void fault(Problem problem) {
        faults.add(FailSafe.explained(problem));
    }

    public void warn(String warning) {
        warnings.add(warning);
    }

    /// Warns of a setting that Consul will refuse. The launch goes on, since Consul is the judge of its configuration.
    public void warnOfRefusal(Problem problem) {
        refusals.add(problem);
        warn(problem.line());
    }

    /// Warns of a wrong value that changes nothing for this agent.
    public void warnOfUnused(Problem problem) {
        warn(problem.line() + "; this agent doesn't use it");
    }

    public void note(String note) {
        notes.add(note);
    }
}

package consul.launcher.agent.command;

import consul.launcher.common.settings.FailSafe;
import consul.launcher.common.variable.Problem;
import java.util.ArrayList;
import java.util.List;

/// Problems, warnings and notes that are collected while a command is planned.
///
/// @param problems errors that stop the launch, each with its remedy
/// @param faults wrong settings that don't stop the launch, but turn a requested feature off
/// @param notes why flags are passed or left out, without values that may be secret
public record Diagnostics(List<Problem> problems, List<Problem> faults, List<Warning> warnings, List<String> notes) {

    public Diagnostics() {
        this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    }

    public void problem(String what, String remedy) {
        problems.add(new Problem(what, remedy));
    }

    public void fault(Problem problem) {
        faults.add(FailSafe.explained(problem));
    }

    public void warn(String warning) {
        warnings.add(new Warning.Advice(warning));
    }

    /// See [Warning.RefusedByConsul].
    public void warnOfRefusal(Problem problem) {
        warnings.add(new Warning.RefusedByConsul(problem));
    }

    public void warnOfUnreadableFile(String why, String remedy) {
        warnings.add(new Warning.UnreadableFile(why, remedy));
    }

    /// Warns of a wrong value that changes nothing for this agent.
    public void warnOfUnused(Problem problem) {
        warn(problem.line() + "; this agent doesn't use it");
    }

    public void note(String note) {
        notes.add(note);
    }

    public List<String> warningLines() {
        return warnings.stream().map(Warning::line).toList();
    }
}

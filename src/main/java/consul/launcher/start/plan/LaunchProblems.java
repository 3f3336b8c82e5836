package consul.launcher.start.plan;

import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.command.Diagnostics;
import consul.launcher.agent.command.Discovery;
import consul.launcher.common.variable.Problem;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Collects the problems, warnings and notes of one planning, so that the user sees them all at once.
final class LaunchProblems {

    private final List<LaunchProblem> problems = new ArrayList<>();
    private final Diagnostics diagnostics = new Diagnostics();

    /// Takes the warnings, the notes, and the problems of the kind `SETTINGS`.
    Diagnostics diagnostics() {
        return diagnostics;
    }

    void add(LaunchProblem.Kind kind, List<Problem> found) {
        for (Problem problem : found) {
            problems.add(new LaunchProblem(kind, problem));
        }
    }

    boolean hasProblems() {
        return !problems.isEmpty() || !diagnostics.problems().isEmpty();
    }

    LaunchPlanResult.Refused refuse(Optional<AgentRole> role, Path dataDirectory, Discovery discovery) {
        List<LaunchProblem> all = new ArrayList<>(problems);
        for (Problem problem : diagnostics.problems()) {
            all.add(new LaunchProblem(LaunchProblem.Kind.SETTINGS, problem));
        }
        all.sort(Comparator.comparing(LaunchProblem::kind));

        return new LaunchPlanResult.Refused(
                role, dataDirectory, discovery, all, diagnostics.faults(), diagnostics.warnings());
    }
}

package consul.launcher.start.plan;

import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.command.Discovery;
import consul.launcher.agent.command.Warning;
import consul.launcher.common.variable.Problem;
import consul.launcher.start.context.LaunchException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The result of planning: a [LaunchPlan], or the problems that stop the launch. Both describe the agent.
public sealed interface LaunchPlanResult permits LaunchPlan, LaunchPlanResult.Refused {

    /// Empty if the command is not an agent, or only prints the agent's help.
    Optional<AgentRole> role();

    /// Where the agent keeps its data; `CONSUL_DATA_DIR` if the command names no directory.
    Path dataDirectory();

    /// How the agent finds its cluster.
    Discovery discovery();

    /// All problems, sorted by kind; none for a [LaunchPlan].
    List<LaunchProblem> problems();

    /// Invalid settings that don't stop the launch, but turn a configured feature off. `run` logs them as warnings,
    /// while `doctor` and `plan` treat them as problems.
    List<Problem> faults();

    /// The plan, for a command that can't go on without one.
    ///
    /// @throws LaunchException with all problems, and the exit code of the first
    LaunchPlan orThrow();

    /// A launch with at least one problem.
    ///
    /// @param warnings with the failed requests for metadata
    record Refused(
            Optional<AgentRole> role,
            Path dataDirectory,
            Discovery discovery,
            List<LaunchProblem> problems,
            List<Problem> faults,
            List<Warning> warnings)
            implements LaunchPlanResult {

        /// What may explain the problems.
        public List<String> details() {
            return Stream.concat(
                            warnings.stream().map(Warning::line),
                            faults.stream().map(Problem::line))
                    .toList();
        }

        @Override
        public LaunchPlan orThrow() {
            List<String> lines =
                    problems.stream().map(each -> each.problem().line()).toList();
            throw new LaunchException(problems.getFirst().kind().exitCode(), lines, details());
        }
    }
}

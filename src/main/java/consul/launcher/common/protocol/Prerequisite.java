package consul.launcher.common.protocol;

import consul.launcher.common.variable.Problem;
import java.util.List;
import java.util.stream.Collectors;

/// A condition that a protection or the agent needs besides its settings, and that can only be checked by trying it.
public enum Prerequisite {
    /// The server knows its EC2 instance.
    EC2_INSTANCE,
    /// The memory limit had room for the operator when the agent started.
    ROOM_FOR_OPERATOR,
    /// EC2 answers the search by tag, and finds the servers' instances.
    SEARCH_BY_TAG,
    /// Each server answers the others, and its instance is known.
    SERVERS_ANSWER,
    /// The autoscaling group has the lifecycle hooks, and lets the launcher complete them.
    LIFECYCLE_HOOKS,
    /// The leader's last round of snapshots has worked, and the store has a recent one.
    SNAPSHOT_ROUND,
    /// The cluster knows the tokens in the variables.
    TOKENS,
    /// The catalog's entry for the node matches the agent. No protection depends on it.
    CATALOG_ENTRY,
    // The launcher's token has the ACL rules for a feature.
    RULES_TO_LEAVE,
    RULES_FOR_LAUNCH_HOOK,
    RULES_TO_RECOVER,
    RULES_TO_REJOIN,
    RULES_FOR_SNAPSHOTS;

    /// @param text what was seen; may be empty
    public Observation holds(String text) {
        return new Observation(this, true, text);
    }

    /// @param text the cause and the remedy
    public Observation fails(String text) {
        return new Observation(this, false, text);
    }

    /// @param seen the text to report if there is no problem
    public Observation holdsWithout(List<Problem> problems, String seen) {
        if (problems.isEmpty()) {
            return holds(seen);
        }
        return fails(problems.stream()
                .map(problem -> problem.remedy().isEmpty() ? problem.what() : problem.line())
                .collect(Collectors.joining("; ")));
    }

    /// The result of trying a prerequisite.
    public record Observation(Prerequisite prerequisite, boolean holds, String text) {}
}

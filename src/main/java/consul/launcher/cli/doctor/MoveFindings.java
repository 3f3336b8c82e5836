package consul.launcher.cli.doctor;

import consul.launcher.common.log.ShellWords;
import consul.launcher.common.variable.Problem;
import java.util.ArrayList;
import java.util.List;

/// How a launch plan differs from the agent that it would replace.
///
/// @param losses the differences that would cost data, the agent's identity or a protection
/// @param changes the other differences
/// @param notCompared each a thing, with the reason
record MoveFindings(List<Problem> losses, List<Problem> changes, List<String> notCompared) {

    static final String KEEP_CONFIGURATION =
            "give the new task the old one's flags, CONSUL_LOCAL_CONFIG, and volumes with configuration";

    /// Empty ones, to be filled.
    MoveFindings() {
        this(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
    }

    /// Words a difference, such as "the datacenter is eu now, and would be dc1".
    ///
    /// @param subject with its verb
    static Problem difference(String subject, Object now, Object planned, String remedy) {
        return new Problem(subject + " " + now + " now, and would be " + planned, remedy);
    }

    /// The remedy for a difference that flags remove.
    static String give(String... flags) {
        return "to keep it, give: " + ShellWords.command(flags);
    }
}

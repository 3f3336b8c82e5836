package consul.launcher.operator.blockers;

import consul.launcher.agent.api.AclRule;
import consul.launcher.common.variable.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The servers that would block a quorum recovery, by node name.
///
/// @param unidentified the servers whose instance isn't known, so that they can't be proven dead
/// @param silent the servers that are alive, but don't report their raft state to this server
public record RecoveryBlockers(Set<String> unidentified, Set<String> silent) {

    public static final RecoveryBlockers NONE = new RecoveryBlockers(Set.of(), Set.of());

    public RecoveryBlockers {
        unidentified = Set.copyOf(unidentified);
        silent = Set.copyOf(silent);
    }

    List<Problem> problems() {
        List<Problem> problems = new ArrayList<>();
        if (!unidentified.isEmpty()) {
            problems.add(new Problem(
                    "quorum recovery can't work yet: the EC2 instance of " + list(unidentified) + " isn't known",
                    "run each of these servers with the launcher and with access to EC2's metadata, or pass it"
                            + " -node-meta=instance-id:ID"));
        }
        if (!silent.isEmpty()) {
            problems.add(new Problem(
                    "quorum recovery can't work yet: the HTTP API of " + list(silent) + " can't be read from here",
                    "let all servers reach each other at their HTTP port, and with TLS at their HTTPS port (-client,"
                            + " security group, certificates), and with ACLs give the launcher's token "
                            + AclRule.AGENT_READ.text()));
        }
        return problems;
    }

    private static String list(Set<String> names) {
        return String.join(", ", new TreeSet<>(names));
    }
}

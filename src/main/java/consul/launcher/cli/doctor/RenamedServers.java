package consul.launcher.cli.doctor;

import consul.launcher.agent.api.Member;
import consul.launcher.common.log.ShellWords;
import consul.launcher.common.variable.Problem;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Finds running servers that gossip still lists under a former name. When a member has left, the leader removes it
/// from raft by its node id. So the leader can remove the running server for as long as the former name is listed.
final class RenamedServers {

    private RenamedServers() {}

    static List<Problem> problems(List<Member> members) {
        Map<String, String> aliveNames = new HashMap<>();
        for (Member member : members) {
            if (member.isLiveServer()) {
                member.id().ifPresent(id -> aliveNames.put(id, member.name()));
            }
        }
        List<Problem> problems = new ArrayList<>();
        for (Member member : members) {
            String currentName = aliveNames.get(member.id().orElse(""));
            if (currentName != null && member.isServer() && !member.isLiveServer()) {
                String prune = ShellWords.command("consul", "force-leave", "-prune", "--", member.name());
                problems.add(new Problem(
                        currentName + " is still listed under its former name " + member.name()
                                + ", so it can lose its vote",
                        "stop no server until all are voters, and run: " + prune));
            }
        }
        return problems;
    }
}

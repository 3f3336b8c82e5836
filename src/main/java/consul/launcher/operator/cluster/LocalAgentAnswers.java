package consul.launcher.operator.cluster;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.servers.AgentReport;
import java.util.ArrayList;
import java.util.List;

/// What the local agent reports about itself and about its gossip pool.
public record LocalAgentAnswers(ApiAnswer<AgentReport> self, ApiAnswer<List<Member>> members) {

    private static final String NAME = "this server's agent";

    /// Empty if the agent didn't list its members.
    public List<Member> servers() {
        List<Member> all = members.toOptional().orElse(List.of());
        return all.stream().filter(Member::isServer).toList();
    }

    List<Member> clients() {
        List<Member> all = members.toOptional().orElse(List.of());
        return all.stream().filter(member -> !member.isServer()).toList();
    }

    public List<Refusal> refusals() {
        List<Refusal> refusals = new ArrayList<>();
        if (self instanceof ApiAnswer.Denied(String rule, var _)) {
            refusals.add(new Refusal(NAME, rule));
        }
        if (members instanceof ApiAnswer.Denied(String rule, var _)) {
            refusals.add(new Refusal(NAME, rule));
        }
        return refusals;
    }
}

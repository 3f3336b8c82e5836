package consul.launcher.operator.cluster;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.servers.AgentReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// What the local agent reports about itself and about its gossip pool.
public record LocalAgentAnswers(ApiAnswer<AgentReport> self, ApiAnswer<List<Member>> members) {

    private static final String NAME = "this server's agent";

    /// Empty if the local agent didn't answer, which blocks a recovery.
    public Optional<AgentReport> report() {
        return switch (self) {
            case Ok(AgentReport report) -> Optional.of(report);
            case Failed<?> _ -> Optional.empty();
        };
    }

    /// The gossip pool. Without it there is nobody to ask, and the recovery counts this agent as not answering.
    public List<Member> pool() {
        return switch (members) {
            case Ok(List<Member> all) -> all;
            case Failed<?> _ -> List.of();
        };
    }

    public List<Member> servers() {
        return pool().stream().filter(Member::isServer).toList();
    }

    List<Member> clients() {
        return pool().stream().filter(member -> !member.isServer()).toList();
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

package consul.launcher.operator.ledger;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.servers.AgentReport;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/// The agents' answers of one round, for lookups.
public final class AnswerIndex {

    private final Map<String, List<AgentReport>> byRaftId;

    public AnswerIndex(List<AgentReport> all) {
        this.byRaftId = all.stream().collect(Collectors.groupingBy(AgentReport::raftId));
    }

    /// More than one if a disk was copied.
    public List<AgentReport> withId(String raftId) {
        return byRaftId.getOrDefault(raftId, List.of());
    }

    public Optional<AgentReport> from(Member member) {
        if (member.id().isEmpty()) {
            return Optional.empty();
        }
        return withId(member.id().get()).stream()
                .filter(answer -> answer.isFrom(member))
                .findFirst();
    }
}

package consul.launcher.operator.blockers;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.agent.servers.Agents;
import consul.launcher.agent.servers.ConsulAgents;
import consul.launcher.common.variable.Problem;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.cluster.OtherDatacenters;
import consul.launcher.operator.ledger.AnswerIndex;
import consul.launcher.operator.ledger.RecoveryLedger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// What the servers that are alive report about themselves while the cluster has a leader.
///
/// @param members the servers in gossip
/// @param answers the local agent's among them
public record ServerSurvey(AgentReport self, List<Member> members, List<AgentReport> answers) {

    /// Short, since an outage isn't watched until this step has ended.
    public static final Duration LIMIT = Duration.ofSeconds(3);

    public static ServerSurvey take(Agents agents, AgentReport self, List<Member> members) {
        List<String> addresses = members.stream()
                .filter(member -> member.isLiveServer() && !self.isFrom(member))
                .map(Member::address)
                .toList();
        List<AgentReport> answers = new ArrayList<>(List.of(self));
        answers.addAll(
                ConsulAgents.ofThoseThatAnswer(agents.ask(addresses, LIMIT)).values());
        return new ServerSurvey(self, members, answers);
    }

    /// Names the tagged instances that run an agent neither of this cluster nor of another datacenter.
    ///
    /// @param pool the whole gossip pool
    public Optional<Problem> instancesWithoutAgent(Agents agents, Instances tagged, List<Member> pool) {
        var others = new OtherDatacenters(agents, Optional.of(self));
        return new BlockingInstances(others.leaveOut(tagged, pool, LIMIT)).withoutAgent(pool, answers);
    }

    /// @param ledger already updated with this survey
    public RecoveryBlockers gaps(RecoveryLedger ledger) {
        AnswerIndex index = new AnswerIndex(answers);
        Set<String> configured = self.serverIds();
        Set<String> unidentified = new HashSet<>();
        Set<String> silent = new HashSet<>();
        for (Member member : members) {
            String raftId = member.id().orElse("");
            boolean answered = index.from(member).isPresent();
            if (member.isLiveServer() && !answered) {
                silent.add(member.name());
            }
            if ((answered || configured.contains(raftId)) && !ledger.knowsInstance(raftId)) {
                unidentified.add(member.name());
            }
        }
        return new RecoveryBlockers(unidentified, silent);
    }
}

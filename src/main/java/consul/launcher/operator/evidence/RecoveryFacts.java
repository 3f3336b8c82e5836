package consul.launcher.operator.evidence;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.data.LauncherFiles.DataState;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.common.settings.RecoverySettings;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.cluster.Ec2Answers;
import consul.launcher.operator.cluster.Refusal;
import consul.launcher.operator.ledger.DeathProof;
import consul.launcher.operator.ledger.RecoveryLedger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Everything that one server's operator knows at one moment.
///
/// @param instanceId this server's EC2 instance id; empty if it isn't known
/// @param self the local agent, empty if it didn't answer; with Consul stopped, its answer from just before
/// @param watchedSince since when this server has watched for a leader without a gap
/// @param leaders the last leader that each agent knew, the local agent among them
/// @param members the servers in gossip, as the local agent sees them; with Consul stopped from just before
/// @param answers the other servers and tagged instances that answered
/// @param refusals the ACL rules that the token lacks
/// @param ledger what was kept from earlier, updated with these facts
public record RecoveryFacts(
        Instant at,
        RecoverySettings settings,
        Optional<String> instanceId,
        Optional<AgentReport> self,
        DataState data,
        Instant watchedSince,
        List<LeaderSeen> leaders,
        List<Member> members,
        List<AgentReport> answers,
        List<Refusal> refusals,
        Ec2Answers ec2,
        RecoveryLedger ledger) {

    /// The address of a leader that an agent reported, and the last time that it did.
    public record LeaderSeen(String by, String leader, Instant at) {}

    public RecoveryFacts {
        leaders = List.copyOf(leaders);
        members = List.copyOf(members);
        answers = List.copyOf(answers);
        refusals = List.copyOf(refusals);
    }

    public boolean isOwnInstance(String id) {
        return instanceId.equals(Optional.of(id));
    }

    /// See [Ec2Answers#trusted].
    public Optional<Instances> trusted(DescribeInstancesResult result) {
        return instanceId.flatMap(own -> Ec2Answers.trusted(result, own));
    }

    /// The servers that have answered and have raft data, this one included, the best log first.
    public List<AgentReport> serversWithData() {
        List<AgentReport> servers = new ArrayList<>(allAnswers());
        servers.removeIf(server -> server.raft().hasNoData());
        servers.sort(AgentReport.BEST_LOG_FIRST);
        return servers;
    }

    /// When EC2's second "terminated" can complete the next proof of death.
    public Instant nextProofAt() {
        return ledger.seen().values().stream()
                .map(first -> first.plus(DeathProof.SPACING))
                .filter(due -> due.isAfter(ec2.at()))
                .min(Instant::compareTo)
                .orElse(Instant.MAX);
    }

    /// The answers of all agents, the local agent included.
    public List<AgentReport> allAnswers() {
        return Stream.concat(answers.stream(), self.stream()).toList();
    }
}

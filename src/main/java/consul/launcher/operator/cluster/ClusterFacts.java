package consul.launcher.operator.cluster;

import consul.launcher.agent.servers.AgentReport;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The result of one poll of the cluster.
///
/// @param instanceId the id of this EC2 instance; empty if it isn't known
/// @param answers one of each other agent: the servers that are alive in gossip, and the agents on tagged instances
/// @param refusals the ACL denials of all agents, the local agent's first
public record ClusterFacts(
        Instant at,
        Optional<String> instanceId,
        LocalAgentAnswers own,
        Ec2Answers ec2,
        List<AgentReport> answers,
        List<Refusal> refusals) {}

package consul.launcher.operator.ledger;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.servers.AgentReport;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Whether gossip may show a dead server alive. An agent that has just started takes its members from others, which
/// may not have noticed a death yet. Such a server looks like one whose volume has moved, which blocks a recovery.
///
/// @param reports of the agents that were asked, the local agent's among them
public record StaleGossip(RecoveryLedger ledger, List<AgentReport> reports, Instant now) {

    /// True only without a leader: a leader writes a moved server's new address into the configuration.
    boolean mayExplain(Member member) {
        boolean hasLeader = reports.stream().anyMatch(report -> !report.leader().isEmpty());
        boolean answers = new AnswerIndex(reports).from(member).isPresent();
        if (hasLeader || answers || !member.isLiveServer()) {
            return false;
        }
        return wasJustTerminated(member) && hasConfiguredAddress(member);
    }

    /// Limited by the clock and not by the proof of death, which an outage of EC2 delays without end.
    private boolean wasJustTerminated(Member member) {
        Set<String> instances = ledger.namesOf(member.id().orElse(""));
        if (!instances.stream().allMatch(ledger::wasTerminated)) {
            return false;
        }
        return instances.stream()
                .map(ledger.seen()::get)
                .anyMatch(first -> first != null && now.isBefore(first.plus(DeathProof.SPACING)));
    }

    /// Whether the raft configurations know a server at its address in gossip, and at no other.
    private boolean hasConfiguredAddress(Member member) {
        Set<String> addresses = reports.stream()
                .flatMap(report -> report.raft().configuration().stream())
                .filter(server -> member.id().equals(Optional.of(server.id())))
                .map(RaftServer::address)
                .collect(Collectors.toSet());
        return addresses.equals(Set.of(member.raftAddress()));
    }
}

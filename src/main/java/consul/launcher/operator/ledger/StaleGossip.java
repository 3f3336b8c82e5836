package consul.launcher.operator.ledger;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.operator.cluster.Refusal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Takes back a move that was only stale gossip. An agent that has just started takes its members from others, which
/// may not have noticed a death yet. [ServerInstances] records such a server as moved, which blocks a recovery. The
/// record stays unless this operator sees the server fail in time.
public final class StaleGossip {

    /// A server that gossip showed alive, and the time by which it must have failed if that was stale.
    private record Doubt(Member member, Instant until) {}

    private final List<Doubt> doubts = new ArrayList<>();

    /// Doubts the servers that look alive at their configured address, although their instance has just been
    /// terminated. A leader or a refusal in this round ends all doubts, since it may come from such a server.
    ///
    /// @param unseen the servers that this launcher sees for the first time
    /// @param ledger without what this round's gossip shows
    public void doubt(List<Member> unseen, List<AgentReport> reports, List<Refusal> refusals, RecoveryLedger ledger) {
        boolean hasLeader = reports.stream().anyMatch(report -> !report.leader().isEmpty());
        if (hasLeader || !refusals.isEmpty()) {
            doubts.clear();
            return;
        }
        for (Member member : unseen) {
            if (member.isLiveServer() && hasConfiguredAddress(member, reports)) {
                provableAt(member, ledger).ifPresent(until -> doubts.add(new Doubt(member, until)));
            }
        }
    }

    /// Returns the ledger without the move of each doubted server that has failed in time.
    /// Any change in gossip ends the doubt.
    public RecoveryLedger settle(RecoveryLedger ledger, List<Member> members, Instant now) {
        doubts.removeIf(doubt -> !now.isBefore(doubt.until()));
        List<Doubt> stale = doubts.stream()
                .filter(doubt -> isShown(doubt.member(), Member.Status.FAILED, members))
                .toList();
        doubts.removeIf(doubt -> !isShown(doubt.member(), Member.Status.ALIVE, members));
        InstanceNames names = new InstanceNames(ledger);
        for (Doubt doubt : stale) {
            String move = ServerInstances.unknownInstanceOf(doubt.member());
            names.removeIf(doubt.member().id().orElse(""), move::equals);
        }
        return names.putInto(ledger);
    }

    /// Whether gossip shows a server with this status, and under no other name or address than before.
    private static boolean isShown(Member before, Member.Status status, List<Member> members) {
        List<Member> sameId = members.stream()
                .filter(member -> member.id().equals(before.id()))
                .toList();
        return sameId.equals(
                List.of(new Member(before.name(), before.address(), before.port(), status, before.tags())));
    }

    /// When EC2 can first prove a server dead. Empty if it has already, or if an instance isn't terminated.
    private static Optional<Instant> provableAt(Member member, RecoveryLedger ledger) {
        Set<String> instances = ledger.namesOf(member.id().orElse(""));
        if (!instances.stream().allMatch(ledger::wasTerminated)) {
            return Optional.empty();
        }
        return instances.stream()
                .map(ledger.seen()::get)
                .filter(Objects::nonNull)
                .max(Comparator.naturalOrder())
                .map(first -> first.plus(DeathProof.SPACING));
    }

    /// Whether the raft configurations know a server at its address in gossip, and at no other.
    private static boolean hasConfiguredAddress(Member member, List<AgentReport> reports) {
        Set<String> addresses = reports.stream()
                .flatMap(report -> report.raft().configuration().stream())
                .filter(server -> member.id().equals(Optional.of(server.id())))
                .map(RaftServer::address)
                .collect(Collectors.toSet());
        return addresses.equals(Set.of(member.raftAddress()));
    }
}

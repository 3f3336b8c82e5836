package consul.launcher.operator.ledger;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.common.text.InstanceId;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Finds out which instance each server runs on, for the ledger. Gossip has no node metadata, so the sources are, in
/// this order: the server's own answer, the catalog, a node name that is an instance id.
///
/// The invariant of a recovery: a server counts as dead only if EC2 has proven every instance terminated that it may
/// run on. So its [Whereabouts] never lose an instance that it was seen on. A sign that it may run elsewhere is
/// recorded as [Whereabouts.Moved], which no proof fits. Only news of the server's present instance removes that.
public final class ServerInstances {

    /// A server under one node name.
    private record Node(String raftId, String name) {}

    /// How gossip showed a server.
    ///
    /// @param confirmed whether it has answered, and hasn't moved since
    record Sighting(String id, String name, String address, boolean alive, boolean confirmed) {}

    /// What the next operator must know to notice that a server has moved.
    public record Memory(List<Sighting> lastSeen) {}

    private final Map<Node, Sighting> lastSeen = new HashMap<>();

    public Memory memory() {
        return new Memory(List.copyOf(lastSeen.values()));
    }

    public void restore(Memory memory) {
        memory.lastSeen().forEach(this::remember);
    }

    /// Returns the ledger with what this round shows.
    ///
    /// @param reports of the agents that were asked, the local agent's among them
    /// @param catalog looks up the instance in a member's node metadata
    public RecoveryLedger learn(
            RecoveryLedger ledger,
            List<Member> members,
            List<AgentReport> reports,
            Function<Member, Optional<String>> catalog) {
        InstancesByRaftId names = new InstancesByRaftId(ledger);
        AnswerIndex answers = new AnswerIndex(reports);
        for (Member member : members) {
            String raftId = member.id().orElse("");
            boolean confirmed = true;
            if (answers.from(member).isEmpty()) {
                confirmed = wasConfirmed(member);
                if (mayHaveMoved(member, names.of(raftId), ledger)) {
                    names.add(raftId, new Whereabouts.Moved(member.name(), member.address()));
                    confirmed = false;
                }
                if (!confirmed || !InstancesByRaftId.areInstances(names.of(raftId))) {
                    lookUp(member, names, catalog);
                }
            }
            remember(new Sighting(raftId, member.name(), member.address(), member.isLiveServer(), confirmed));
        }
        reports.forEach(report -> names.locate(report.raftId(), report.name()));
        return names.putInto(ledger);
    }

    /// Learns the instance of a server that doesn't answer from the catalog, or else from its node name.
    private void lookUp(Member member, InstancesByRaftId names, Function<Member, Optional<String>> catalog) {
        String raftId = member.id().orElse("");
        Optional<String> registered = catalog.apply(member);
        if (registered.isPresent()) {
            // The catalog lags behind: an instance that is known already may be the one that the server has left.
            if (!names.of(raftId).contains(registered.get())) {
                names.locate(raftId, registered.get());
            }
            return;
        }
        boolean isNewInstanceId = InstanceId.isOne(member.name()) && lastSighting(member) == null;
        if (names.of(raftId).isEmpty() || isNewInstanceId) {
            names.add(raftId, Whereabouts.of(member.name()));
        }
    }

    /// Whether a server has a new address, or is alive again although its known instances are terminated.
    ///
    /// Just after this agent's start, gossip can still show a dead server alive. That counts too, since a server
    /// that has moved with its address and is then cut off looks exactly the same.
    private boolean mayHaveMoved(Member member, Set<String> instances, RecoveryLedger ledger) {
        Sighting before = lastSighting(member);
        if (before != null && !before.address().equals(member.address())) {
            return true;
        }
        boolean wasAlive = before != null && before.alive();
        if (wasAlive || !member.isLiveServer()) {
            return false;
        }
        return !instances.isEmpty() && instances.stream().allMatch(ledger::wasTerminated);
    }

    private boolean wasConfirmed(Member member) {
        Sighting before = lastSighting(member);
        return before != null && before.confirmed();
    }

    private @Nullable Sighting lastSighting(Member member) {
        return lastSeen.get(new Node(member.id().orElse(""), member.name()));
    }

    private void remember(Sighting sighting) {
        lastSeen.put(new Node(sighting.id(), sighting.name()), sighting);
    }

    /// Forgets each node name that was mistaken for an instance id: the server itself names another instance, and EC2
    /// knows no instance of that name. Such a name could never be proven dead, and would block every recovery.
    public static RecoveryLedger forgetMereNames(
            RecoveryLedger ledger, List<Member> members, List<AgentReport> reports, Instances listed) {
        InstancesByRaftId names = new InstancesByRaftId(ledger);
        AnswerIndex answers = new AnswerIndex(reports);
        for (Member member : members) {
            String name = member.name();
            Optional<AgentReport> answer = answers.from(member);
            if (answer.isEmpty() || answer.get().name().equals(name)) {
                continue;
            }
            if (listed.state(name).isEmpty() && ledger.proof(name).isEmpty()) {
                names.removeIf(answer.get().raftId(), name::equals);
            }
        }
        return names.putInto(ledger);
    }
}

package consul.launcher.operator.recovery;

import consul.launcher.config.InstanceId;
import consul.launcher.consul.AgentReport;
import consul.launcher.consul.Member;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/// Finds out which instance each server runs on, for the ledger. Gossip has no node metadata, so the sources are, in
/// this order: the server's own answer, the catalog, a node name that is an instance id.
final class ServerInstances {

    /// A server under one node name.
    record Node(String raftId, String name) {
        Node(Member member) {
            this(member.id().orElse(""), member.name());
        }
    }

    /// How gossip showed each server last.
    private final Map<Node, Member> lastSeen = new HashMap<>();

    /// The servers that have answered, and haven't moved since.
    private final Set<Node> confirmed = new HashSet<>();

    /// What the next operator must know to notice that a server has moved.
    record Memory(List<Member> lastSeen, Set<Node> confirmed) {}

    Memory memory() {
        return new Memory(List.copyOf(lastSeen.values()), Set.copyOf(confirmed));
    }

    void restore(Memory memory) {
        memory.lastSeen().forEach(member -> lastSeen.put(new Node(member), member));
        confirmed.addAll(memory.confirmed());
    }

    /// Returns the ledger with what this round shows.
    ///
    /// @param answers of the agents that were asked, the own one among them
    /// @param catalog looks up the instance in a member's node metadata
    RecoveryLedger learn(
            RecoveryLedger ledger,
            List<Member> members,
            List<AgentReport> answers,
            Function<Member, Optional<String>> catalog) {
        RecoveryLedger learnt = ledger;
        for (Member member : members) {
            Node node = new Node(member);
            if (answers.stream().anyMatch(answer -> answer.isFrom(member))) {
                confirmed.add(node);
            } else {
                learnt = learnOfSilent(learnt, member, catalog);
            }
            lastSeen.put(node, member);
        }
        for (AgentReport answer : answers) {
            learnt = learnt.locate(answer.raftId(), answer.name());
        }
        return learnt;
    }

    private RecoveryLedger learnOfSilent(
            RecoveryLedger before, Member member, Function<Member, Optional<String>> catalog) {
        Node node = new Node(member);
        RecoveryLedger ledger = before;
        if (mayHaveMoved(member, ledger)) {
            // This is no instance id, so nothing proves the server dead until its new instance is known.
            ledger = ledger.learn(node.raftId(), member.name() + " at " + member.address());
            confirmed.remove(node);
        }
        if (confirmed.contains(node) && ledger.knowsInstance(node.raftId())) {
            return ledger;
        }
        Set<String> known = ledger.namesOf(node.raftId());
        Optional<String> registered = catalog.apply(member);
        if (registered.isPresent()) {
            // The catalog lags behind: an instance that is known already may be the one that the server has left.
            return known.contains(registered.get()) ? ledger : ledger.locate(node.raftId(), registered.get());
        }
        boolean isNewInstanceId = InstanceId.isOne(member.name()) && !lastSeen.containsKey(node);
        if (known.isEmpty() || isNewInstanceId) {
            return ledger.learn(node.raftId(), member.name());
        }
        return ledger;
    }

    /// Whether a server has a new address, or has come to life although its instances are terminated.
    private boolean mayHaveMoved(Member member, RecoveryLedger ledger) {
        Node node = new Node(member);
        Member before = lastSeen.get(node);
        if (before != null && !before.address().equals(member.address())) {
            return true;
        }
        boolean wasAlive = before != null && before.isLiveServer();
        if (wasAlive || !member.isLiveServer()) {
            return false;
        }
        Set<String> instances = ledger.namesOf(node.raftId());
        return !instances.isEmpty() && instances.stream().allMatch(ledger::wasTerminated);
    }

    /// Forgets each node name that was taken for an instance id, if the server itself names another instance and EC2
    /// knows none of that name. Such a name could never be proven dead, and would block every recovery.
    static RecoveryLedger forgetMereNames(
            RecoveryLedger ledger, List<Member> members, List<AgentReport> answers, Instances listed) {
        RecoveryLedger cleaned = ledger;
        for (Member member : members) {
            String name = member.name();
            if (listed.state(name).isPresent() || ledger.proof(name).isPresent()) {
                continue;
            }
            for (AgentReport answer : answers) {
                if (answer.isFrom(member) && !answer.name().equals(name)) {
                    cleaned = cleaned.forget(answer.raftId(), name);
                }
            }
        }
        return cleaned;
    }
}

package consul.launcher.operator.evidence;

import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.ledger.AnswerIndex;
import consul.launcher.operator.ledger.DeathProof;
import consul.launcher.operator.ledger.Whereabouts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Decides which servers and instances the facts prove dead. All others may be alive.
public final class Liveness {

    /// Why a server isn't proven dead.
    ///
    /// @param subject the instance, or the raft id where no instance is known
    public record PossiblyAlive(BlockedReason reason, String subject, String detail) {}

    private final RecoveryFacts facts;
    private final AnswerIndex answers;

    public Liveness(RecoveryFacts facts) {
        this.facts = facts;
        this.answers = new AnswerIndex(facts.answers());
    }

    /// Every instance that a raft id was ever seen on, and its node name where the instance isn't known.
    Set<String> namesOf(String raftId) {
        Set<String> names = new TreeSet<>(facts.ledger().namesOf(raftId));
        answers.withId(raftId).forEach(answer -> names.add(answer.name()));
        if (facts.self().isPresent() && facts.self().get().raftId().equals(raftId)) {
            facts.instanceId().ifPresent(names::add);
            facts.data().owner().ifPresent(names::add);
        }
        return names;
    }

    /// Empty if the server is dead for good. Its disk may have moved, so all its instances must be proven dead.
    public Optional<PossiblyAlive> possiblyAlive(String raftId) {
        Set<String> names = namesOf(raftId);
        if (names.isEmpty()) {
            String detail = "raft id " + raftId + " was never seen on an instance";
            return Optional.of(new PossiblyAlive(BlockedReason.NAME_UNKNOWN, raftId, detail));
        }
        return names.stream()
                .filter(name -> facts.ledger().proof(name).isEmpty())
                .map(this::unproven)
                .min(Comparator.comparing(PossiblyAlive::reason));
    }

    public boolean isDead(String raftId) {
        return possiblyAlive(raftId).isEmpty();
    }

    public List<DeathProof> proofs(String raftId) {
        List<DeathProof> proofs = new ArrayList<>();
        for (String name : namesOf(raftId)) {
            facts.ledger().proof(name).ifPresent(proofs::add);
        }
        return proofs;
    }

    /// Why an instance has no proof of death.
    PossiblyAlive unproven(String name) {
        return switch (Whereabouts.of(name)) {
            case Whereabouts.Moved _ -> new PossiblyAlive(BlockedReason.MOVED, name, name);
            case Whereabouts.NodeName _ ->
                new PossiblyAlive(
                        BlockedReason.NOT_AN_INSTANCE, name, "no node metadata instance-id was seen of " + name);
            case Whereabouts.Instance _ ->
                switch (facts.ec2().byId()) {
                    case AwsFailure failure ->
                        new PossiblyAlive(BlockedReason.EC2, failure.detail(), failure.message());
                    case Instances found -> listed(name, found);
                };
        };
    }

    private static PossiblyAlive listed(String name, Instances found) {
        Optional<State> state = found.state(name);
        if (state.isEmpty()) {
            return new PossiblyAlive(BlockedReason.NOT_FOUND, name, "EC2 does not list " + name);
        }
        BlockedReason reason = switch (state.get()) {
            case RUNNING, PENDING, UNKNOWN -> BlockedReason.ALIVE;
            case STOPPED, STOPPING, SHUTTING_DOWN -> BlockedReason.MAY_COME_BACK;
            case TERMINATED -> BlockedReason.PROOF_INCOMPLETE;
        };
        return new PossiblyAlive(reason, name, "EC2 says that " + name + " is " + state.get());
    }
}

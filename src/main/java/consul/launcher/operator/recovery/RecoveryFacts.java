package consul.launcher.operator.recovery;

import consul.launcher.config.InstanceId;
import consul.launcher.config.RecoverySettings;
import consul.launcher.consul.AgentReport;
import consul.launcher.consul.Member;
import consul.launcher.datadir.RecoveryFiles.DataState;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.cluster.Ec2Round;
import consul.launcher.operator.cluster.Refusal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Everything that is known at one moment, as one server's launcher sees it, and which servers it proves dead.
///
/// @param instanceId the own EC2 instance id; empty text if it isn't known
/// @param self the own agent, empty if it didn't answer; with Consul stopped, its answer from just before
/// @param watchedSince since when this launcher watches for a leader without a gap
/// @param leaders the last leader that each observer knew, the own agent among them
/// @param members the servers in gossip, as the own agent sees them; with Consul stopped from just before
/// @param answers the other servers and tagged instances that answered
/// @param refusals the ACL rules that the token lacks
/// @param ledger what was kept from earlier, with the rest of the snapshot taken in
record RecoveryFacts(
        Instant at,
        RecoverySettings settings,
        String instanceId,
        Optional<AgentReport> self,
        DataState data,
        Instant watchedSince,
        List<LeaderSeen> leaders,
        List<Member> members,
        List<AgentReport> answers,
        List<Refusal> refusals,
        Ec2Round ec2,
        RecoveryLedger ledger) {

    /// A leader's address that an agent knew, and the last time that it did.
    record LeaderSeen(String by, String leader, Instant at) {}

    /// Why a server may still live, or come back: whatever isn't a proof of its death (I6).
    ///
    /// @param subject the instance, or the raft id where no instance is known
    record MayLive(BlockedReason reason, String subject, String detail) {}

    RecoveryFacts {
        leaders = List.copyOf(leaders);
        members = List.copyOf(members);
        answers = List.copyOf(answers);
        refusals = List.copyOf(refusals);
    }

    /// The living servers with raft state, this one among them, the best log first.
    List<AgentReport> holders() {
        List<AgentReport> holders = new ArrayList<>(answers);
        self.ifPresent(holders::add);
        holders.removeIf(holder -> holder.raft().isBlank());
        holders.sort(AgentReport.BEST_LOG_FIRST);
        return holders;
    }

    /// Every instance that a raft id is or ever was seen on, and its node name where the instance isn't known.
    Set<String> namesOf(String raftId) {
        Set<String> names = new TreeSet<>(ledger.namesOf(raftId));
        answers.stream().filter(answer -> answer.raftId().equals(raftId)).forEach(answer -> names.add(answer.name()));
        if (self.filter(own -> own.raftId().equals(raftId)).isPresent()) {
            names.add(instanceId);
            data.owner().ifPresent(names::add);
        }
        return names;
    }

    /// Empty if the server is dead for good. It is only if every instance is that its raft id was ever seen on,
    /// since its disk may have moved.
    Optional<MayLive> mayLive(String raftId) {
        Set<String> names = namesOf(raftId);
        return names.isEmpty()
                ? Optional.of(new MayLive(
                        BlockedReason.NAME_UNKNOWN, raftId, "raft id " + raftId + " was never seen on an instance"))
                : names.stream().flatMap(name -> instanceMayLive(name).stream()).findFirst();
    }

    List<DeathProof> proofs(String raftId) {
        return namesOf(raftId).stream()
                .flatMap(name -> ledger.proof(name).stream())
                .toList();
    }

    Optional<MayLive> instanceMayLive(String name) {
        return ledger.proof(name).isPresent() ? Optional.empty() : Optional.of(unproven(name));
    }

    private MayLive unproven(String name) {
        if (!InstanceId.isOne(name)) {
            return new MayLive(BlockedReason.NOT_AN_INSTANCE, name, "no node metadata instance-id was seen of " + name);
        }
        return switch (ec2.byId()) {
            case AwsFailure failure -> new MayLive(BlockedReason.EC2, failure.detail(), failure.message());
            case Instances found -> listed(name, found);
        };
    }

    private static MayLive listed(String name, Instances found) {
        Optional<State> state = found.state(name);
        if (state.isEmpty()) {
            return new MayLive(BlockedReason.NOT_FOUND, name, "EC2 does not list " + name);
        }
        BlockedReason reason = switch (state.get()) {
            case RUNNING, PENDING, UNKNOWN -> BlockedReason.ALIVE;
            case STOPPED, STOPPING, SHUTTING_DOWN -> BlockedReason.MAY_COME_BACK;
            case TERMINATED -> BlockedReason.PROOF_INCOMPLETE;
        };
        return new MayLive(reason, name, "EC2 says that " + name + " is " + state.get());
    }
}

package consul.launcher.operator.recovery;

import consul.launcher.config.InstanceId;
import consul.launcher.consul.AgentReport;
import consul.launcher.consul.Member;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.recovery.RecoveryFacts.MayLive;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// The rule that everything that could hold raft state has answered or is proven dead: the instances with the tag, the
/// living servers in gossip, and the servers of every holder's configuration on every instance that they were seen on.
final class ClosedWorld {

    private final RecoveryFacts snapshot;

    /// The own agent's among them.
    private final List<AgentReport> answers;

    private final Set<String> raftIds = new TreeSet<>();

    ClosedWorld(RecoveryFacts snapshot) {
        this.snapshot = snapshot;
        this.answers = new ArrayList<>(snapshot.answers());
        snapshot.self().ifPresent(answers::add);
        for (AgentReport holder : snapshot.holders()) {
            raftIds.add(holder.raftId());
            holder.raft().configuration().forEach(server -> raftIds.add(server.id()));
        }
    }

    /// What breaks the rule; empty if it holds.
    List<MayLive> missing() {
        List<MayLive> missing = new ArrayList<>();
        for (String raftId : raftIds) {
            if (!hasAnswered(raftId) && !snapshot.ledger().knowsInstance(raftId)) {
                snapshot.mayLive(raftId).ifPresent(missing::add);
            }
        }
        for (String instance : silentInstances()) {
            snapshot.instanceMayLive(instance).map(ClosedWorld::asSilent).ifPresent(missing::add);
        }
        return missing.isEmpty() ? silentMembers() : missing;
    }

    private Set<String> silentInstances() {
        Set<String> instances = new TreeSet<>();
        raftIds.forEach(raftId -> instances.addAll(snapshot.namesOf(raftId)));
        if (snapshot.ec2().tagged() instanceof Instances tagged) {
            for (Ec2Instance instance : tagged.all()) {
                if (hasAnsweredWithoutId(instance)) {
                    instances.remove(instance.id());
                } else {
                    instances.add(instance.id());
                }
            }
        }
        answers.forEach(answer -> instances.remove(answer.name()));
        return instances;
    }

    /// Whether an agent that names no instance, as one of the official image, has answered at this instance's address.
    /// That holds for this round only: addresses are reused, so they never prove a death.
    private boolean hasAnsweredWithoutId(Ec2Instance instance) {
        if (instance.state() != Ec2Instance.State.RUNNING) {
            return false;
        }
        return answers.stream()
                .filter(answer -> !InstanceId.isOne(answer.name()))
                .anyMatch(answer -> instance.address().equals(Optional.of(Member.host(answer.address()))));
    }

    /// The servers that are missing although all known instances are accounted for: one that has moved to an unknown
    /// instance, or that shares its instance with another.
    private List<MayLive> silentMembers() {
        List<MayLive> silent = new ArrayList<>();
        for (Member member : snapshot.members()) {
            boolean answered =
                    answers.stream().anyMatch(answer -> answer.address().equals(member.raftAddress()));
            if (!answered
                    && (member.isLiveServer() || isMissingHolder(member.id().orElse("")))) {
                String detail = member.name() + " may be alive at " + member.address() + ", but it did not answer";
                silent.add(new MayLive(BlockedReason.NO_ANSWER, member.name(), detail));
            }
        }
        return silent;
    }

    private boolean isMissingHolder(String raftId) {
        return raftIds.contains(raftId)
                && !hasAnswered(raftId)
                && snapshot.mayLive(raftId).isPresent();
    }

    private boolean hasAnswered(String raftId) {
        return answers.stream().anyMatch(answer -> answer.raftId().equals(raftId));
    }

    private static MayLive asSilent(MayLive instance) {
        if (instance.reason() != BlockedReason.ALIVE) {
            return instance;
        }
        return new MayLive(BlockedReason.NO_ANSWER, instance.subject(), instance.detail() + ", but it did not answer");
    }
}

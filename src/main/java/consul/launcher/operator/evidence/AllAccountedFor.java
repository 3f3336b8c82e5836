package consul.launcher.operator.evidence;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.common.text.InstanceId;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.evidence.Liveness.PossiblyAlive;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The rule that everything that could hold raft data has answered or is proven dead. That covers the tagged instances,
/// the servers that are alive in gossip, and every server in the raft configuration of a server with data, on every
/// instance that it was seen on.
public final class AllAccountedFor {

    private final RecoveryFacts facts;

    private final Liveness liveness;
    /// The servers with raft data, and all servers in their raft configurations.
    private final Set<String> raftIds = new TreeSet<>();

    private final Set<String> answeredIds = new HashSet<>();
    private final Set<String> answeredNames = new HashSet<>();
    private final Set<String> answeredAddresses = new HashSet<>();
    /// The addresses at which an agent has answered without naming its instance.
    private final Set<String> anonymousHosts = new HashSet<>();

    public AllAccountedFor(RecoveryFacts facts) {
        this.facts = facts;
        this.liveness = new Liveness(facts);
        for (AgentReport withData : facts.serversWithData()) {
            raftIds.add(withData.raftId());
            raftIds.addAll(withData.serverIds());
        }
        for (AgentReport answer : facts.allAnswers()) {
            answeredIds.add(answer.raftId());
            answeredNames.add(answer.name());
            answeredAddresses.add(answer.address());
            if (!InstanceId.isOne(answer.name())) {
                anonymousHosts.add(Member.host(answer.address()));
            }
        }
    }

    /// What breaks the rule; empty if it holds.
    public List<PossiblyAlive> missing() {
        List<PossiblyAlive> missing = new ArrayList<>();
        for (String raftId : raftIds) {
            if (!answeredIds.contains(raftId) && !facts.ledger().knowsInstance(raftId)) {
                liveness.possiblyAlive(raftId).ifPresent(missing::add);
            }
        }
        for (String instance : silentInstances()) {
            if (facts.ledger().proof(instance).isEmpty()) {
                missing.add(asSilent(liveness.unproven(instance)));
            }
        }
        return missing.isEmpty() ? silentMembers() : missing;
    }

    /// The instances from which no agent has answered, dead ones included.
    public Set<String> silentInstances() {
        Set<String> instances = new TreeSet<>();
        raftIds.forEach(raftId -> instances.addAll(liveness.namesOf(raftId)));
        for (Ec2Instance instance : facts.ec2().namedByTag()) {
            if (hasAnsweredWithoutId(instance)) {
                instances.remove(instance.id());
            } else {
                instances.add(instance.id());
            }
        }
        instances.removeAll(answeredNames);
        return instances;
    }

    /// Whether an agent that names no instance, such as one of the official image, has answered at this instance's
    /// address. This counts for the current round only: addresses are reused, so they never prove a death.
    private boolean hasAnsweredWithoutId(Ec2Instance instance) {
        return instance.state() == Ec2Instance.State.RUNNING && instance.isAtAny(anonymousHosts);
    }

    /// The servers that are missing although all known instances are accounted for: one that has moved to an unknown
    /// instance, or that shares its instance with another.
    private List<PossiblyAlive> silentMembers() {
        List<PossiblyAlive> silent = new ArrayList<>();
        for (Member member : facts.members()) {
            boolean answered = answeredAddresses.contains(member.raftAddress());
            if (!answered
                    && (member.isLiveServer() || isMissingServer(member.id().orElse("")))) {
                String detail = member.name() + " may be alive at " + member.address() + ", but it did not answer";
                silent.add(new PossiblyAlive(BlockedReason.NO_ANSWER, member.name(), detail));
            }
        }
        return silent;
    }

    private boolean isMissingServer(String raftId) {
        return raftIds.contains(raftId) && !answeredIds.contains(raftId) && !liveness.isDead(raftId);
    }

    private static PossiblyAlive asSilent(PossiblyAlive instance) {
        if (instance.reason() != BlockedReason.ALIVE) {
            return instance;
        }
        return new PossiblyAlive(
                BlockedReason.NO_ANSWER, instance.subject(), instance.detail() + ", but it did not answer");
    }
}

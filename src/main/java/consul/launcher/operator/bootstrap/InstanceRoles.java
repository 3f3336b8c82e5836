package consul.launcher.operator.bootstrap;

import consul.launcher.agent.servers.PeerProbe;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.cluster.MemberIndex;
import consul.launcher.operator.evidence.RecoveryFacts;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Tells the servers' instances from the other instances with the tag, for the [BootstrapPolicy].
final class InstanceRoles {

    private final Map<String, PeerProbe> probes;

    /// The ids of this instance, and of those that the ledger or gossip shows as servers.
    private final Set<String> seenAsServers = new HashSet<>();

    /// The autoscaling groups of those instances.
    private final Set<String> serverGroups = new HashSet<>();

    /// @param probes by address, of the agents that gave no report
    InstanceRoles(RecoveryFacts facts, List<Ec2Instance> tagged, Map<String, PeerProbe> probes) {
        this.probes = probes;
        facts.instanceId().ifPresent(seenAsServers::add);
        facts.ledger().names().values().forEach(seenAsServers::addAll);
        MemberIndex inGossip = MemberIndex.of(facts.members());
        for (Ec2Instance instance : tagged) {
            if (seenAsServers.contains(instance.id()) || inGossip.has(instance)) {
                seenAsServers.add(instance.id());
                instance.group().ifPresent(serverGroups::add);
            }
        }
    }

    /// Whether a silent instance is waited for without limit, whatever its age.
    ///
    /// @param hasOwnGroup whether the servers' autoscaling groups are known to hold only servers
    boolean countsAsServer(Ec2Instance instance, boolean hasOwnGroup) {
        if (seenAsServers.contains(instance.id())) {
            return true;
        }
        return isInServerGroup(instance) && (hasOwnGroup || !mayRunSomethingElse(instance));
    }

    boolean isInServerGroup(Ec2Instance instance) {
        return instance.group().filter(serverGroups::contains).isPresent();
    }

    /// Whether the instance runs, and has shown a server. If gossip can't be read, only a probe shows one.
    boolean runsServer(Ec2Instance instance) {
        PeerProbe probe = probeOf(instance);
        boolean answersAsServer = probe == PeerProbe.NO_PEERS || probe == PeerProbe.RPC_ONLY;
        return instance.state() == State.RUNNING && (seenAsServers.contains(instance.id()) || answersAsServer);
    }

    /// Whether the instance looks like one without a server in a shared group. Such an instance stays silent for good,
    /// whereas the group replaces one that doesn't run.
    private boolean mayRunSomethingElse(Ec2Instance instance) {
        return instance.state() == State.RUNNING && probeOf(instance) != PeerProbe.RPC_ONLY;
    }

    private PeerProbe probeOf(Ec2Instance instance) {
        return PeerProbe.at(instance.addresses(), probes);
    }
}

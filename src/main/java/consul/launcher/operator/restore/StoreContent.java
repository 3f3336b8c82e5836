package consul.launcher.operator.restore;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.agent.servers.PeerProbe;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.aws.AwsFailure;
import consul.launcher.operator.aws.DescribeInstancesResult;
import consul.launcher.operator.aws.Ec2Instance;
import consul.launcher.operator.bootstrap.BootstrapFindings;
import consul.launcher.operator.snapshot.SnapshotPolicy;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.SnapshotStore;
import consul.launcher.operator.store.StoreOwner;
import consul.launcher.operator.store.StoreOwner.Server;
import consul.launcher.operator.store.StoredSnapshot;
import consul.launcher.operator.task.Decision;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// What a new server has found in the store.
///
/// @param names the snapshots, the newest first
/// @param owner the cluster whose snapshots these are
record StoreContent(List<SnapshotName> names, Optional<StoreOwner> owner) {

    static StoreContent read(SnapshotStore store) throws SnapshotException {
        List<SnapshotName> names =
                store.list().stream().map(StoredSnapshot::name).toList();
        return new StoreContent(names, names.isEmpty() ? Optional.empty() : StoreOwner.read(store));
    }

    SnapshotName newest() {
        return names.getFirst();
    }

    Set<String> ownersServers() {
        return owner.map(cluster -> cluster.marker().servers()).orElse(Set.of());
    }

    /// Why the new servers must not write to the store; empty if it has no owner, or if the owner is lost.
    ///
    /// @param findings must include EC2's answer about the [#ownersServers]
    Optional<Decision.Blocked<?>> checkOwner(RestoreContext context, Server self, BootstrapFindings findings) {
        if (owner.isEmpty()) {
            return Optional.empty();
        }
        List<String> servers = List.copyOf(ownersServers());
        if (!owner.get().isWithin(context.scope())) {
            return Optional.of(new Decision.Blocked<>(RestoreObstacle.OTHER_SCOPE, servers, ""));
        }
        DescribeInstancesResult ec2 = findings.facts().ec2().byId();
        List<Server> blank = blankServers(self, findings);
        // The store is quiet once its owner has missed two snapshots.
        Instant quietFrom = SnapshotPolicy.quietFrom(owner, newest().time(), context.settings());
        boolean isQuiet = !context.clock().instant().isBefore(quietFrom);
        // With its account, an owner whose instances EC2 has forgotten counts as lost at once. That is wrong if it
        // has moved to other instances, so the account counts only if no other instance can hold its data.
        StoreOwner judged =
                rulesOutEarlierCluster(findings) ? owner.get() : owner.get().withoutAccount();
        if (judged.isLost(blank, ec2, isQuiet)) {
            return Optional.empty();
        }
        String detail = "";
        if (ec2 instanceof AwsFailure failure) {
            detail = "EC2 can't tell (" + failure.detail() + ")";
        } else if (judged.isLost(blank, ec2, /* isQuiet= */ true)) {
            detail = "if it takes no snapshot until " + quietFrom + ", it counts as lost";
        }
        return Optional.of(new Decision.Blocked<>(RestoreObstacle.RUNNING_CLUSTER, servers, detail));
    }

    private static boolean rulesOutEarlierCluster(BootstrapFindings findings) {
        return findings.permit().filter(permit -> permit.unknown().isEmpty()).isPresent();
    }

    /// The servers without raft data, which may have taken the place of the owner's on the same instances.
    private static List<Server> blankServers(Server self, BootstrapFindings findings) {
        List<Server> servers = new ArrayList<>(List.of(self));
        for (AgentReport answer : findings.facts().answers()) {
            if (answer.agent().server() && answer.raft().hasNoData()) {
                servers.add(AliveServers.describe(answer));
            }
        }
        for (Ec2Instance instance : findings.facts().ec2().namedByTag()) {
            if (PeerProbe.at(instance.addresses(), findings.probes()) == PeerProbe.NO_PEERS) {
                String address =
                        Member.hostAndPort(instance.primaryAddress().orElseThrow(), Member.port(self.address()));
                servers.add(new Server("", instance.id(), address, Optional.empty()));
            }
        }
        return servers;
    }
}

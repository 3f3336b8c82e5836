package consul.launcher.operator.recovery;

import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.servers.Agents;
import consul.launcher.common.log.Log;
import consul.launcher.common.protocol.ConsulControl;
import consul.launcher.common.settings.RecoverySettings;
import consul.launcher.operator.bootstrap.BootstrapPolicy;
import consul.launcher.operator.bootstrap.Restorer;
import consul.launcher.operator.cluster.ClusterObserver;
import consul.launcher.operator.evidence.RecoveryFacts;
import consul.launcher.operator.raft.RaftCopier;
import consul.launcher.operator.task.Decision;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Function;

/// What all parts of a quorum recovery work with.
///
/// @param policy [QuorumPolicy#decide]. The simulator wraps it, to show what happens without a guard
/// @param background for work during which the outage must go on being watched
record RecoveryContext(
        RecoverySettings settings,
        BootstrapPolicy.Goal goal,
        Restorer restorer,
        ClusterObserver observer,
        Function<RecoveryFacts, Decision<RecoveryPlan>> policy,
        LauncherFiles files,
        RaftCopier copier,
        NewerSnapshotSearch.Store store,
        ConsulControl consul,
        Executor background,
        Log log) {

    Instant now() {
        return observer.clock().instant();
    }

    Optional<String> instanceId() {
        return observer.instanceId();
    }

    Agents agents() {
        return observer.agents();
    }
}

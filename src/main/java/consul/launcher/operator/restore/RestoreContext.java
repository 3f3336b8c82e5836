package consul.launcher.operator.restore;

import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.servers.Agents;
import consul.launcher.common.log.Log;
import consul.launcher.common.protocol.ConsulControl;
import consul.launcher.common.settings.SnapshotSettings;
import consul.launcher.operator.store.SnapshotStore;
import java.time.InstantSource;
import java.util.Set;

/// What all parts of a lost cluster's restore work with.
///
/// @param servers how many the cluster is to have
/// @param scope this cluster's tag and region, as `StoreOwner` records them
/// @param clock the system's, since its times are compared with those of other machines
public record RestoreContext(
        SnapshotSettings settings,
        int servers,
        Set<String> scope,
        SnapshotStore store,
        RaftSeed seed,
        Agents agents,
        ConsulControl consul,
        LauncherFiles files,
        InstantSource clock,
        Log log) {

    /// The store's URL.
    String place() {
        return settings.location().orElseThrow().toString();
    }

    IndexHistory indexes() {
        return new IndexHistory(store, clock, log);
    }
}

package consul.launcher.operator.restore;

import consul.launcher.agent.data.RestoredSnapshot;
import consul.launcher.operator.evidence.RecoveryFacts;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.StoreOwner.Server;
import java.io.IOException;
import java.util.List;

/// What a restore does on its own machine: it makes this server's [RestoredSnapshot] of a snapshot in the store. The
/// simulator replaces it.
public interface RaftSeed {

    /// This server.
    ///
    /// @param version of its Consul
    record Self(Server server, String datacenter, String version) {}

    /// What a verified snapshot holds.
    ///
    /// @param entries its most frequent kinds of entries, in words for the user
    /// @param changedSecrets see [FormerTokens]
    record Inspection(String entries, List<String> changedSecrets) {}

    /// Needs no token.
    Self identify(RecoveryFacts facts) throws IOException;

    /// Fetches and verifies a snapshot, and keeps it for [#stage].
    Inspection inspect(SnapshotName snapshot) throws IOException;

    /// Deletes the snapshot that was fetched.
    void release();

    /// See [RestoredSnapshot#stage]. Returns how the state differs from the stored one, in words for the user.
    String stage(RestorePlan plan, Server self) throws IOException;

    RestoredSnapshot.State state() throws IOException;

    String checksum() throws IOException;

    /// See [RestoredSnapshot#hasOtherData].
    boolean hasOtherData();

    void place() throws IOException;

    void promote() throws IOException;

    void takeOut() throws IOException;

    void discardStaged() throws IOException;
}

package consul.launcher.start.plan;

import consul.launcher.agent.command.ConfiguredAgent;
import consul.launcher.agent.data.RaftStores;
import consul.launcher.agent.version.ConsulTrait;
import consul.launcher.agent.version.ConsulVersion;
import consul.launcher.common.log.Docs;
import consul.launcher.common.variable.Problem;
import consul.launcher.host.container.CommandRunner;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/// Keeps a server from starting if it would ignore its raft log in `raft/wal`. A Consul that doesn't use that directory
/// creates `raft/raft.db` beside it, and from then on every version reads that file instead.
record RaftStoreCheck(ConfiguredAgent agent, CommandRunner runner, LaunchProblems problems) {

    private static final String BACKEND = "raft_logstore.backend";

    void run(Path data) {
        var stores = new RaftStores(data);
        if (!agent.isServer() || !stores.walHasEntries()) {
            return;
        }
        if (!stores.boltExists()) {
            checkBackend(stores);
        } else if (stores.isBoltEmpty()) {
            refuse(
                    stores.bolt() + " is empty, and Consul would use it instead of the log in " + stores.wal(),
                    "an older Consul has left it: move it out of the directory raft");
        } else {
            checkTwoLogs(stores);
        }
    }

    private void checkBackend(RaftStores stores) {
        if (!usesWal()) {
            refuse(
                    "this Consul would ignore the log in " + stores.wal() + ", and begin an empty " + stores.bolt(),
                    "run Consul " + ConsulTrait.WAL_BY_DEFAULT.firstReleases() + " or newer without " + BACKEND
                            + " = \"boltdb\"");
        }
    }

    private boolean usesWal() {
        Optional<String> backend = agent.explicit().value(BACKEND);
        if (backend.equals(Optional.of("boltdb"))) {
            return false;
        }
        boolean mayBeChosen = backend.isPresent() || !agent.explicit().isComplete();
        return ConsulVersion.askOrNewest(runner).has(mayBeChosen ? ConsulTrait.WAL : ConsulTrait.WAL_BY_DEFAULT);
    }

    /// A leader fills the gaps in a follower's log, so a warning is enough. But a cluster's only server can't get the
    /// missing writes from anywhere.
    private void checkTwoLogs(RaftStores stores) {
        String what =
                "both " + stores.bolt() + " and " + stores.wal() + " hold a raft log, and Consul ignores the second";
        boolean isOnlyServer =
                agent.clusterSize() == 1 || agent.explicit().bootstrap().isPresent();
        if (isOnlyServer) {
            refuse(what, "move the one that you give up out of the directory raft");
        } else {
            problems.diagnostics().warn(what + ": once this server is healthy, move " + stores.wal() + " away");
        }
    }

    private void refuse(String what, String remedy) {
        var problem = new Problem(what, remedy + "; see " + Docs.troubleshooting("two-raft-logs"));
        problems.add(LaunchProblem.Kind.CONTAINER, List.of(problem));
    }
}

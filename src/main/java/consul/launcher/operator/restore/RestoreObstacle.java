package consul.launcher.operator.restore;

import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.task.Decision;
import consul.launcher.operator.task.Obstacle;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/// Why a new cluster has no leader although a bootstrap would be allowed, and what the user can do next.
///
/// @param isOtherServersTurn whether it usually passes within seconds, when the other new servers have done their part
public record RestoreObstacle(String what, String step, boolean isOtherServersTurn) implements Obstacle {

    public static final String RESTORE_LATEST =
            "run 'consul-launcher snapshot restore latest', which erases all that this"
                    + " cluster holds, after saving a copy";

    private static final String BY_HAND = "run 'consul-launcher snapshot restore' on one of the new servers";
    private static final String BY_NAME = "run 'consul-launcher snapshot restore NAME' on one of the new servers";

    private static final String EMPTY =
            "for an empty cluster, set CONSUL_SNAPSHOT_RESTORE=off or a CONSUL_SNAPSHOT_URL of its own";

    private static final String IF_LOST = "give this cluster a CONSUL_SNAPSHOT_URL of its own. Only if that cluster is"
            + " lost, delete the file 'cluster' in the store, and " + BY_HAND;

    private static final String START_OR_END = "see the log of {}, and start its server if that doesn't run. If it is"
            + " gone for good, terminate its instance, or delete its file 'restoring-…' in the store";

    static final RestoreObstacle UNREADABLE = new RestoreObstacle(
            "the store can't be read, and may have the snapshots of a lost cluster",
            "fix that error, and this goes on by itself; to start an empty cluster without that, set"
                    + " CONSUL_SNAPSHOT_RESTORE=off");

    static final RestoreObstacle FAILED =
            new RestoreObstacle("a step has failed", "fix that error, and this goes on by itself");

    static final RestoreObstacle RUNNING_CLUSTER = new RestoreObstacle(
            "another cluster may still add to these snapshots: nothing shows that its servers ({}) are lost",
            "if those are this cluster's, start them, which loses nothing, or terminate their instances. Otherwise "
                    + IF_LOST);

    static final RestoreObstacle OTHER_SCOPE = new RestoreObstacle(
            "the snapshots are those of a cluster with another tag or region, with the servers {}", IF_LOST);

    static final RestoreObstacle UNKNOWN_OWNER = new RestoreObstacle(
            "the store doesn't record the tag of the cluster that took its snapshots",
            "if they are this cluster's, " + BY_HAND + "; " + EMPTY);

    static final RestoreObstacle FOREIGN_DATACENTER = new RestoreObstacle(
            "the store has snapshots of another datacenter, {}",
            "give each datacenter a CONSUL_SNAPSHOT_URL of its own");

    static final RestoreObstacle EARLIER_CLUSTER = new RestoreObstacle(
            "an instance may still hold newer data than the snapshots: no answer from {}",
            "let EC2 and each tagged instance answer, which needs TAG_KEY and TAG_VALUE. If all servers are lost, "
                    + BY_HAND + "; " + EMPTY);

    static final RestoreObstacle ADVICE = new RestoreObstacle(
            "CONSUL_SNAPSHOT_RESTORE=advise, and the store has the snapshots of a lost cluster",
            "run 'consul-launcher snapshot restore {}' on one of the new servers; " + EMPTY);

    static final RestoreObstacle DAMAGED = new RestoreObstacle(
            "the newest snapshot can't be verified: {}",
            "choose an older one from 'consul-launcher snapshot list', and " + BY_NAME + "; " + EMPTY);

    static final RestoreObstacle NOT_LOADABLE = new RestoreObstacle(
            "a server couldn't load the snapshot {}",
            "see that server's log. To try it again or take an older one, " + BY_NAME);

    static final RestoreObstacle NEWER_CONSUL = new RestoreObstacle(
            "the newest snapshot is from a newer Consul than these servers run",
            "go back to that Consul, or run 'consul-launcher snapshot restore {}' on one of the new servers, which"
                    + " is the newest snapshot that fits");

    static final RestoreObstacle ONLY_NEWER_CONSUL = new RestoreObstacle(
            "all snapshots are from a newer Consul than these servers run", "go back to that Consul; " + EMPTY);

    static final RestoreObstacle FORMER_TOKENS = new RestoreObstacle(
            "the snapshot has tokens with other secrets than {}, and a restore would make those work again",
            "if it is this cluster's, " + BY_HAND + ", and then delete the tokens that must not work; " + EMPTY);

    static final RestoreObstacle HIGH_INDEX = new RestoreObstacle(
            "the restore would raise the raft index to {}, which can't be undone, and breaks clients that keep it in 32"
                    + " bits",
            "if no client does, " + BY_HAND + "; with --as-is it keeps the snapshot's index and sessions");

    static final RestoreObstacle TOO_FEW = new RestoreObstacle(
            "too few servers are ready to restore",
            "start the missing servers, and see the others' logs: all need this launcher and this CONSUL_SNAPSHOT_URL",
            true);

    static final RestoreObstacle NOT_JOINED = new RestoreObstacle(
            "a new server with the same tag hasn't joined these servers: {}",
            "let it join, or give its cluster a tag and a CONSUL_SNAPSHOT_URL of its own; or " + BY_HAND,
            true);

    static final RestoreObstacle OTHER_PLAN =
            new RestoreObstacle("{} has begun a restore without this server", START_OR_END, true);

    static final RestoreObstacle NOT_LOADED = new RestoreObstacle("{} hasn't loaded the snapshot", START_OR_END, true);

    static final RestoreObstacle OTHER_STATE = new RestoreObstacle(
            "{} has made another state of the same snapshot",
            "start all servers with one image, and with empty data directories");

    private RestoreObstacle(String what, String step) {
        this(what, step, false);
    }

    /// This obstacle, with the error's kind as its subject, and the error's message as its detail.
    Decision.Blocked<?> because(IOException error) {
        String message = String.valueOf(error.getMessage());
        String kind = error instanceof SnapshotException failure ? failure.kind() : message;
        return new Decision.Blocked<>(this, List.of(kind), message);
    }

    @Override
    public Optional<String> nextStep() {
        return Optional.of(step);
    }
}

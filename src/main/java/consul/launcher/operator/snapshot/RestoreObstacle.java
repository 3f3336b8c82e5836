package consul.launcher.operator.snapshot;

import consul.launcher.common.log.Docs;
import consul.launcher.operator.task.Obstacle;

/// Why no snapshot is restored, and what the user can do next.
enum RestoreObstacle implements Obstacle {
    FOREIGN_DATACENTER(
            "the store has snapshots of another datacenter, {}",
            "give each datacenter a CONSUL_SNAPSHOT_URL of its own"),
    OWN_DATA(
            "the new cluster has data of its own already: {}",
            "to keep it, give this cluster a CONSUL_SNAPSHOT_URL of its own; or " + Advice.RESTORE_LATEST
                    + ". With CONSUL_SNAPSHOT_OVERWRITE=true the next restore saves such data and goes on"),
    NO_TAG(
            "no tag is configured, so nobody knows which other instances could hold the lost data",
            "set TAG_KEY and TAG_VALUE to the tag that every server's instance carries, or " + Advice.RESTORE_LATEST),
    EC2("EC2 doesn't report which instances could hold the lost data: {}", "fix that error; it is tried again"),
    OWN_INSTANCE_UNSEEN(
            "EC2's answer doesn't show this instance running with the tag, so it isn't about this cluster",
            "check region and account of AWS_REGION and the credentials, and the tag of '{}'"),
    MAY_COME_BACK(
            "an instance that could hold the lost data is stopped or on its way down",
            "start {}, which brings the data back without any loss; or terminate it for good"),
    NO_ANSWER(
            "a server that could hold the lost data doesn't answer",
            "don't terminate {}, which may only be slow: this is asked again. If it lasts, make Consul there answer at"
                    + " its HTTP port (" + Docs.runbook("silent-server")
                    + "); if it is not a server, take the tag off it"),
    OTHER_CLUSTER(
            "a server holds the data of another cluster",
            "choose the cluster whose data you want; on those of {} that aren't in it, stop Consul and move the data"
                    + " directory away"),
    HELD_DATA(
            "a server may have been part of the lost cluster: its raft directory wasn't empty, or it began before"
                    + " the newest snapshot was taken",
            "check {}; if its data directory has nothing that you need, " + Advice.RESTORE_LATEST),
    RUNNING_CLUSTER(
            "another cluster may still add to these snapshots: the newest is recent, and its servers {} aren't all"
                    + " terminated",
            "give each cluster a CONSUL_SNAPSHOT_URL of its own; if that cluster is lost, terminate its instances,"
                    + " or wait for two intervals"),
    CONTESTED(
            "another new cluster wants to restore the same snapshots: {}",
            "stop the one that isn't meant to, or give it a CONSUL_SNAPSHOT_URL of its own"),
    DAMAGED(
            "the newest snapshot can't be verified: {}",
            "restore an older one by hand: consul-launcher snapshot list, then snapshot restore NAME, which erases all that this cluster holds"),
    LOCKED("another server's launcher holds the lock for the restore", "");

    /// A class of its own, since the constants above can't refer to a field of their enum.
    static final class Advice {
        static final String RESTORE_LATEST = "run consul-launcher snapshot restore latest, which erases all that this"
                + " cluster holds (consul snapshot save FILE makes a copy first)";

        private Advice() {}
    }

    private final String what;
    private final String nextStep;

    RestoreObstacle(String what, String nextStep) {
        this.what = what;
        this.nextStep = nextStep;
    }

    @Override
    public String what() {
        return what;
    }

    @Override
    public String nextStep() {
        return nextStep;
    }
}

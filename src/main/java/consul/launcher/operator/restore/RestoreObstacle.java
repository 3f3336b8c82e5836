package consul.launcher.operator.restore;

import consul.launcher.common.log.Docs;
import consul.launcher.operator.task.Obstacle;

/// Why no snapshot is restored, and what the user can do next.
public record RestoreObstacle(String what, String nextStep) implements Obstacle {

    public static final String RESTORE_LATEST =
            "run 'consul-launcher snapshot restore latest', which erases all that this"
                    + " cluster holds, after saving a copy";

    static final RestoreObstacle FOREIGN_DATACENTER = new RestoreObstacle(
            "the store has snapshots of another datacenter, {}",
            "give each datacenter a CONSUL_SNAPSHOT_URL of its own");
    static final RestoreObstacle OWN_DATA = new RestoreObstacle(
            "the new cluster has data of its own already: {}",
            "to keep it, give this cluster a CONSUL_SNAPSHOT_URL of its own; or " + RESTORE_LATEST
                    + ". With CONSUL_SNAPSHOT_OVERWRITE=true the next restore saves such data and goes on");
    static final RestoreObstacle NO_TAG = new RestoreObstacle(
            "no tag is configured, so nobody knows which other instances could hold the lost data",
            "set TAG_KEY and TAG_VALUE to the tag that every server's instance carries, or " + RESTORE_LATEST);
    static final RestoreObstacle EC2 = new RestoreObstacle(
            "EC2 doesn't report which instances could hold the lost data: {}", "fix that error; it is tried again");
    static final RestoreObstacle OWN_INSTANCE_UNSEEN = new RestoreObstacle(
            "EC2's answer doesn't show this instance running with the tag, so it isn't about this cluster",
            "check region and account of AWS_REGION and the credentials, and the tag of '{}'");
    static final RestoreObstacle MAY_COME_BACK = new RestoreObstacle(
            "an instance that could hold the lost data is stopped or on its way down",
            "start {}, which brings the data back without any loss; if you terminate it instead, writes since the"
                    + " newest snapshot are lost");
    static final RestoreObstacle NO_ANSWER = new RestoreObstacle(
            "a server that could hold the lost data doesn't answer",
            "don't terminate {}, which may only be slow: this is asked again. If it lasts, make Consul there answer at"
                    + " its HTTP port (" + Docs.runbook("silent-server")
                    + "); if it is not a server, take the tag off it");
    static final RestoreObstacle OTHER_CLUSTER = new RestoreObstacle(
            "a server holds the data of another cluster",
            "choose the cluster whose data you want; on those of {} that aren't in it, stop Consul and move the data"
                    + " directory away");
    static final RestoreObstacle HELD_DATA = new RestoreObstacle(
            "a server may have been part of the lost cluster: its raft directory wasn't empty, or it began before"
                    + " the newest snapshot was taken",
            "check {}; if its data directory has nothing that you need, " + RESTORE_LATEST);
    static final RestoreObstacle RUNNING_CLUSTER = new RestoreObstacle(
            "another cluster may still add to these snapshots: nothing shows that its servers ({}) are lost",
            "give this cluster a CONSUL_SNAPSHOT_URL of its own. Only if that cluster is lost, wait until its"
                    + " instances are terminated and it has missed two snapshots, or " + RESTORE_LATEST);

    static final RestoreObstacle OTHER_SCOPE = new RestoreObstacle(
            "the snapshots are those of a cluster with another tag or region, with the servers {}",
            "give this cluster a CONSUL_SNAPSHOT_URL of its own. Only if it is to replace that cluster, "
                    + RESTORE_LATEST);

    static final RestoreObstacle CONTESTED = new RestoreObstacle(
            "another new cluster wants to restore the same snapshots: {}",
            "stop the one that isn't meant to, or give it a CONSUL_SNAPSHOT_URL of its own");
    static final RestoreObstacle DAMAGED = new RestoreObstacle(
            "the newest snapshot can't be verified: {}",
            "restore an older one by hand: 'consul-launcher snapshot list', then"
                    + " 'consul-launcher snapshot restore NAME', which erases all that this cluster holds");
    static final RestoreObstacle LOCKED =
            new RestoreObstacle("another server's launcher holds the lock for the restore", "");
}

package consul.launcher.operator.evidence;

import consul.launcher.common.log.Docs;
import consul.launcher.operator.task.Obstacle;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Why a recovery is blocked, and what the user can do next. `{}` stands for the instances, servers or rules in
/// question. If several servers block the recovery for different reasons, the first reason in this order is reported.
public enum BlockedReason implements Obstacle {
    ACL_DENIED(
            "the token may not read what is needed",
            Advice.BRING_BACK + "set CONSUL_HTTP_TOKEN to a token that has the rule {} and works without a leader;"
                    + " during a token's rotation, restart this server with the new one" + Advice.RESTARTS),
    NO_LOCAL_ANSWER(
            "the local agent did not report its raft state",
            "read Consul's own log on this instance; once the agent answers, this is tried again"),
    NOT_GATHERED(
            "the facts could not be gathered",
            "check the data directory's space and permissions; this is tried again. {}"),
    NO_INSTANCE_ID(
            "this server's own EC2 instance id is not known",
            Advice.BRING_BACK + "see 'consul-launcher doctor' for why EC2 metadata can't be read, or write"
                    + " raft/peers.json by hand (" + Docs.page("recovery.md") + ")"),
    STRAY_PEERS_JSON(
            "there is a raft/peers.json that the launcher did not write",
            "delete {}, unless somebody is recovering by hand: Consul applies that file at its next start"),
    DUPLICATE_IDENTITY(
            "two running servers have the same raft id or the same address",
            "one of them runs on a copy of the other's disk: stop Consul on the wrong one of {} and move its data"
                    + " directory away"),
    SECOND_CLUSTER(
            "a server holds raft state of another cluster, or of a later generation of this one",
            "choose the cluster whose data you want; on those of {} that aren't in it, stop Consul and move the data"
                    + " directory away"),
    NO_TAG(
            "no tag is configured, so nobody knows which other instances could hold raft state",
            Advice.BRING_BACK + "set TAG_KEY and TAG_VALUE to the tag that every server's instance carries"
                    + Advice.RESTARTS),
    OWN_INSTANCE_UNSEEN(
            "EC2's answer does not show this instance running, so it is not about this cluster",
            "check region and account of AWS_REGION, AWS_ENDPOINT_URL_EC2 and the credentials, and that {} carries the"
                    + " tag"),
    EC2("EC2 can't be asked which servers are dead", "once EC2 answers, this goes on by itself"),
    NAME_UNKNOWN(
            "this server never saw which instance a voter ran on, so it can't be proven dead",
            "run 'consul-launcher recovery status' on the servers that have survived, which may know; if none does, find"
                    + " the instances behind the raft ids {} yourself; if they are gone for good, write raft/peers.json by"
                    + " hand (" + Docs.page("recovery.md") + ")"),
    NOT_AN_INSTANCE(
            "a voter never told which EC2 instance it runs on, so it can't be proven dead",
            "bring {} back; if they are gone for good, write raft/peers.json by hand (" + Docs.page("recovery.md")
                    + ")"),
    MAY_COME_BACK(
            "a voter's instance is stopped or on its way down and may come back with its disk",
            "start {}, which brings the quorum back without any loss; if you terminate them instead, writes that"
                    + " only they have are lost"),
    ALIVE("a voter's instance is running: this looks like a partition, not like a loss", Advice.KEEP + Advice.IF_GONE),
    MOVED(
            "a voter may have moved to an unknown instance, since gossip has shown it at a new address, or alive"
                    + " although its instance is terminated",
            "look in EC2 for {}: for a server at that address, and for its data volume or a copy of it. If you find"
                    + " any, don't recover: start the server there, and let it be reached from here. Only if none is"
                    + " left, as when gossip was late at this server's restart, recover by hand ("
                    + Docs.page("recovery.md") + "#if-a-voter-may-have-moved)"),
    NOT_FOUND(
            "EC2 does not know a voter's instance, which alone proves nothing",
            "find out what became of {}; if they were terminated over an hour ago, write raft/peers.json by hand" + " ("
                    + Docs.page("recovery.md") + ")"),
    PROOF_INCOMPLETE("EC2 says that these instances are terminated, and must say so again after 30 s: {}"),
    CONTRADICTION(
            "an instance that was proven dead has answered",
            "find out which agent claims to run on {}, by its node metadata instance-id or else by its node name"),
    NO_ANSWER(
            "an instance that could hold raft state did not answer",
            Advice.KEEP + "; if it is not a server, take the tag off it" + Advice.IF_GONE),
    OUTDATED_VOTER(
            "enough voters answer, but their raft configurations differ so that none of them can be elected",
            "terminate {}: their logs are behind the best one, so nothing is lost with them"),
    NO_SURVIVOR(
            "nobody holds raft state",
            "wait for BOOTSTRAP_EXPECT servers, which restore a lost cluster or bootstrap a new one. If a restore is"
                    + " blocked, take the step that it names. Only if they elect a leader without the lost data,"
                    + " restore the latest snapshot by hand"),
    STOP_FAILED(
            "Consul was not stopped, nothing was changed",
            "fix the cause, or recover by hand (" + Docs.page("recovery.md") + "); it is tried again. {}"),
    APPLY_FAILED(
            "the plan could not be written, Consul runs with the old state",
            "check space and permissions of the data directory: {}"),
    FATAL_PLAN(
            "Consul died of this plan, so it isn't applied again, and Consul runs with the old state",
            "read Consul's log. A panic means a value near 512 KiB in the raft log: for each dead voter start an"
                    + " empty server with its id as -node-id, by the steps in " + Docs.page("recovery.md")
                    + ". After another cause,"
                    + " such as too little memory, fix it and delete {}"),
    VERIFY_FAILED(
            "the plan was applied, but the cluster is not as planned",
            "read Consul's log; the raft state from before is in {}");

    /// A class of its own, since the constants above can't refer to a field of their enum.
    private static final class Advice {

        static final String KEEP = "don't terminate {}, which may only be slow and have the newest data: this is asked"
                + " again. If it lasts, make Consul there answer at its HTTP port ("
                + Docs.runbook("silent-server") + ")";

        static final String IF_GONE = ". Only if a server is gone for good, take an EBS snapshot of its disk, and"
                + " terminate its instance in EC2: writes that only it has are then lost";

        static final String BRING_BACK = "start the missing servers again. Only if they are gone for good, ";

        static final String RESTARTS =
                ". A new setting needs a restart of this server, so lookups can fail until the recovery."
                        + " Before the restart, save its data with 'consul snapshot save -stale FILE'";

        private Advice() {}
    }

    private final String what;

    private final @Nullable String next;

    BlockedReason(String what) {
        this(what, null);
    }

    BlockedReason(String what, @Nullable String next) {
        this.what = what;
        this.next = next;
    }

    @Override
    public String what() {
        return what;
    }

    @Override
    public Optional<String> nextStep() {
        return Optional.ofNullable(next);
    }
}

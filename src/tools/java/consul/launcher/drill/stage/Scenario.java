package consul.launcher.drill.stage;

import java.util.EnumSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/// The scenarios that can be played, and what each needs of its [Stage].
public enum Scenario {
    MINORITY("3 servers, 1 terminated and replaced: the quorum lives, nothing is done"),
    MAJORITY("3 servers, 2 terminated and replaced: recovered by the survivor"),
    LEADER_SURVIVES("3 servers, the leader is the one that is left: recovered by it"),
    LATE("3 servers, 2 terminated, EC2 says so later than the loss allows: a person accepts it"),
    FULL_DISK("a follower's disk is full for a while, then the others are terminated: the stated loss is true"),
    HUNG("2 servers hang, and a hook holds their instances: recovered with the templates' limit"),
    SURVIVOR_AWAY("2 terminated, and the survivor is down while the second replacement joins: its data stays"),
    EMPTY_CLUSTER("2 terminated, the third stopped, and 3 replacements: they wait for it, and the data stays"),
    LAST_COPY("2 terminated, and the third is about to be: it recovers, and hands the data on"),
    RESTARTED("3 servers, 2 terminated, and the third is restarted meanwhile: recovered, by hand if gossip was late"),
    KILLED("3 servers, 2 terminated, and the launcher of the third is killed in the midst of the recovery"),
    STOPPED("3 servers, 2 stopped: they may come back, so nothing is done, and they do"),
    PARTITION("3 servers, 2 cut off, EC2 says running: nothing is done, and they come back"),
    GOSSIP_ONLY("2 terminated, and their replacements reach the survivor only by gossip: they wait for it"),
    CUT_THEN_LOSS("a server is cut off, another is terminated, and the first returns: a leader at once"),
    STALLED("no writes, and a voter's port 8300 is cut: a leave and a launch hook wait for it, and status names it"),
    STALLED_SECURE("the same with ACLs and TLS"),
    STALLED_DISK("the same for a voter whose disk was full; needs user namespaces"),
    STALLED_FIVE("5 servers: a leave waits while the port 8300 of two is cut, and goes ahead beside one"),
    API_DOWN("3 servers, 2 terminated while the EC2 API is denied, then down: nothing is done until it answers"),
    COPIED_DISK("2 terminated, and a replacement has a copy of the survivor's disk: nothing is done"),
    ALL_REPLACED("3 servers, all terminated and replaced: nobody holds the data, and nothing is done"),
    NEWCOMER("3 servers, all terminated just after the first replacement joined: it goes on with their data"),
    ONE_BY_ONE("3 servers, each terminated and replaced in turn, as by an instance refresh: nothing is done"),
    ROLLING_RESTART("3 servers, each stopped and started again in turn, as by a deployment: writes go on"),
    MOVE("3 servers of the official script get the launcher in turn: each keeps its name and its vote"),
    MOVE_FIVE("the same with 5 servers"),
    MOVE_BACK("3 servers of the launcher get the official script in turn, with -node: each keeps its vote"),
    FIVE("5 servers, 3 terminated and replaced: one survivor recovers, the other follows it"),
    FIVE_BY_HAND("5 servers, 3 terminated: the same plan on both survivors, applied by hand on one"),
    CLIENTS("a client whose every server was replaced finds the new ones"),
    CLIENT_TASKS("a client's task is replaced, then it is cut off, then its instance vanishes"),
    EMPTIED("a follower returns at once without its data, and only the launcher's search by tag works"),
    OWN_NAMES("3 servers with names of their own, one without a launcher at first: recovered, then restored"),
    LARGE_VALUE("3 losses with a KV value of 512 KiB in the log: recovered by auto, by hand, and without a snapshot"),
    IPV6("3 servers without IPv4 or a variable for it: they join by tag, answer hooks, recover, and save to S3"),
    REFRESH("the autoscaling group replaces 3 servers, one at a time: the quorum is never lost"),
    REFRESH_HALF("it replaces 3 servers, two at a time"),
    REFRESH_FIVE("it replaces 5 servers, one at a time"),
    REFRESH_FIVE_HALF("it replaces 5 servers, two at a time"),
    REBALANCE("it moves 3 servers to other zones, two at a time, and launches the new ones first"),
    LIFETIME("3 servers reach their maximum lifetime: each is terminated while the new one is launched"),
    RIGHT_ANSWERS("with the templates' settings, servers vanish or freeze: no old answer, and no overwritten write"),
    DEAD_LEADERS("with ACLs, TLS and tcp_retries2 on all agents, five leaders vanish: no lock is lost"),
    RESTORED(
            "3 servers with snapshots in S3 are all lost under applications: no wrong answer, and no later write lost"),
    RESTORED_DIRECTORY("the same with the snapshots in a directory"),
    RESTORED_WITH_ACLS("the same in S3, with ACLs in the user's own configuration"),
    RESTORED_TLS("the same with ACLs and TLS"),
    RESTORED_TLS_DIRECTORY("the same with ACLs, TLS and a directory"),
    RESTORED_ONE("as restored, with 1 server"),
    RESTORED_FIVE("as restored, with 5 servers"),
    RESTORED_100MB("as restored, with 100 MB of state"),
    RESTORED_IN_TURN("3 servers with snapshots are all lost, and the first new one comes before the last is gone"),
    RESTORE_ADVISED("all are lost with CONSUL_SNAPSHOT_RESTORE=advise: no leader until a person restores"),
    STORE_DOWN("all are lost while the store is down: no leader until it is back"),
    TORN_SNAPSHOT("all are lost, and half of the newest snapshot is missing: the new cluster gets the next older one"),
    FOREIGN_SNAPSHOT("new servers of another datacenter find the snapshots: nothing is restored"),
    SHARED_STORE("two new clusters have the store of a lost one, which records no tag: neither restores"),
    RESTORED_LOCKS_PLAIN("as restored-locks, without ACLs and TLS, so that Patroni reaches the new servers at once"),
    SECURE("a new cluster with ACLs and TLS: the leader creates the tokens, and strangers are refused"),
    SECURE_REFRESH("with ACLs and TLS, the autoscaling group replaces 3 servers"),
    SECURE_MAJORITY("with ACLs and TLS, 2 of 3 servers are terminated and replaced"),
    SECURE_STRICT("2 of 3 strict servers are lost"),
    SECURE_TO_STRICT("2 of 3 servers are lost, and only their replacements are strict"),
    SECURE_FROM_STRICT("2 of 3 strict servers are lost, and their replacements aren't strict"),
    SECURE_NEW_TOKEN("2 of 3 servers are lost, and their replacements have a new agent token"),
    SECURE_WIDE_POLICY("a restore brings a snapshot's wider policy back, and the leader narrows it again"),
    SECURE_RESTORED("with ACLs and TLS, all are lost, and the new servers have other tokens: a person restores"),
    SECONDARY("a secondary datacenter is deployed and recovered: the primary's ACLs stay as they are"),
    SECONDARY_RESTORED("all its servers are lost under applications: as restored, and it follows the primary again"),
    SECURE_RUNNING("under ECS a running cluster gets ACLs, TLS and a gossip key by three deployments"),
    SECURE_ROTATION("under ECS its tokens, certificate, authority and gossip key are replaced"),
    ECS_OUTAGE("under ECS 2 of 3 servers are lost, and nobody acts: no useful task is replaced, and DNS goes on"),
    ECS_DEPLOYMENT("ECS deploys the servers: writes and lookups go on"),
    ECS_VERSUS_SCRIPT("deployments and frozen leaders, with the launcher and with the script in three settings"),
    ECS_BAD_DEPLOYMENT("ECS deploys a wrong certificate: it stops at one server"),
    ECS_CLIENTS("ECS deploys the clients: the resolver goes on, and Patroni in failsafe mode keeps its primary"),
    ECS_STANDBY("ECS deploys clients with a standby: the API is away for seconds, and Patroni doesn't notice"),
    ECS_STANDBY_BAD("ECS deploys a wrong authority to clients with a standby: it stops at one instance"),
    ECS_SCALE_IN("an instance is drained: its application deregisters, and its client leaves"),
    ECS_CLIENT_CRASH("a client's Consul crashes, then it hangs, then its instance is rebooted"),
    RESTORED_LOCKS("all servers are lost after Patroni's primary has moved: no row is lost, and DNS follows"),
    ECS_RESTORED("under ECS all servers are lost, and a client starts before the restore: every client works again"),
    RECOVERY_KILL("the operator is killed at each step of a recovery"),
    RECOVERY_HANG_1("the operator is frozen at each step of a recovery, up to the last copy"),
    RECOVERY_HANG_2("the operator is frozen at each later step of a recovery"),
    RECOVERY_BLOCKED("the operator sends heartbeats, but hangs with Consul stopped and peers.json written"),
    RECOVERY_LAUNCHER("the launcher is killed at each step of a recovery"),
    RESTORE_KILL("the operator, Consul and the launcher of one of 3 new servers are killed at each step of a restore"),
    RESTORE_LOST("one of 3 new servers is terminated and replaced at each step of a restore"),
    RESTORE_TOGETHER("3 new servers propose different plans at once, and a newer snapshot appears meanwhile"),
    BACKOFF("an operator that keeps failing is restarted after longer and longer pauses"),
    HISTORY("under ECS a seed mixes the faults: one cluster is left, clients answer right, and no loss is unstated"),
    FIRST_LEADER("measures the time to a new cluster's first leader; with --mixed, in turns with that revision"),
    RESTORE_TIME_5KB("measures the time and the operator's memory of a restore, under applications that only read"),
    RESTORE_TIME_10MB("the same with 10 MB of state"),
    RESTORE_TIME_100MB("the same with 100 MB"),
    DISK_VERSUS_SCRIPT("the leader's disk stalls for a minute, with the launcher and with the script; needs root"),
    NETWORK_VERSUS_SCRIPT("the leader's network vanishes, with the launcher and with the script"),
    FAILOVER_1("with raft_multiplier 1: counts elections under load, then measures the loss of the leader"),
    FAILOVER_2("the same with raft_multiplier 2, the templates': the median loss is at most 5 s"),
    FAILOVER_5("the same with raft_multiplier 5, Consul's default"),
    ROUTE("by the manual's commands, the script's cluster is moved, upgraded and taken back, with a snapshot store"),
    ROUTE_NO_STORE("the same without a store"),
    ALARMS_OUTAGE("2 of 3 servers are lost: the alarms of no leader and of a waiting plan are raised, and clear"),
    ALARMS_LOSS("all servers are lost: silence, then a waiting restore"),
    ALARMS_TOLERANCE("a server isn't replaced for a quarter of an hour"),
    ALARMS_CERTIFICATE("the servers' certificate has 10 days left"),
    ALARMS_DISK("a server's disk fills up; needs user namespaces"),
    ALARMS_DEPLOYMENT("a deployment of the servers raises no alarm"),
    ALARMS_REFRESH("an instance refresh raises no alarm");

    private final String what;

    Scenario(String what) {
        this.what = what;
    }

    /// Those of `--all`, in which instances are lost or replaced.
    public static Set<Scenario> losses() {
        return EnumSet.range(MINORITY, ECS_RESTORED);
    }

    /// Those of `--faults`, in which a process or a server fails during a recovery or a restore.
    public static Set<Scenario> faults() {
        return EnumSet.range(RECOVERY_KILL, BACKOFF);
    }

    /// Those of `--alarms`, which take up to 20 minutes.
    public static Set<Scenario> alarms() {
        return EnumSet.range(ALARMS_OUTAGE, ALARMS_REFRESH);
    }

    /// Those of `--secure`, which `--all` includes.
    public static Set<Scenario> secure() {
        Set<Scenario> secure = EnumSet.range(SECURE, ECS_RESTORED);
        secure.remove(ECS_VERSUS_SCRIPT);
        return secure;
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    public String what() {
        return what;
    }

    public int servers() {
        return switch (this) {
            case RESTORED_ONE, BACKOFF -> 1;
            case RECOVERY_KILL, RECOVERY_HANG_1, RECOVERY_HANG_2, RECOVERY_BLOCKED, RECOVERY_LAUNCHER -> 2;
            default -> name().contains("FIVE") ? 5 : 3;
        };
    }

    /// Whether an autoscaling group with lifecycle hooks replaces the servers.
    boolean isReplacement() {
        return this == SECURE_REFRESH
                || this == ALARMS_REFRESH
                || EnumSet.range(REFRESH, LIFETIME).contains(this);
    }

    /// Whether the servers are in the autoscaling group that can have lifecycle hooks. Their quorum recovery is off,
    /// unless the scenario sets it.
    boolean usesGroupWithHooks() {
        return isReplacement()
                || EnumSet.range(STALLED, STALLED_FIVE).contains(this)
                || EnumSet.of(LAST_COPY, IPV6, HISTORY).contains(this);
    }

    private boolean isRoute() {
        return this == ROUTE || this == ROUTE_NO_STORE;
    }

    /// Whether its servers are in three zones, without which `status` warns.
    boolean hasThreeZones() {
        return isRoute() || alarms().contains(this);
    }

    /// Whether it measures how long writes stop, which needs Consul's default timing.
    public boolean measuresWrites() {
        return isReplacement()
                || this == ECS_DEPLOYMENT
                || this == DISK_VERSUS_SCRIPT
                || this == ALARMS_DEPLOYMENT
                || isRoute()
                || EnumSet.range(ROLLING_RESTART, MOVE_BACK).contains(this);
    }

    /// Whether it can be played on dual stack. Those can't that have their own addresses or a second cluster, or that
    /// run Patroni at a client's address.
    public boolean allowsDualStack() {
        return !EnumSet.of(
                        IPV6,
                        SECURE,
                        SECONDARY,
                        SECONDARY_RESTORED,
                        FIRST_LEADER,
                        ECS_VERSUS_SCRIPT,
                        DISK_VERSUS_SCRIPT,
                        NETWORK_VERSUS_SCRIPT,
                        ECS_CLIENTS,
                        ECS_STANDBY,
                        ECS_STANDBY_BAD,
                        RESTORED_LOCKS,
                        RESTORED_LOCKS_PLAIN,
                        ROUTE,
                        ROUTE_NO_STORE)
                .contains(this);
    }

    /// Whether each instance needs a network namespace, even with a single stack.
    public boolean cutsNetwork() {
        return EnumSet.of(
                        PARTITION,
                        GOSSIP_ONLY,
                        CUT_THEN_LOSS,
                        STALLED,
                        STALLED_SECURE,
                        STALLED_FIVE,
                        CLIENT_TASKS,
                        IPV6,
                        HISTORY,
                        RIGHT_ANSWERS,
                        DEAD_LEADERS,
                        NETWORK_VERSUS_SCRIPT,
                        FAILOVER_1,
                        FAILOVER_2,
                        FAILOVER_5,
                        ROUTE,
                        ROUTE_NO_STORE)
                .contains(this);
    }

    /// Whether its clients' instances have a resolver, among those that can run in network namespaces.
    public boolean hasResolver() {
        return EnumSet.of(RIGHT_ANSWERS, DEAD_LEADERS, NETWORK_VERSUS_SCRIPT, ECS_OUTAGE, ECS_RESTORED)
                .contains(this);
    }

    /// Variables of every launcher, instead of the usual ones.
    Map<String, String> variables() {
        return switch (this) {
            case LATE -> Map.of("CONSUL_QUORUM_RECOVERY_MAX_LOSS", "5s");
            case FULL_DISK -> Map.of("CONSUL_QUORUM_RECOVERY_MAX_LOSS", "30s");
            case HUNG, SURVIVOR_AWAY, EMPTY_CLUSTER, GOSSIP_ONLY -> Map.of("CONSUL_QUORUM_RECOVERY_MAX_LOSS", "5m");
            case LAST_COPY, IPV6 -> Map.of("CONSUL_QUORUM_RECOVERY", "auto");
            case FIVE_BY_HAND, STALLED_SECURE -> Map.of("CONSUL_QUORUM_RECOVERY", "advise");
            default -> Map.of();
        };
    }
}

package consul.launcher.operator.recovery.simulator;

import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.data.BootstrapReport.Cause;
import consul.launcher.agent.data.BootstrapReport.Wait;
import consul.launcher.agent.data.RestoredSnapshot.State;
import consul.launcher.operator.recovery.simulator.Oracle.Event;
import consul.launcher.operator.recovery.simulator.Oracle.Kind;
import consul.launcher.operator.recovery.simulator.SimulatedDisk.Entry;
import consul.launcher.operator.restore.RestoreOrder;
import consul.launcher.operator.store.StoreOwner.Server;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Sees everything, and says which restore was wrong. The [Oracle] watches a restored cluster's writes as any others.
final class RestoreOracle {

    /// All that decides what a server's Consul loads.
    ///
    /// @param byOtherImage whether a launcher has made it that makes other bytes of the same snapshot
    record RestoredState(RestoreOrder order, List<Server> voters, boolean byOtherImage) {}

    /// In seconds. Longer than a launcher's longest pause between two decisions.
    private static final int STEADY_WAIT = 40;

    private final SimulatedHistory history;
    private final SimulatedRestore restore;

    private final Map<RestoredState, Entry> entries = new HashMap<>();
    private final Map<Entry, RestoredState> states = new HashMap<>();

    /// The clusters that have had a leader, by the first entry of their logs.
    private final Set<Entry> elected = new HashSet<>();

    private long neededNobodyAt;

    RestoreOracle(SimulatedHistory history, SimulatedRestore restore) {
        this.history = history;
        this.restore = restore;
    }

    /// The snapshot as the first entry of a log, with term 1.
    Entry entryOf(RestoredState state) {
        List<RaftServer> voters = state.voters().stream()
                .map(voter -> new RaftServer(voter.raftId(), voter.address(), true))
                .toList();
        Entry entry = entries.computeIfAbsent(state, _ -> new Entry(1, new SimulatedConfig(voters)));
        states.put(entry, state);
        return entry;
    }

    /// Empty unless the disk's cluster began with a restore.
    Optional<RestoredState> stateOf(SimulatedDisk disk) {
        return disk.isBlank() ? Optional.empty() : Optional.ofNullable(states.get(disk.log.getFirst()));
    }

    void notesChanged() {
        long plans = living().flatMap(server -> restore.planOf(server).stream())
                .distinct()
                .count();
        if (plans > 1) {
            history.oracle.count(Event.COMPETING_PLANS);
        }
    }

    /// The snapshot is about to be put in place, or taken out.
    void replacesData(SimulatedServer server) {
        if (server.up || server.disk.hasOtherData()) {
            report(Kind.RAFT_DIRECTORY_HARMED, server.id);
        }
    }

    void promotes(SimulatedServer server) {
        if (!elected.contains(server.disk.log.getFirst())) {
            checkVoters(server);
        }
    }

    void elects(SimulatedServer leader) {
        Entry first = leader.disk.log.getFirst();
        if (!elected.add(first) || elected.size() == 1) {
            return;
        }
        if (!states.containsKey(first)) {
            report(Kind.SNAPSHOTS_IGNORED, leader.id + " leads an empty cluster");
            return;
        }
        history.oracle.count(elected.size() == 2 ? Event.RESTORE : Event.SECOND_RESTORE);
        checkVoters(leader);
        living().filter(other -> history.clusters.holdsOtherData(other, leader))
                .forEach(other -> report(Kind.RESTORED_BESIDE_DATA, leader.id + " leads beside " + other.id));
    }

    /// A server at another address than the plan's is a newcomer, which a leader has to add first.
    private void checkVoters(SimulatedServer candidate) {
        SimulatedConfig voters = candidate.disk.log.getFirst().config;
        living().filter(other -> voters.slots().contains(new RaftServer(other.disk.raftId, other.address, true)))
                .forEach(other -> {
                    if (other.disk.isBlank()) {
                        report(Kind.VOTER_WITHOUT_SNAPSHOT, candidate.id + " can lead, and " + other.id + " is blank");
                    }
                    leads(candidate, other);
                });
    }

    /// A leader sends its entries to a server of its configuration.
    void leads(SimulatedServer leader, SimulatedServer follower) {
        if (!follower.disk.isRelatedTo(leader.disk)) {
            report(Kind.TWO_STATES, follower.id + " has another state than " + leader.id);
        }
    }

    void tick() {
        if (living().anyMatch(this::belongsToCluster) || waits().noneMatch(this::needsPerson)) {
            neededNobodyAt = history.now;
        }
    }

    /// Whether for a while some server has named a step, and a true cause that doesn't pass by itself.
    boolean waitsForPerson() {
        return history.now - neededNobodyAt >= STEADY_WAIT;
    }

    boolean belongsToCluster(SimulatedServer server) {
        return !server.isEnding() && (server.disk.restored == State.PROMOTED || server.disk.hasOtherData());
    }

    /// The history ends without a cluster.
    void staysBlocked() {
        if (waitsForPerson()) {
            history.oracle.count(Event.BLOCKED_RESTORE);
        } else {
            report(
                    Kind.NEEDLESS_WAIT,
                    waits().map(Wait::line).distinct().toList().toString());
        }
    }

    private Stream<Wait> waits() {
        return living().flatMap(server -> history.launcherOf(server).reportedWait().stream());
    }

    private boolean needsPerson(Wait wait) {
        String line = wait.line().text();
        if (wait.cause() != Cause.BLOCKED_RESTORE || !line.contains("Next: ")) {
            return false;
        }
        boolean isDeadly =
                restore.deadly.keySet().stream().anyMatch(name -> line.contains("couldn't load the snapshot " + name));
        boolean differs = line.contains("has made another state") && living().anyMatch(restore.otherImages::contains);
        return isDeadly || differs;
    }

    private Stream<SimulatedServer> living() {
        return history.cloud.servers.stream().filter(server -> !server.isGone());
    }

    private void report(Kind kind, String detail) {
        history.oracle.report(kind, history.now, detail);
    }
}

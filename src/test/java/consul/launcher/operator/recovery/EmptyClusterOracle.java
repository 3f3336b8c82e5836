package consul.launcher.operator.recovery;

import consul.launcher.operator.recovery.Oracle.Event;
import consul.launcher.operator.recovery.Oracle.Kind;
import consul.launcher.operator.recovery.SimulatedDisk.Entry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Sees everything, and says when a cluster that blank servers have founded takes the place of one with data: as a
/// violation, or as a known [Gap]. A cluster is known by the first entry of its log.
final class EmptyClusterOracle {

    /// @param number the later it was founded, the higher; the history's first cluster has 0
    /// @param countedTheAbsent whether its founders were too few without servers that they couldn't reach
    /// @param byLaunchers whether a launcher watched the server that founded it
    private record Founding(int number, boolean countedTheAbsent, boolean byLaunchers) {}

    private static final Founding FIRST = new Founding(0, false, true);

    private final SimulatedHistory history;
    private final Oracle oracle;
    private final Map<Entry, Founding> foundings = new HashMap<>();

    /// The founded clusters that applications may have written to.
    private final Set<Entry> used = new HashSet<>();

    /// For each server, why its last start couldn't keep it from a younger cluster; empty if it could.
    private final Map<SimulatedServer, Optional<Gap>> excuses = new HashMap<>();

    /// The servers that have had a start which showed them the younger cluster.
    private final Set<SimulatedServer> warned = new HashSet<>();

    EmptyClusterOracle(SimulatedHistory history) {
        this.history = history;
        this.oracle = history.oracle;
    }

    /// A blank server has written the first entry of a cluster.
    void founds(SimulatedServer founder) {
        long present = servers()
                .filter(other -> other == founder || founder.reaches(other))
                .filter(other -> other.disk.isRelatedTo(founder.disk))
                .count();
        var founding = new Founding(foundings.size() + 1, present < history.size, founder.hasMetadata);
        foundings.putIfAbsent(founder.disk.log.getFirst(), founding);
        oracle.count(Event.FOUNDING);
    }

    /// The later a disk's cluster was founded, the higher.
    int numberOf(SimulatedDisk disk) {
        return foundingOf(disk).number();
    }

    /// Whether the first disk's cluster was founded before the second one's.
    boolean isOlder(SimulatedDisk disk, SimulatedDisk other) {
        return !disk.isRelatedTo(other) && numberOf(disk) < numberOf(other);
    }

    /// A server's task is about to start Consul.
    ///
    /// @param recorded the last index that its launcher has recorded as committed
    void starts(SimulatedServer server, long recorded) {
        Optional<Gap> excuse = excuseOfStart(server, recorded);
        if (excuse.isEmpty()) {
            warned.add(server);
        }
        excuses.put(server, excuse);
    }

    private Optional<Gap> excuseOfStart(SimulatedServer server, long recorded) {
        if (!server.hasMetadata) {
            return Optional.of(Gap.NO_LAUNCHER);
        }
        boolean isWarned = warned.contains(server);
        Optional<SimulatedServer> witness = servers()
                .filter(other -> other.leader || isWarned)
                .filter(other -> server.canAsk(other) && isOlder(server.disk, other.disk))
                .findFirst();
        if (witness.isEmpty()) {
            return Optional.of(Gap.SURVIVOR_RUNS);
        }
        if (!witness.get().tagged || witness.get().deniesAcl || history.cloud.isTroubled(history.now)) {
            return Optional.of(Gap.UNANSWERED);
        }
        boolean isOutgrown = !isWarned && witness.get().disk.log.size() >= recorded;
        return isOutgrown ? Optional.of(Gap.OUTGROWN) : Optional.empty();
    }

    /// A leader is about to replace the log of a server of another cluster.
    void replaces(SimulatedServer leader, SimulatedServer server) {
        if (!holdsEarlierData(server, leader) || hasCopy(server)) {
            return;
        }
        Founding founding = foundingOf(leader.disk);
        Optional<Gap> excuse = excuses.getOrDefault(server, Optional.empty());
        if (founding.countedTheAbsent()) {
            excuse = founding.byLaunchers() ? Optional.empty() : Optional.of(Gap.NO_LAUNCHER);
        }
        judge(Kind.DATA_REPLACED, excuse, leader.id + " replaces the log of " + server.id + ", " + founding);
        oracle.count(Event.DATA_REPLACED);
    }

    private boolean hasCopy(SimulatedServer server) {
        int last = Math.max(0, server.disk.commit - 1);
        Entry entry = server.disk.log.get(last);
        return servers().anyMatch(other -> other != server && !other.isEnding() && other.disk.has(entry, last));
    }

    /// A launcher has logged that its cluster is new and empty.
    void callsItsClusterNew(SimulatedServer server) {
        if (foundings.isEmpty()) {
            oracle.report(Kind.FALSE_REASON, history.now, server.id + " calls the only cluster new and empty");
        }
    }

    /// A launcher has stopped waiting because of its founder's mark.
    ///
    /// @param hasJoined whether it did so because it found itself without a vote
    void stopsWaiting(SimulatedServer server, boolean hasJoined) {
        Optional<SimulatedServer> holder = servers()
                .filter(other -> holdsEarlierData(other, server) && isListed(other))
                .findFirst();
        if (holder.isEmpty()) {
            used.add(server.disk.log.getFirst());
            return;
        }
        Optional<Gap> excuse = Optional.empty();
        if (hasJoined) {
            excuse = Optional.of(Gap.JOINER_READY);
        } else if (server.deniesAcl || holder.get().deniesAcl || history.cloud.isTroubled(history.now)) {
            excuse = Optional.of(Gap.UNANSWERED);
        }
        judge(Kind.EMPTY_CLUSTER_READY, excuse, server.id + " is ready beside " + holder.get().id);
    }

    private boolean holdsEarlierData(SimulatedServer server, SimulatedServer younger) {
        if (server.isEnding() || !isOlder(server.disk, younger.disk)) {
            return false;
        }
        return foundingOf(server.disk).equals(FIRST) || used.contains(server.disk.log.getFirst());
    }

    /// Whether EC2 shows it among the instances with the tag.
    private boolean isListed(SimulatedServer server) {
        return server.tagged && history.now - server.launched > SimulatedEc2.LAG;
    }

    private void judge(Kind kind, Optional<Gap> excuse, String detail) {
        if (excuse.isPresent()) {
            oracle.gaps.add(excuse.get());
        } else {
            oracle.report(kind, history.now, detail);
        }
    }

    private Founding foundingOf(SimulatedDisk disk) {
        return foundings.getOrDefault(disk.log.getFirst(), FIRST);
    }

    private Stream<SimulatedServer> servers() {
        return history.cloud.servers.stream();
    }
}

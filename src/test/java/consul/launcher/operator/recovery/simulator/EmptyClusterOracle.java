package consul.launcher.operator.recovery.simulator;

import consul.launcher.operator.recovery.simulator.Oracle.Event;
import consul.launcher.operator.recovery.simulator.Oracle.Kind;
import consul.launcher.operator.recovery.simulator.SimulatedDisk.Entry;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// Sees everything, and says when a cluster is bootstrapped beside one with data, or replaces that data: as a
/// violation, or as a known [Gap]. A cluster is known by the first entry of its log.
final class EmptyClusterOracle {

    /// @param number the later it was bootstrapped, the higher; the history's first cluster has 0
    /// @param gap why it was bootstrapped beside the data of an earlier one; empty if there was none
    private record Bootstrap(int number, long at, Optional<Gap> gap) {}

    private static final Bootstrap FIRST = new Bootstrap(0, 0, Optional.empty());

    private final SimulatedHistory history;
    private final Oracle oracle;
    private final Map<Entry, Bootstrap> bootstraps = new HashMap<>();

    /// The clusters that applications may have written to.
    private final Set<Entry> used = new HashSet<>();

    private final Set<SimulatedServer> withoutEc2 = new HashSet<>();
    private final Set<SimulatedServer> givenUp = new HashSet<>();

    EmptyClusterOracle(SimulatedHistory history) {
        this.history = history;
        this.oracle = history.oracle;
    }

    /// A launcher has logged that it lets Consul bootstrap although EC2 has never answered.
    void givesUpOnEc2(SimulatedServer server) {
        withoutEc2.add(server);
    }

    /// A launcher has logged this line, which names the instances that it no longer waits for.
    void givesUpOnInstances(String line) {
        servers().filter(server -> line.contains(server.id)).forEach(givenUp::add);
    }

    void commits(SimulatedServer leader) {
        used.add(leader.disk.log.getFirst());
    }

    /// A server without raft data has written the first entry of a cluster.
    void bootstraps(SimulatedServer server) {
        Optional<Gap> gap = Optional.empty();
        for (SimulatedServer other :
                servers().filter(it -> holdsOtherData(it, server)).toList()) {
            gap = excuseOf(server, other);
            judge(Kind.EMPTY_CLUSTER, gap, server.id + " bootstraps beside " + other.id);
        }
        bootstraps.putIfAbsent(server.disk.log.getFirst(), new Bootstrap(bootstraps.size() + 1, history.now, gap));
        oracle.count(Event.BOOTSTRAP);
    }

    private Optional<Gap> excuseOf(SimulatedServer server, SimulatedServer withData) {
        if (!server.hasMetadata) {
            return Optional.of(Gap.NO_LAUNCHER);
        }
        if (!withData.tagged) {
            return Optional.of(Gap.NO_TAG);
        }
        if (withoutEc2.contains(server)) {
            return Optional.of(Gap.NO_EC2);
        }
        if (!history.hasHooks && givenUp.contains(withData)) {
            return Optional.of(Gap.NO_HOOKS);
        }
        return cameAfter(withData, history.now) ? Optional.of(Gap.OLD_DISK) : Optional.empty();
    }

    /// Whether EC2 may not have listed the instance when a bootstrap at this time was decided.
    private static boolean cameAfter(SimulatedServer server, long bootstrap) {
        return server.launched >= bootstrap - SimulatedEc2.LAG - 2 * SimulatedHistory.STEP;
    }

    /// The later a disk's cluster was bootstrapped, the higher.
    int numberOf(SimulatedDisk disk) {
        return bootstrapOf(disk).number();
    }

    boolean isOlder(SimulatedDisk disk, SimulatedDisk other) {
        return !disk.isRelatedTo(other) && numberOf(disk) < numberOf(other);
    }

    /// A leader is about to replace the log of a server of another cluster.
    void replaces(SimulatedServer leader, SimulatedServer server) {
        boolean isOlder = numberOf(server.disk) < numberOf(leader.disk);
        if (!isOlder || !holdsOtherData(server, leader) || hasCopy(server)) {
            return;
        }
        Bootstrap bootstrap = bootstrapOf(leader.disk);
        Optional<Gap> excuse = bootstrap.gap();
        if (excuse.isEmpty() && cameAfter(server, bootstrap.at())) {
            excuse = Optional.of(Gap.OLD_DISK);
        }
        judge(Kind.DATA_REPLACED, excuse, leader.id + " replaces the log of " + server.id + ", " + bootstrap);
        oracle.count(Event.DATA_REPLACED);
    }

    private boolean hasCopy(SimulatedServer server) {
        int last = Math.max(0, server.disk.commit - 1);
        Entry entry = server.disk.log.get(last);
        return servers().anyMatch(other -> other != server && !other.isEnding() && other.disk.has(entry, last));
    }

    boolean holdsOtherData(SimulatedServer server, SimulatedServer other) {
        return !server.isEnding() && !server.disk.isRelatedTo(other.disk) && used.contains(server.disk.log.getFirst());
    }

    private void judge(Kind kind, Optional<Gap> excuse, String detail) {
        if (excuse.isPresent()) {
            oracle.gaps.add(excuse.get());
        } else {
            oracle.report(kind, history.now, detail);
        }
    }

    private Bootstrap bootstrapOf(SimulatedDisk disk) {
        return bootstraps.getOrDefault(disk.log.getFirst(), FIRST);
    }

    private Stream<SimulatedServer> servers() {
        return history.cloud.servers.stream();
    }
}

package consul.launcher.operator.recovery.simulator;

import consul.launcher.agent.api.RaftServer;
import consul.launcher.operator.recovery.simulator.SimulatedGossip.Known;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/// How one Consul process without raft state bootstraps a cluster: `maybeBootstrap` in Consul's `server_serf.go`.
///
/// When a server joins, it counts the servers in gossip, whatever their state. If they are enough it asks one after the
/// other for its raft peers. One that has any ends the attempt for the life of the process.
final class SimulatedBootstrap {

    /// The seconds after which a silent server is asked again. Consul's are 1, 3, 7, 15 and 31, here in whole steps.
    private static final Set<Long> ATTEMPTS = Set.of(0L, 2L, 4L, 8L, 16L, 32L);

    /// Consul sleeps once more after the last attempt, and then takes the silent server for blank.
    private static final int PATIENCE = 63;

    private final Deque<Known> unasked = new ArrayDeque<>();
    private List<Known> counted = List.of();
    private long askedSince;
    private boolean isOver;

    /// Returns the first configuration when it is time to write it.
    Optional<SimulatedConfig> tick(SimulatedServer self, int expect, List<SimulatedServer> ups, long now) {
        if (counted.isEmpty()) {
            count(self.gossip, expect, now);
        }
        if (isOver || counted.isEmpty()) {
            return Optional.empty();
        }
        ask(self, ups, now);
        if (isOver || !unasked.isEmpty()) {
            return Optional.empty();
        }
        isOver = true;
        return Optional.of(firstConfig(self));
    }

    private void count(SimulatedGossip gossip, int expect, long now) {
        if (gossip.takeJoinEvent() && gossip.members().size() + 1 >= expect) {
            counted = gossip.members();
            unasked.addAll(counted);
            askedSince = now;
        }
    }

    /// Goes on until it has to wait, or has found peers.
    private void ask(SimulatedServer self, List<SimulatedServer> ups, long now) {
        while (!unasked.isEmpty() && !isOver) {
            long waited = now - askedSince;
            Optional<SimulatedServer> answering =
                    ATTEMPTS.contains(waited) ? at(unasked.getFirst().address(), self, ups) : Optional.empty();
            if (answering.isEmpty() && waited < PATIENCE) {
                return;
            }
            isOver = answering.isPresent() && !answering.get().disk.isBlank();
            unasked.removeFirst();
            askedSince = now;
        }
    }

    /// Whoever has the address now answers, also in the place of a dead server.
    private static Optional<SimulatedServer> at(String address, SimulatedServer self, List<SimulatedServer> ups) {
        return ups.stream()
                .filter(other -> other == self || self.reaches(other))
                .filter(other -> other.address.equals(address))
                .findFirst();
    }

    /// Sorted, so that all who count the same servers write the same.
    private SimulatedConfig firstConfig(SimulatedServer self) {
        Map<String, RaftServer> voters = new TreeMap<>();
        for (Known member : counted) {
            voters.put(member.raftId(), new RaftServer(member.raftId(), member.address(), true));
        }
        voters.put(self.disk.raftId, new RaftServer(self.disk.raftId, self.address, true));
        return new SimulatedConfig(List.copyOf(voters.values()));
    }
}

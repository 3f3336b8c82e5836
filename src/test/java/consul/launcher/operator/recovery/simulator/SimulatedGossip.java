package consul.launcher.operator.recovery.simulator;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// What one Consul process knows of the other servers by gossip. It remembers a failed one until the process ends.
final class SimulatedGossip {

    /// Seconds from a member's failure until gossip says so: a probe, and the suspicion timeout of a small pool.
    private static final int NOTICE = 6;

    /// @param lostAt since when it can't be reached; [Long#MAX_VALUE] while it can
    record Known(SimulatedServer server, String name, String raftId, String address, long lostAt) {

        boolean seemsAlive(long now) {
            return now - NOTICE < lostAt;
        }

        private Known lost(long now) {
            return new Known(server, name, raftId, address, Math.min(lostAt, now));
        }
    }

    private final Map<String, Known> byName = new TreeMap<>();
    private boolean hasNewMember;

    /// Everybody who can be reached is joined at once, as by the tag or through a client.
    static void spread(List<SimulatedServer> ups, long now) {
        for (SimulatedServer server : ups) {
            server.gossip.byName.replaceAll((_, known) -> server.gossipsWith(known.server()) ? known : known.lost(now));
        }
        for (SimulatedServer server : ups) {
            for (SimulatedServer other : ups) {
                if (server.gossipsWith(other)) {
                    server.gossip.join(other, server.name, now);
                }
            }
        }
    }

    /// The other one also tells of the members whose failure it hasn't noticed yet.
    private void join(SimulatedServer other, String ownName, long now) {
        add(new Known(other, other.name, other.disk.raftId, other.address, Long.MAX_VALUE), now);
        for (Known told : other.gossip.members()) {
            boolean isNew = !told.name().equals(ownName) && !byName.containsKey(told.name());
            if (isNew && told.seemsAlive(now)) {
                add(told, now);
            }
        }
    }

    private void add(Known member, long now) {
        Known before = byName.put(member.name(), member);
        hasNewMember |= before == null || !before.seemsAlive(now);
    }

    List<Known> members() {
        return List.copyOf(byName.values());
    }

    List<Known> alive(long now) {
        return byName.values().stream().filter(known -> known.seemsAlive(now)).toList();
    }

    boolean isInTouchWith(SimulatedServer other) {
        return byName.values().stream().anyMatch(known -> known.server() == other && known.lostAt() == Long.MAX_VALUE);
    }

    boolean hasFailed(String name, long now) {
        Known known = byName.get(name);
        return known != null && !known.seemsAlive(now);
    }

    /// Whether a member has joined since the last call.
    boolean takeJoinEvent() {
        boolean hasJoined = hasNewMember;
        hasNewMember = false;
        return hasJoined;
    }

    /// As after 72 hours.
    void reap(long now) {
        byName.values().removeIf(known -> !known.seemsAlive(now));
    }
}

package consul.launcher.operator.recovery.simulator;

import consul.launcher.agent.api.RaftServer;
import consul.launcher.operator.recovery.simulator.SimulatedDisk.Entry;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/// A leader's care for the configuration, one change at a time: it adds whoever joins, promotes, and removes the dead
/// and those that leave.
///
/// @param minQuorum the launcher sets it to the cluster's size
record SimulatedAutopilot(SplittableRandom random, int minQuorum) {

    /// Autopilot's `ServerStabilizationTime`: for so long a new leader promotes nobody.
    private static final int STABLE = 10;

    /// For so long a launcher with a termination notice waits for its replacement to get a vote.
    private static final int LONGEST_JOIN = 60;

    void care(SimulatedServer leader, List<SimulatedServer> ups, long now) {
        SimulatedDisk disk = leader.disk;
        boolean isBusy = disk.configIndex() > disk.commit || now - leader.electedAt < 2 * SimulatedHistory.STEP;
        if (isBusy || random.nextInt(3) != 0) {
            return;
        }
        List<SimulatedServer> present = ups.stream()
                .filter(it -> it == leader || leader.gossipsWith(it))
                .toList();
        List<SimulatedServer> healthy = present.stream()
                .filter(it -> it == leader || leader.reaches(it))
                .toList();
        withNewcomer(leader, present, now)
                .or(() -> withoutLeaver(disk.config(), healthy, now))
                .or(() -> withoutDead(disk.config(), present))
                .ifPresent(config -> disk.append(new Entry(disk.term, config)));
    }

    /// Consul adds every server of the gossip pool, whatever its log is.
    private Optional<SimulatedConfig> withNewcomer(SimulatedServer leader, List<SimulatedServer> present, long now) {
        SimulatedDisk disk = leader.disk;
        SimulatedConfig config = disk.config();
        for (SimulatedServer other : present) {
            boolean hasLeft = other.wantsToLeave() && !config.names(other.disk.raftId) && other.disk.isRelatedTo(disk);
            if (other == leader || hasLeft) {
                continue;
            }
            RaftServer slot = config.slot(other.disk.raftId).orElse(new RaftServer(other.disk.raftId, "", false));
            if (!slot.address().equals(other.address)) {
                return Optional.of(config.with(new RaftServer(slot.id(), other.address, slot.voter())));
            }
            boolean hasCaughtUp = other.disk.has(disk.log.getLast(), disk.log.size() - 1);
            if (!slot.voter() && now - leader.electedAt >= STABLE && hasCaughtUp && random.nextInt(2) == 0) {
                return Optional.of(config.with(new RaftServer(slot.id(), slot.address(), true)));
            }
        }
        return Optional.empty();
    }

    /// As the launcher's `LeavePolicy` has it: a server leaves if the healthy ones among the others are a quorum.
    private static Optional<SimulatedConfig> withoutLeaver(
            SimulatedConfig config, List<SimulatedServer> present, long now) {
        boolean allVote = config.slots().stream().allMatch(RaftServer::voter);
        for (SimulatedServer server : present) {
            if (!server.wantsToLeave() || !config.names(server.disk.raftId)) {
                continue;
            }
            SimulatedConfig rest = config.without(server.disk.raftId);
            long healthy = present.stream()
                    .filter(other -> rest.isVoter(other.disk.raftId) && !other.isStalled(now))
                    .count();
            if (healthy >= rest.majority() && (allVote || now - server.noticedAt >= LONGEST_JOIN)) {
                return Optional.of(rest);
            }
        }
        return Optional.empty();
    }

    /// Autopilot removes a minority only, and leaves at least `min_quorum` voters.
    private Optional<SimulatedConfig> withoutDead(SimulatedConfig config, List<SimulatedServer> present) {
        List<RaftServer> gone = config.slots().stream()
                .filter(slot -> present.stream().noneMatch(server -> server.disk.raftId.equals(slot.id())))
                .toList();
        if (gone.size() * 2 >= config.slots().size() || random.nextInt(4) != 0) {
            return Optional.empty();
        }
        boolean hasSpareVoter =
                config.slots().stream().filter(RaftServer::voter).count() > minQuorum;
        return gone.stream()
                .filter(slot -> !slot.voter() || hasSpareVoter)
                .findFirst()
                .map(slot -> config.without(slot.id()));
    }
}

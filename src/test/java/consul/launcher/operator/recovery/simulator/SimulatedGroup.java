package consul.launcher.operator.recovery.simulator;

import consul.launcher.operator.aws.Ec2Instance.State;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The autoscaling group, with the templates' termination hook. EC2 calls an instance `running` while the hook holds
/// it.
final class SimulatedGroup {

    /// The hook's heartbeat timeout, in seconds.
    private static final int HOOK_TIMEOUT = 120;

    /// For so many seconds a launcher sends heartbeats.
    private static final int LONGEST_HOLD = 3600;

    private final SimulatedHistory history;
    private final int size;

    /// The instances that the hook holds, each with the time of its last heartbeat.
    private final Map<SimulatedServer, Long> held = new LinkedHashMap<>();

    SimulatedGroup(SimulatedHistory history, int size) {
        this.history = history;
        this.size = size;
    }

    /// The instance gets its termination notice.
    void takeOut(SimulatedServer server) {
        if (server.state == State.RUNNING && !server.hasNotice()) {
            server.noticedAt = history.now;
            held.put(server, history.now);
        }
    }

    boolean holdsAny() {
        return !held.isEmpty();
    }

    void tick() {
        held.replaceAll((server, last) -> sendsHeartbeats(server) ? history.now : last);
        for (SimulatedServer server : List.copyOf(held.keySet())) {
            if (hasLeft(server)) {
                history.launcherOf(server).end();
                terminate(server);
            } else if (server.isEnding() || history.now - held.getOrDefault(server, 0L) >= HOOK_TIMEOUT) {
                terminate(server);
            }
        }
    }

    private boolean sendsHeartbeats(SimulatedServer server) {
        boolean hasLauncher = server.hasMetadata && history.launcherOf(server).isAlive();
        return hasLauncher && history.now - server.noticedAt < LONGEST_HOLD;
    }

    /// Whether a leader of its cluster has committed a configuration without it.
    private boolean hasLeft(SimulatedServer server) {
        for (SimulatedServer leader : history.leaders()) {
            SimulatedDisk disk = leader.disk;
            boolean isOut = disk.configIndex() <= disk.commit && !disk.config().names(server.disk.raftId);
            boolean isAsked = leader == server || (server.reaches(leader) && disk.isRelatedTo(server.disk));
            if (isOut && isAsked && server.wantsToLeave()) {
                return true;
            }
        }
        return false;
    }

    private void terminate(SimulatedServer server) {
        held.remove(server);
        history.cloud.terminate(server, history.now);
    }

    /// Launches what is missing. An instance that the hook holds is replaced at once.
    void refill() {
        long staying = history.cloud.servers.stream()
                .filter(server -> !server.isEnding() && !server.hasNotice())
                .count();
        for (long i = staying; i < size; i++) {
            history.launch(history.cloud.newDisk(), 0);
        }
    }
}

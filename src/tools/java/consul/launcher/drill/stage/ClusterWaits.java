package consul.launcher.drill.stage;

import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Waits for a state of a scenario's cluster, and puts it into the timeline.
public final class ClusterWaits {

    private static final int WRITE_MILLIS = 2000;
    private static final String BLOCKED = "launcher: restore blocked";

    private final DrillInstances instances;
    private final DrillReport report;

    ClusterWaits(DrillInstances instances, DrillReport report) {
        this.instances = instances;
        this.report = report;
    }

    public void leader(LocalAgent by) {
        LocalCluster.until("a leader that " + by + " knows", () -> by.leader().isPresent());
        report.note("leader: " + by.leader().orElse("gone again") + ", as " + by + " sees it");
    }

    public void noLeader(LocalAgent by) {
        LocalCluster.until("no leader any more for " + by, () -> by.leader().isEmpty());
        report.note("no leader any more, as " + by + " sees it");
    }

    /// Waits until that is so in the log of each server: the leader's own answer comes before the others have it, and a
    /// leader that dies then takes it along.
    public void voters(LocalAgent by, int count) {
        LocalCluster.until(count + " living voters", () -> instances.areVoters(by, count));
        report.note(count + " voters, all alive: " + by.peers());
    }

    /// Waits until all servers are healthy voters. Autopilot may not have noticed a short stop, so this server also
    /// has to show a new write in its own state.
    public void caughtUp(LocalAgent server) {
        String key = "/v1/kv/restarted/" + System.nanoTime();
        LocalCluster.until("a write through " + server, () -> server.put(key, "value") == 200);
        LocalCluster.until(
                server + " to catch up", () -> server.get(key + "?stale").isPresent());
        voters(server, instances.servers().size());
        LocalCluster.until(
                "all servers to be healthy",
                () -> server.get("/v1/operator/autopilot/health").isPresent());
    }

    /// Whether a single write through any server is committed within this time.
    public boolean commitsWithin(Duration limit) {
        try {
            Eventually.until(
                    "a write", limit, () -> instances.servers().stream().anyMatch(ClusterWaits::commits));
            return true;
        } catch (AssertionError e) {
            return false;
        }
    }

    private static boolean commits(LocalAgent server) {
        return server.put("/v1/kv/quorum", "works", WRITE_MILLIS) == 200;
    }

    /// Waits until each server has the leader's raft configuration, keys and nodes in its own state. Writes must have
    /// ended.
    public void sameData() {
        for (LocalAgent server : instances.servers()) {
            Eventually.until(server + " to have the leader's data", () -> hasLeadersData(server));
        }
        report.note("every server has the leader's configuration, keys and nodes");
    }

    private boolean hasLeadersData(LocalAgent server) {
        LocalAgent leader = instances.leader();
        String keys = leader.get("/v1/kv/?recurse&consistent").orElseThrow();
        String nodes = leader.get("/v1/catalog/nodes?consistent").orElseThrow();
        return server.leader().equals(leader.leader())
                && server.raftServers().equals(leader.raftServers())
                && server.get("/v1/catalog/nodes?stale").equals(Optional.of(nodes))
                && server.get("/v1/kv/?recurse&stale").equals(Optional.of(keys));
    }

    /// Waits until one of these servers says that the restore is blocked, and returns it. None may have a leader then.
    ///
    /// @param detail a part of that line, or of what follows it
    public LocalAgent blockedRestore(List<LocalAgent> servers, String detail) {
        LocalAgent blocked = LocalCluster.value(
                () -> "'" + BLOCKED + "' with '" + detail + "' in a log",
                () -> servers.stream()
                        .filter(server -> saysBlocked(server, detail))
                        .findFirst());
        report.note(blocked + " says that the restore is blocked");
        Stage.require(!Stage.knowLeader(servers), "there is no leader while the restore is blocked");
        return blocked;
    }

    private static boolean saysBlocked(LocalAgent server, String detail) {
        return server.log()
                .lines()
                .filter(line -> line.contains("launcher: "))
                .dropWhile(line -> !line.contains(BLOCKED))
                .anyMatch(line -> line.contains(detail));
    }

    public void log(LocalAgent agent, String text) {
        LocalCluster.until(
                "'" + text + "' in the log of " + agent, () -> agent.log().contains(text));
        report.note(agent + " says: " + text);
    }

    /// Waits until one of the servers that run says it.
    public LocalAgent anyLog(String text) {
        return anyLog(instances.servers(), text);
    }

    public LocalAgent anyLog(List<LocalAgent> agents, String text) {
        LocalCluster.until(
                "'" + text + "' in a log",
                () -> agents.stream().anyMatch(agent -> agent.log().contains(text)));
        LocalAgent agent = agents.stream()
                .filter(each -> each.log().contains(text))
                .findFirst()
                .orElseThrow();
        report.note(agent + " says: " + text);
        return agent;
    }
}

package consul.launcher.watch.raftlog;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.data.CaughtUpMark;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.MarkFile;
import consul.launcher.agent.data.StoredNode;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.common.log.Docs;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Decides from a server's data directory and the other servers' answers whether its Consul may start.
///
/// Servers whose bootstrap isn't deferred, such as servers without a launcher, may bootstrap a new cluster while the
/// survivor of an outage is down. The new cluster's leader would overwrite the survivor's raft log.
public record ServerStartRule(LauncherFiles files, InstantSource clock) {

    /// No new cluster can form while a server is down for less than this. Servers without raft data wait 63 s for a
    /// server that they can't reach, and new instances take even longer to start.
    private static final Duration SAFE_ABSENCE = Duration.ofSeconds(60);

    /// The file with the raft ids of the servers because of which the last start was refused. ECS keeps restarting the
    /// task, and a later comparison could miss the other cluster: its log grows, or it has no leader for a moment.
    private static final String OTHER_CLUSTER = "launcher/other-cluster";

    /// Call for a server without raft data. What was recorded about an earlier raft log doesn't apply to the next one.
    public void forgetEarlierLog() throws IOException {
        files.delete(CaughtUpMark.FILE);
        files.delete(LauncherFiles.LEDGER_COMPLETE);
        files.delete(OTHER_CLUSTER);
        MarkFile.diverged(files).delete();
    }

    /// Asks the servers that have the cluster's tag, and returns their answers.
    @FunctionalInterface
    public interface Survey {
        List<AgentReport> get() throws IOException;
    }

    /// Why a server with raft data must not start; empty if it may.
    public Optional<String> refusal(Survey taggedServers) throws IOException {
        Optional<CaughtUpMark> mark = CaughtUpMark.read(files).filter(this::isOld);
        if (mark.isEmpty()) {
            return Optional.empty();
        }
        List<AgentReport> servers = taggedServers.get();
        for (AgentReport server : servers) {
            if (server.raft().isLeader()
                    && mark.get().isMissingFrom(server.raft().lastIndex())) {
                remember(serversThatKnow(Set.of(server.raftId()), servers));
                return Optional.of(refusalOfShorterLog(server, mark.get()));
            }
        }
        List<AgentReport> others = serversThatKnow(remembered(), servers);
        remember(others);
        return others.stream().findFirst().map(this::refusalOfSameCluster);
    }

    /// Whether the last start was refused because of a server's report.
    public boolean hasRefused() throws IOException {
        return !remembered().isEmpty();
    }

    /// The problems with another cluster that earlier runs have recorded, and that still apply. Makes no request.
    public List<String> recordedProblems() throws IOException {
        if (!new StoredNode(files.data(), Optional.empty()).hasRaftData()) {
            return List.of();
        }
        List<String> problems = new ArrayList<>();
        Set<String> others = new TreeSet<>(remembered());
        if (!others.isEmpty() && CaughtUpMark.read(files).filter(this::isOld).isPresent()) {
            problems.add("the last start was refused, since the servers with the raft ids " + String.join(", ", others)
                    + " lacked this server's data, and their leader would replace it: " + advice());
        }
        if (MarkFile.diverged(files).exists()) {
            problems.add(divergence(files));
        }
        return List.copyOf(problems);
    }

    /// Explains [MarkFile#diverged], and what to do about it.
    static String divergence(LauncherFiles files) {
        return "this server has followed the leader of another cluster, and its data is a mix of both: see"
                + " \"An empty cluster\" in " + Docs.page("recovery.md") + "; then terminate its instance, or move "
                + files.data() + " away";
    }

    private static List<AgentReport> serversThatKnow(Set<String> raftIds, List<AgentReport> servers) {
        return servers.stream()
                .filter(server -> !Collections.disjoint(server.serverIds(), raftIds))
                .toList();
    }

    private Set<String> remembered() throws IOException {
        return files.read(OTHER_CLUSTER).orElse("").lines().collect(Collectors.toSet());
    }

    private void remember(List<AgentReport> others) {
        new UnaskedServers(files)
                .remember(others.stream()
                        .map(other -> Member.host(other.address()))
                        .toList());
        String raftIds = others.stream().map(other -> other.raftId() + "\n").collect(Collectors.joining());
        try {
            if (raftIds.isEmpty()) {
                files.delete(OTHER_CLUSTER);
            } else {
                files.write(OTHER_CLUSTER, raftIds);
            }
        } catch (IOException e) {
            // A full disk must not cancel a refusal. The next start compares the logs again.
        }
    }

    private boolean isOld(CaughtUpMark mark) {
        return !clock.instant().isBefore(mark.at().plus(SAFE_ABSENCE));
    }

    private String refusalOfShorterLog(AgentReport leader, CaughtUpMark mark) {
        return leader.name() + " leads a cluster whose log ends at index "
                + leader.raft().lastIndex()
                + ", and this server has data up to index " + mark.index() + ", which that leader would replace: "
                + advice();
    }

    private String refusalOfSameCluster(AgentReport server) {
        return server.name() + " is a server of the cluster that lacked this server's data at an earlier start, and"
                + " whose leader would replace it: " + advice();
    }

    private String advice() {
        return "see \"An empty cluster\" in " + Docs.page("recovery.md") + "; to give this server's data up, move "
                + files.data() + " away";
    }
}

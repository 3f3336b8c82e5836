package consul.launcher.watch.raftlog;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.data.CaughtUpMark;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.servers.ConsulAgents.ClusterView;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Decides which servers must answer before a server with data starts, among those that haven't. Their reports need a
/// token, and so perhaps HTTPS. Without either, an agent only gives a [ClusterView].
public record UnaskedServers(LauncherFiles files) {

    /// See [#refusedHosts].
    private static final String FILE = "launcher/unasked-cluster";

    /// The hosts that must answer. A leader needn't if any view shows that its log is as long as this server's.
    ///
    /// After a refusal neither a long log nor a missing leader proves anything of that cluster:
    /// ECS keeps restarting the task, while the cluster goes on.
    ///
    /// @param wasRefusedByReport whether the [ServerStartRule] has recorded another cluster
    public Set<String> inDoubt(List<ClusterView> views, boolean wasRefusedByReport) throws IOException {
        long ownIndex = CaughtUpMark.read(files).map(CaughtUpMark::index).orElse(0L);
        List<String> refused = refusedHosts();
        Set<String> provenLeaders = views.stream()
                .filter(view -> view.reachedIndex() >= ownIndex)
                .flatMap(view -> view.leader().stream())
                .collect(Collectors.toSet());
        Set<String> hosts = new TreeSet<>();
        for (ClusterView view : views) {
            if (wasRefusedByReport || !Collections.disjoint(hostsOf(view), refused)) {
                hosts.addAll(hostsOf(view));
            } else {
                view.leader()
                        .filter(leader -> !provenLeaders.contains(leader))
                        .map(Member::host)
                        .ifPresent(hosts::add);
            }
        }
        return hosts;
    }

    /// Records the cluster of a server that had to answer, and hasn't. If no view has an index, nothing speaks against
    /// that cluster, and the next start compares again.
    ///
    /// @param others the addresses at which an agent has answered. This server's own may be a peer of any cluster
    public void remember(String host, List<ClusterView> views, Collection<String> others) {
        remember(views.stream()
                .filter(view -> view.reachedIndex() > 0 && hostsOf(view).contains(host))
                .flatMap(view -> hostsOf(view).stream())
                .filter(peer -> peer.equals(host) || others.contains(peer))
                .distinct()
                .toList());
    }

    void remember(List<String> hosts) {
        try {
            if (!hosts.isEmpty()) {
                files.write(FILE, String.join("\n", hosts) + "\n");
            }
        } catch (IOException e) {
            // A full disk must not cancel the refusal. The next start compares the indexes again.
        }
    }

    /// The hosts of the cluster beside which the last start was refused.
    public List<String> refusedHosts() throws IOException {
        return files.read(FILE).orElse("").lines().toList();
    }

    /// Call when the server starts.
    public void forget() throws IOException {
        files.delete(FILE);
    }

    private static List<String> hostsOf(ClusterView view) {
        return view.peers().stream().map(Member::host).toList();
    }
}

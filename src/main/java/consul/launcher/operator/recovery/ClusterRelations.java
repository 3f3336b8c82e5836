package consul.launcher.operator.recovery;

import consul.launcher.agent.servers.AgentReport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Finds servers whose raft states belong to different clusters.
final class ClusterRelations {

    private ClusterRelations() {}

    /// The servers that are unrelated to at least one other server; none if all belong to one cluster.
    static List<AgentReport> unrelated(List<AgentReport> servers) {
        // All servers that know the same server are related, so they needn't be compared with each other.
        String common = mostKnownServer(servers);
        List<AgentReport> insiders =
                servers.stream().filter(server -> server.knows(common)).toList();
        List<AgentReport> outsiders =
                servers.stream().filter(server -> !server.knows(common)).toList();

        List<AgentReport> unrelated = new ArrayList<>();
        for (AgentReport server : servers) {
            boolean fitsInsiders = server.knows(common) || insiders.stream().allMatch(server::isRelatedTo);
            if (!fitsInsiders || !outsiders.stream().allMatch(server::isRelatedTo)) {
                unrelated.add(server);
            }
        }
        return unrelated;
    }

    private static String mostKnownServer(List<AgentReport> servers) {
        Map<String, Integer> counts = new HashMap<>();
        for (AgentReport server : servers) {
            server.serverIds().forEach(id -> counts.merge(id, 1, Integer::sum));
        }
        if (counts.isEmpty()) {
            return "";
        }
        return Collections.max(counts.entrySet(), Map.Entry.comparingByValue()).getKey();
    }
}

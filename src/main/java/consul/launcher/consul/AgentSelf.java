package consul.launcher.consul;

import consul.launcher.json.JsonException;
import consul.launcher.json.JsonNode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// An agent's description of itself, `/v1/agent/self`.
///
/// @param nodeId the node's id, which is a server's raft id
/// @param version Consul's, `1.21.0` for example
/// @param meta the node's metadata, from `-node-meta`
/// @param raft empty for a client
public record AgentSelf(
        String nodeName,
        String nodeId,
        String datacenter,
        String version,
        boolean server,
        Member member,
        Map<String, String> meta,
        Optional<RaftStats> raft) {

    /// The key of the metadata that says when the launcher found a server's raft directory empty, before Consul's first
    /// start.
    public static final String EMPTY_SINCE = "raft-empty-since";

    public AgentSelf {
        meta = Map.copyOf(meta);
    }

    public boolean isLeader() {
        return raft.filter(stats -> stats.state().equals("Leader")).isPresent();
    }

    /// The servers of its latest raft configuration; none for a client.
    public List<RaftServer> raftServers() {
        return raft.map(RaftStats::configuration).orElse(List.of());
    }

    /// The voters of that configuration, without this server.
    public List<RaftServer> otherVoters() {
        return raftServers().stream()
                .filter(server -> server.voter() && !server.id().equals(nodeId))
                .toList();
    }

    static AgentSelf of(JsonNode json) throws JsonException {
        JsonNode config = json.path("Config");
        Map<String, String> meta = new HashMap<>();
        for (Map.Entry<String, JsonNode> each : json.path("Meta").members().entrySet()) {
            meta.put(each.getKey(), each.getValue().text());
        }
        return new AgentSelf(
                config.getText("NodeName"),
                config.getText("NodeID"),
                config.getText("Datacenter"),
                config.getText("Version"),
                config.getFlag("Server"),
                Member.of(json.path("Member")),
                meta,
                config.getFlag("Server")
                        ? Optional.of(RaftStats.of(json.path("Stats").path("raft")))
                        : Optional.empty());
    }
}

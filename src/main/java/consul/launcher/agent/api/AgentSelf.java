package consul.launcher.agent.api;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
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
        return raft.filter(RaftStats::isLeader).isPresent();
    }

    /// The servers of its latest raft configuration; none for a client.
    public List<RaftServer> raftServers() {
        return raft.map(RaftStats::configuration).orElse(List.of());
    }

    /// The voters of its latest raft configuration.
    public List<RaftServer> voters() {
        return raftServers().stream().filter(RaftServer::voter).toList();
    }

    /// Whether this server is a voter of its own configuration, and so could be elected.
    public boolean isVoter() {
        return voters().stream().anyMatch(server -> server.id().equals(nodeId));
    }

    public List<RaftServer> otherVoters() {
        return voters().stream().filter(server -> !server.id().equals(nodeId)).toList();
    }

    static AgentSelf of(JsonNode json) throws JsonException {
        JsonNode config = json.path("Config");
        Map<String, String> meta = new HashMap<>();
        for (Map.Entry<String, JsonNode> each : json.path("Meta").properties()) {
            meta.put(each.getKey(), Json.text(each.getValue()));
        }
        boolean server = Json.flag(config, "Server");
        Optional<RaftStats> raft = Optional.empty();
        if (server) {
            raft = Optional.of(RaftStats.of(json.path("Stats").path("raft")));
        }
        return new AgentSelf(
                Json.text(config, "NodeName"),
                Json.text(config, "NodeID"),
                Json.text(config, "Datacenter"),
                Json.text(config, "Version"),
                server,
                Member.of(json.path("Member")),
                meta,
                raft);
    }

    /// The Availability Zone in the node metadata.
    public Optional<String> zone() {
        return Optional.ofNullable(meta.get("availability-zone"));
    }
}

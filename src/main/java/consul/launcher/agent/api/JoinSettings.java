package consul.launcher.agent.api;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// The settings with which a running agent looks for its cluster, as `/v1/agent/self` reports them.
///
/// @param join the entries of `-retry-join` and `-join`. Consul hides the secrets of a cloud auto-join string
/// @param hasAuthority whether it has a certificate authority for RPC, without which it speaks no TLS there
/// @param members the size of its gossip pool, with itself
/// @param hasPoolHadLeader whether any server of that pool has ever been the leader
public record JoinSettings(
        AgentSelf self, List<String> join, boolean hasAuthority, long members, boolean hasPoolHadLeader) {

    /// Without a leader, an agent can take 7 s to describe itself.
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    public JoinSettings {
        join = List.copyOf(join);
    }

    public static ApiAnswer<JoinSettings> ask(ConsulClient agent) {
        ApiAnswer<JoinSettings> answer = agent.transport().json(ConsulClient.SELF.within(TIMEOUT), JoinSettings::of);
        return answer.then(settings -> agent.unlessForeign(settings.self().nodeId(), answer));
    }

    private static JoinSettings of(JsonNode json) throws JsonException {
        JsonNode config = json.path("DebugConfig");
        // Consul promises no format for DebugConfig, and a renamed key must not read as "nobody to join".
        if (!config.path("RetryJoinLAN").isArray()) {
            throw new JsonException("DebugConfig has no list RetryJoinLAN");
        }
        List<String> join = new ArrayList<>();
        config.path("RetryJoinLAN").forEach(entry -> join.add(entry.asText()));
        config.path("StartJoinAddrsLAN").forEach(entry -> join.add(entry.asText()));
        // Before Consul 1.12 the keys of TLS are at the top level.
        JsonNode tls = config.has("CAFile") ? config : config.at("/TLS/InternalRPC");
        boolean hasAuthority =
                !(tls.path("CAFile").asText() + tls.path("CAPath").asText()).isEmpty();
        JsonNode gossip = json.at("/Stats/serf_lan");
        // Each new leader sends a gossip event. Serf's clock for events begins at 1, and a join passes it on.
        boolean hasPoolHadLeader = Json.number(gossip, "event_time") > 1;
        return new JoinSettings(
                AgentSelf.of(json), join, hasAuthority, Json.number(gossip, "members"), hasPoolHadLeader);
    }
}

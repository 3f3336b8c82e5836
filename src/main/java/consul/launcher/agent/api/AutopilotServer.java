package consul.launcher.agent.api;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import java.util.List;

/// A server as the leader sees it, `/v1/operator/autopilot/health`.
///
/// @param id the raft id, which is the node's id
/// @param serfStatus `alive`, `leaving`, `left` or `failed`
/// @param healthy alive, in contact with the leader, and not far behind its log. That can be outdated, so count voters
///     by [VoterProgress]
/// @param lastIndex the end of its raft log, when the leader last got its figures
public record AutopilotServer(
        String id,
        String name,
        String address,
        String serfStatus,
        boolean leader,
        boolean voter,
        boolean healthy,
        long lastIndex) {

    public boolean isAlive() {
        return serfStatus.equals("alive");
    }

    /// The end of the leader's raft log; 0 just after an election.
    public static long leadersIndex(List<AutopilotServer> servers) {
        return servers.stream()
                .filter(AutopilotServer::leader)
                .mapToLong(AutopilotServer::lastIndex)
                .max()
                .orElse(0);
    }

    static List<AutopilotServer> list(JsonNode health) throws JsonException {
        // A new leader lists no servers until its first health check.
        if (!health.has("Servers") && !Json.flag(health, "Healthy")) {
            return List.of();
        }
        return Json.list(health, "Servers", AutopilotServer::of);
    }

    private static AutopilotServer of(JsonNode json) throws JsonException {
        return new AutopilotServer(
                Json.text(json, "ID"),
                json.path("Name").asText(),
                json.path("Address").asText(),
                Json.text(json, "SerfStatus"),
                json.path("Leader").asBoolean(),
                Json.flag(json, "Voter"),
                Json.flag(json, "Healthy"),
                json.path("LastIndex").asLong());
    }
}

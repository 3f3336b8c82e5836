package consul.launcher.consul;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.json.Json;
import consul.launcher.json.JsonException;
import java.util.List;

/// A server as the leader sees it, `/v1/operator/autopilot/health`.
///
/// @param id the raft id, which is the node's id
/// @param serfStatus `alive`, `leaving`, `left` or `failed`
/// @param healthy alive, in contact with the leader, and not far behind its log
public record AutopilotServer(String id, String serfStatus, boolean voter, boolean healthy) {

    static List<AutopilotServer> list(String text) throws JsonException {
        JsonNode json = Json.parse(text);
        // Null until the leader's first check.
        return json.path("Servers").isMissingNode() && !Json.flag(json, "Healthy")
                ? List.of()
                : Json.list(
                        json,
                        "Servers",
                        server -> new AutopilotServer(
                                Json.text(server, "ID"),
                                Json.text(server, "SerfStatus"),
                                Json.flag(server, "Voter"),
                                Json.flag(server, "Healthy")));
    }
}

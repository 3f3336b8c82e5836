package consul.launcher.agent.api;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;

/// Reads the services that the servers' launchers register, such as `consul-snapshot`. Any application can register a
/// service of the same name at its client, so only entries at the address of a raft peer count.
record ServerServices(ConsulClient agent) {

    /// @param request for `/v1/catalog/service/…` or `/v1/health/service/…`
    ApiAnswer<List<JsonNode>> read(ApiRequest request) {
        return agent.transport().list(request, entry -> entry).then(this::ofServers);
    }

    private ApiAnswer<List<JsonNode>> ofServers(List<JsonNode> entries) {
        if (entries.isEmpty()) {
            return new ApiAnswer.Ok<>(entries);
        }
        return agent.peers().map(peers -> atAnyOf(peers, entries));
    }

    /// A client may have asked a server that has only just joined, and knows no peers. Then no entry is dropped.
    private static List<JsonNode> atAnyOf(List<String> peers, List<JsonNode> entries) {
        List<String> addresses = peers.stream().map(Member::host).toList();
        return entries.stream()
                .filter(entry -> peers.isEmpty() || addresses.contains(nodeAddress(entry)))
                .toList();
    }

    private static String nodeAddress(JsonNode entry) {
        JsonNode node = entry.path("Node").isObject() ? entry.path("Node") : entry;
        return node.path("Address").asText();
    }
}

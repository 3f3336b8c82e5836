package consul.launcher.agent.api;

import static consul.launcher.agent.api.ApiRequest.encode;
import static consul.launcher.agent.api.ApiRequest.get;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.common.http.Http;
import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import okhttp3.Response;

/// An agent's health checks that keep services out of lookups, without those of the launcher's own service.
///
/// @param isFiltered whether the agent says that ACLs hide some checks
public record CriticalChecks(List<Check> checks, boolean isFiltered) {

    /// @param serviceId an empty string for a check of the node, which counts for all its services
    /// @param output never to be shown: it has the check's URL, and whatever the application has answered
    public record Check(String id, String serviceId, String output) {

        /// Consul implements maintenance mode as a check.
        public boolean isMaintenance() {
            return id.equals("_node_maintenance") || id.startsWith("_service_maintenance:");
        }
    }

    public CriticalChecks {
        checks = List.copyOf(checks);
    }

    public static ApiAnswer<CriticalChecks> ask(ConsulClient agent) {
        ApiRequest request =
                get("/v1/agent/checks?filter=" + encode("Status == critical")).needing(AclRule.SERVICE_READ);
        return agent.transport().send(request, CriticalChecks::of);
    }

    private static CriticalChecks of(Response response) throws IOException, JsonException {
        List<Check> checks = new ArrayList<>();
        for (JsonNode json : Json.parse(Http.text(response, AgentTransport.MAX_DOCUMENT_BYTES))) {
            checks.add(new Check(Json.text(json, "CheckID"), Json.text(json, "ServiceID"), Json.text(json, "Output")));
        }
        // That service publishes a state of the cluster, and nobody looks it up.
        checks.removeIf(check -> check.serviceId().equals(SnapshotService.SERVICE));
        return new CriticalChecks(checks, Boolean.parseBoolean(response.header(CatalogClient.FILTERED)));
    }
}

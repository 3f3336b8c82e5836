package consul.launcher.agent.api;

import static consul.launcher.agent.api.ApiRequest.get;
import static consul.launcher.agent.api.ApiRequest.put;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import consul.launcher.common.json.Json;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// A service without an address. A launcher uses its TTL check to publish a state to the cluster.
///
/// @param name of the service and of its check
record TtlService(ConsulClient agent, String name) {

    /// A critical check gets a long TTL, since Consul overwrites the check's output when the TTL expires.
    private static final Duration CRITICAL_TTL = Duration.ofDays(1);

    /// Registers or renews the service. Its check turns critical after `ttl`, or at once if `ttl` isn't positive.
    ///
    /// @param note shown with the check
    ApiAnswer<String> register(Duration ttl, String note, Map<String, String> meta) {
        boolean passes = ttl.toMillis() > 0;
        String status = passes ? "passing" : "critical";
        Duration checkTtl = passes ? ttl : CRITICAL_TTL;

        ObjectNode service = Json.newObject().put("Name", name);
        meta.forEach(service.putObject("Meta")::put);
        // New Notes reach the catalog at once. A new Output reaches it only with a new status, or after minutes.
        service.putObject("Check")
                .put("CheckID", name)
                .put("TTL", checkTtl.toMillis() + "ms")
                .put("Status", status)
                .put("Notes", note);
        ObjectNode update = Json.newObject().put("Status", status).put("Output", note);
        return send("/v1/agent/service/register", service).then(_ -> send("/v1/agent/check/update/" + name, update));
    }

    /// Whether the service is registered at this agent. Lists all services, since a newer Consul logs an error if it is
    /// asked for an unknown one.
    ApiAnswer<Boolean> isRegistered() {
        return new CatalogClient(agent, CatalogClient.Token.LAUNCHER)
                .localServices()
                .map(services -> services.contains(name));
    }

    /// Looks the service up first, since Consul logs a warning if there is none to remove.
    ApiAnswer<String> deregister() {
        ApiRequest request = put("/v1/agent/service/deregister/" + name).needing(rule());
        return isRegistered().then(registered -> registered ? agent.change(request) : new ApiAnswer.Ok<>(""));
    }

    /// The service's entries in the catalog, at any server.
    ApiAnswer<List<JsonNode>> inCatalog() {
        return new ServerServices(agent)
                .read(get("/v1/catalog/service/" + name + "?leader").needing(rule()));
    }

    private ApiAnswer<String> send(String path, ObjectNode body) {
        return agent.change(put(path).needing(rule()).withBody(body.toString()));
    }

    private RequiredRule rule() {
        return new RequiredRule.Named("service", name, "write");
    }
}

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

/// The ids of an agent's services for which DNS gives no IP address, because of their name or their address.
///
/// @param isFiltered whether the agent says that ACLs hide some services
public record UnresolvableServices(List<String> byName, List<String> byAddress, boolean isFiltered) {

    /// Consul reads what precedes a dot as a tag. It also warns of an underscore, but serves that name.
    private static final String LABEL = "^[A-Za-z0-9_-]{1,63}$";

    /// Consul answers a host name with a CNAME, which a resolver follows without its search domains.
    private static final String FULL_HOST_NAME = "^([A-Za-z0-9_-]+[.][A-Za-z0-9_.-]+)?$";

    private static final String ANY_HOST_NAME = "^[A-Za-z0-9_.-]*$";

    /// @param mayRecurse whether the agent may have a recursor. That of Docker knows a container's bare host name
    public static ApiAnswer<UnresolvableServices> ask(ConsulClient agent, boolean mayRecurse) {
        // The agent adds the tagged address for each IP address. Nobody looks a sidecar proxy up by its name.
        String filter = """
                Kind != "connect-proxy" and (Service not matches "%s" or (Address not matches "%s" \
                and "lan_ipv4" not in TaggedAddresses and "lan_ipv6" not in TaggedAddresses))""".formatted(LABEL, mayRecurse ? ANY_HOST_NAME : FULL_HOST_NAME);
        ApiRequest request = get("/v1/agent/services?filter=" + encode(filter)).needing(AclRule.SERVICE_READ);
        return agent.transport().send(request, UnresolvableServices::of);
    }

    private static UnresolvableServices of(Response response) throws IOException, JsonException {
        List<String> byName = new ArrayList<>();
        List<String> byAddress = new ArrayList<>();
        for (JsonNode service : Json.parse(Http.text(response, AgentTransport.MAX_DOCUMENT_BYTES))) {
            List<String> ids = Json.text(service, "Service").matches(LABEL) ? byAddress : byName;
            ids.add(Json.text(service, "ID"));
        }
        boolean isFiltered = Boolean.parseBoolean(response.header(CatalogClient.FILTERED));
        return new UnresolvableServices(List.copyOf(byName), List.copyOf(byAddress), isFiltered);
    }
}

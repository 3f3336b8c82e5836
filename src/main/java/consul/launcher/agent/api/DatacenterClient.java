package consul.launcher.agent.api;

import static consul.launcher.agent.api.ApiRequest.encode;
import static consul.launcher.agent.api.ApiRequest.get;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.common.json.Json;
import java.util.Optional;

/// Client that asks for an agent's datacenter, and for its primary datacenter.
public record DatacenterClient(ConsulClient agent) {

    /// The agent's datacenter. Needs neither a token nor a leader: Consul sorts the datacenters by their distance from
    /// the server that answers, so its own comes first.
    public ApiAnswer<String> name() {
        return agent.transport().json(get("/v1/catalog/datacenters"), names -> Json.text(names.path(0)));
    }

    /// The primary datacenter of an agent in a secondary one; empty in the primary itself.
    public ApiAnswer<Optional<String>> remotePrimary() {
        ApiRequest request = get("/v1/agent/self").needing(AclRule.AGENT_READ);
        return agent.transport().json(request, DatacenterClient::remotePrimaryOf);
    }

    /// Consul 1.8 has the name only in `DebugConfig`.
    private static Optional<String> remotePrimaryOf(JsonNode self) {
        String own = self.at("/Config/Datacenter").asText();
        String ofDebugConfig = self.at("/DebugConfig/PrimaryDatacenter").asText(own);
        String primary = self.at("/Config/PrimaryDatacenter").asText(ofDebugConfig);
        return primary.equals(own) ? Optional.empty() : Optional.of(primary);
    }

    /// Whether this is a secondary datacenter that can't reach a leader of its primary. It then denies every token that
    /// it hasn't replicated or cached, so a denial doesn't prove that the token is wrong.
    public boolean isCutOffFromPrimary() {
        return switch (remotePrimary()) {
            case Ok(Optional<String> primary) -> primary.isPresent() && !reachesLeaderOf(primary.get());
            // An unknown token is denied this request too, and must still be reported.
            case Failed<?> _ -> false;
        };
    }

    /// Whether this is a secondary datacenter with ACLs whose primary answers no read. A request may then hang while
    /// Consul resolves its token there, so this asks nothing whose token is resolved here.
    public boolean waitsForPrimary() {
        ApiAnswer<String> source = agent.transport()
                .json(
                        get("/v1/acl/replication"),
                        status -> status.path("SourceDatacenter").asText());
        return switch (source) {
            case Ok(String primary) -> !primary.isEmpty() && !answersRead(primary);
            // ACLs are off, or the server doesn't even answer from its own memory.
            case Failed<?> _ -> false;
        };
    }

    private boolean answersRead(String datacenter) {
        return switch (agent.transport().text(get(ConsulClient.STALE_READ + "&dc=" + encode(datacenter)))) {
            case Ok<String> _, ApiAnswer.Denied<String> _ -> true;
            case Failed<?> _ -> false;
        };
    }

    private boolean reachesLeaderOf(String datacenter) {
        return switch (agent.transport().json(get("/v1/status/leader?dc=" + encode(datacenter)), JsonNode::asText)) {
            case Ok(String leader) -> !leader.isEmpty();
            case Failed<?> _ -> false;
        };
    }
}

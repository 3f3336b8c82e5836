package consul.launcher.agent.api;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The configuration with which an agent runs, from `DebugConfig` of `/v1/agent/self`. Consul hides the secrets there,
/// and doesn't promise that part's format. These fields are the same from 1.8 to 2.1, unless a comment says otherwise.
///
/// @param dataDirectory as the agent's own container has it
/// @param listeners by their key below `addresses` and `ports`, each such as `0.0.0.0:8500` or `unix:///run/consul`
/// @param retriesJoin whether it has `-retry-join`
/// @param definesServices whether its configuration does, and not only its API
/// @param verifiesHttpsCallers whether HTTPS demands a client certificate
public record RunningConfig(
        AgentSelf self,
        boolean isDev,
        String dataDirectory,
        Map<String, List<String>> listeners,
        boolean retriesJoin,
        boolean definesServices,
        Acls acls,
        RpcTls tls,
        boolean verifiesServerName,
        boolean verifiesHttpsCallers,
        boolean encryptsGossip) {

    /// From the weakest to the strongest.
    public enum Acls {
        OFF,
        ALLOW,
        DENY;

        public static Acls of(boolean areEnabled, String defaultPolicy) {
            if (!areEnabled) {
                return OFF;
            }
            return defaultPolicy.equals("deny") ? DENY : ALLOW;
        }
    }

    /// TLS for RPC, from the weakest to the strongest.
    public enum RpcTls {
        OFF,
        /// The agent has a certificate, but doesn't insist on TLS.
        OFFERED,
        OUTGOING,
        /// A server also refuses callers without a certificate.
        MUTUAL;

        public static RpcTls of(boolean hasCertificate, boolean verifiesOutgoing, boolean verifiesIncoming) {
            if (verifiesOutgoing) {
                return verifiesIncoming ? MUTUAL : OUTGOING;
            }
            return hasCertificate ? OFFERED : OFF;
        }
    }

    /// All addresses of a listener have one port. Empty if it has only Unix sockets, or is off.
    public Optional<Integer> port(String listener) {
        return listeners.getOrDefault(listener, List.of()).stream()
                .filter(address -> !address.startsWith("unix://"))
                .map(Member::port)
                .findFirst();
    }

    public static ApiAnswer<RunningConfig> ask(ConsulClient agent) {
        return agent.transport().json(ConsulClient.SELF, RunningConfig::of);
    }

    private static RunningConfig of(JsonNode json) throws JsonException {
        AgentSelf self = AgentSelf.of(json);
        JsonNode config = json.path("DebugConfig");
        return new RunningConfig(
                self,
                Json.flag(config, "DevMode"),
                Json.text(config, "DataDir"),
                Map.of(
                        "http", listeners(config, "HTTPAddrs"),
                        "https", listeners(config, "HTTPSAddrs"),
                        "dns", listeners(config, "DNSAddrs")),
                !config.path("RetryJoinLAN").isEmpty(),
                !config.path("Services").isEmpty(),
                // Newer versions have the policy below ACLResolverSettings.
                Acls.of(Json.flag(config, "ACLsEnabled"), Json.text(config.findPath("ACLDefaultPolicy"))),
                tls(config, self.server()),
                Json.flag(tlsOf(config, "InternalRPC"), "VerifyServerHostname"),
                Json.flag(tlsOf(config, "HTTPS"), "VerifyIncoming")
                        || config.path("VerifyIncomingHTTPS").booleanValue(),
                ConsulClient.encryptsGossip(json));
    }

    /// DNS has each address twice, for TCP and for UDP.
    private static List<String> listeners(JsonNode config, String field) throws JsonException {
        return Json.list(config, field, Json::text).stream()
                .map(listener -> listener.replaceFirst("^(tcp|udp)://", ""))
                .distinct()
                .toList();
    }

    /// Before Consul 1.12 the fields of all listeners are at the top level.
    private static JsonNode tlsOf(JsonNode config, String listener) {
        return config.has("TLS") ? config.path("TLS").path(listener) : config;
    }

    private static RpcTls tls(JsonNode config, boolean isServer) throws JsonException {
        JsonNode rpc = tlsOf(config, "InternalRPC");
        boolean verifiesOutgoing = Json.flag(rpc, "VerifyOutgoing") || Json.flag(config, "AutoEncryptTLS");
        boolean verifiesIncoming = Json.flag(rpc, "VerifyIncoming")
                || rpc.path("VerifyIncomingRPC").booleanValue();
        return RpcTls.of(!Json.text(rpc, "CertFile").isEmpty(), verifiesOutgoing, isServer && verifiesIncoming);
    }
}

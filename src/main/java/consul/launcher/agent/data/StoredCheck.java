package consul.launcher.agent.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import consul.launcher.common.json.Json;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// A check that was registered through an agent's API, as Consul stores it.
///
/// @param file its name in the directory `checks`
public record StoredCheck(String file, JsonNode stored) {

    private static final int MD5_DIGITS = 32;

    /// The fields of HTTP, TCP, UDP and gRPC checks, with their keys in Consul's configuration.
    private static final Map<String, String> KEYS = Map.ofEntries(
            Map.entry("HTTP", "http"),
            Map.entry("Header", "header"),
            Map.entry("Method", "method"),
            Map.entry("DisableRedirects", "disable_redirects"),
            Map.entry("TCP", "tcp"),
            Map.entry("TCPUseTLS", "tcp_use_tls"),
            Map.entry("UDP", "udp"),
            Map.entry("GRPC", "grpc"),
            Map.entry("GRPCUseTLS", "grpc_use_tls"),
            Map.entry("TLSServerName", "tls_server_name"),
            Map.entry("TLSSkipVerify", "tls_skip_verify"),
            Map.entry("SuccessBeforePassing", "success_before_passing"),
            Map.entry("FailuresBeforeWarning", "failures_before_warning"),
            Map.entry("FailuresBeforeCritical", "failures_before_critical"),
            Map.entry("OutputMaxSize", "output_max_size"));

    /// As above, for the fields that are stored in nanoseconds.
    private static final Map<String, String> DURATION_KEYS = Map.of(
            "Interval", "interval",
            "Timeout", "timeout",
            "DeregisterCriticalServiceAfter", "deregister_critical_service_after");

    /// The fields that say nothing about how the check runs.
    private static final Set<String> LABELS = Set.of("CheckID", "Name", "Status", "Notes");

    /// The headers that are known to hold no secret.
    private static final Set<String> PLAIN_HEADERS = Set.of("""
            accept accept-charset accept-encoding accept-language cache-control connection content-type forwarded host
            origin pragma user-agent x-forwarded-for x-forwarded-host x-forwarded-port x-forwarded-prefix
            x-forwarded-proto x-forwarded-scheme x-forwarded-ssl x-real-ip x-requested-with
            """.split("\\s+"));

    public String id() {
        return stored.at("/Check/CheckID").asText();
    }

    /// An empty string for a check of the node.
    public String serviceId() {
        return stored.at("/Check/ServiceID").asText();
    }

    /// An empty string if it has none.
    public String token() {
        return stored.path("Token").asText();
    }

    /// Whether the file has the name that Consul gives it without [ConsulTrait#CHECK_FILES_BY_SHA256].
    public boolean isNamedByMd5() {
        return file.length() == MD5_DIGITS;
    }

    /// Only Consul Enterprise has others.
    boolean isInDefaultNamespace() {
        return Set.of("", "default").contains(stored.at("/Check/Namespace").asText());
    }

    /// The same check in Consul's configuration, beginning with this status. Empty if it sets a field that isn't known
    /// here, so that no check ever runs differently from how it was registered. Also empty if it may hold a secret.
    public Optional<ObjectNode> definition(String status) {
        if (maySendSecret()) {
            return Optional.empty();
        }
        ObjectNode definition = Json.newObject()
                .put("id", id())
                .put("name", stored.at("/Check/Name").asText())
                .put("notes", stored.at("/Check/Notes").asText())
                .put("service_id", serviceId())
                .put("token", token())
                .put("status", status);
        for (Map.Entry<String, JsonNode> field : stored.path("ChkType").properties()) {
            String name = field.getKey();
            JsonNode value = field.getValue();
            if (LABELS.contains(name) || isUnset(value)) {
                continue;
            }
            if (KEYS.containsKey(name)) {
                definition.set(KEYS.get(name), value);
            } else if (DURATION_KEYS.containsKey(name)) {
                definition.put(DURATION_KEYS.get(name), value.asText() + "ns");
            } else {
                return Optional.empty();
            }
        }
        return Optional.of(definition).filter(check -> check.has("interval"));
    }

    /// `/v1/agent/self` shows the headers and the body of a check in the configuration. No endpoint shows them for a
    /// stored check. The URL doesn't count, since each check's output has it anyway.
    private boolean maySendSecret() {
        boolean hasOtherHeader = stored.at("/ChkType/Header")
                .propertyStream()
                .anyMatch(header -> !PLAIN_HEADERS.contains(header.getKey().toLowerCase(Locale.ROOT)));
        return hasOtherHeader || !stored.at("/ChkType/Body").asText().isEmpty();
    }

    /// Go writes every field, and gives an unset one its type's zero value.
    private static boolean isUnset(JsonNode value) {
        return value.isContainerNode()
                ? value.isEmpty()
                : Set.of("null", "false", "0", "\"\"").contains(value.toString());
    }

    /// Leaves out the token.
    @Override
    public String toString() {
        return id();
    }
}

package consul.launcher.agent.config;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// The flags and keys that mean the same as a key that the launcher generates. Consul has renamed many, and still
/// reads the old names.
final class KeyNames {

    private static final List<List<String>> SYNONYMS = List.of(
            List.of("-encrypt", "encrypt"),
            List.of("-https-port", "ports.https"),
            List.of("-grpc-tls-port", "ports.grpc_tls"),
            List.of("acl.default_policy", "acl_default_policy"),
            List.of("acl.tokens.agent", "acl_agent_token"),
            List.of("acl.tokens.default", "acl_token"),
            List.of("acl.tokens.replication", "acl_replication_token"),
            List.of("acl.tokens.initial_management", "acl.tokens.master", "acl_master_token"),
            List.of("acl.tokens.agent_recovery", "acl.tokens.agent_master", "acl_agent_master_token"),
            ofTls("ca_file", "ca_path"),
            // A certificate and its key come from one source.
            ofTls("cert_file", "key_file"),
            ofTls("verify_incoming", "verify_incoming_rpc"),
            ofTls("verify_outgoing"),
            ofTls("verify_server_hostname"));

    private KeyNames() {}

    static String[] of(String key) {
        for (List<String> names : SYNONYMS) {
            if (names.contains(key)) {
                return names.toArray(String[]::new);
            }
        }
        return new String[] {key};
    }

    /// The names of a key under which an empty value unsets it. Consul prefers `ca_file` to any `ca_path`.
    static List<String> thatUnsetIfEmpty(String key) {
        return Stream.of(of(key)).filter(name -> !name.endsWith("ca_path")).toList();
    }

    private static List<String> ofTls(String... keys) {
        List<String> names = new ArrayList<>();
        for (String key : keys) {
            names.addAll(List.of("tls.internal_rpc." + key, "tls.defaults." + key, key));
        }
        return names;
    }
}

package consul.launcher.testkit;

import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/// New secrets for a cluster with ACLs, TLS and a gossip key, as the variables of its agents.
public final class ClusterSecrets {

    public static final String MANAGEMENT = "CONSUL_ACL_MANAGEMENT_TOKEN";

    /// What a client never gets.
    public static final Set<String> SERVERS_ONLY =
            Set.of(MANAGEMENT, "CONSUL_TLS_CERT", "CONSUL_TLS_KEY", "CONSUL_TLS_VERIFY");

    private ClusterSecrets() {}

    /// The variables of a server.
    public static Map<String, String> all(LocalCluster cluster) {
        return all(certificates(cluster));
    }

    /// As above, with these variables of TLS.
    public static Map<String, String> all(Map<String, String> certificates) {
        Map<String, String> variables = new TreeMap<>(tokens());
        variables.putAll(certificates);
        variables.put("CONSUL_ACL_POLICY", "deny");
        variables.put("CONSUL_ENCRYPT", hexDigits());
        return variables;
    }

    /// One of them is without hyphens, as Secrets Manager generates it.
    public static Map<String, String> tokens() {
        return Map.of(
                MANAGEMENT,
                UUID.randomUUID().toString(),
                "CONSUL_ACL_AGENT_TOKEN",
                UUID.randomUUID().toString(),
                "CONSUL_ACL_DEFAULT_TOKEN",
                hexDigits());
    }

    /// A new authority, and the servers' certificate from it.
    public static Map<String, String> certificates(LocalCluster cluster) {
        return certificates(cluster, 365);
    }

    /// @param days for how long the servers' certificate is valid
    /// @param options more for `consul tls cert create`
    public static Map<String, String> certificates(LocalCluster cluster, int days, String... options) {
        return certificates(cluster.consul(), cluster.share("tls-" + UUID.randomUUID()), days, options);
    }

    /// As above, with the files in an empty directory.
    public static Map<String, String> certificates(RealConsul consul, Path directory, int days, String... options) {
        consul.command("tls", "ca", "create").in(directory).run().exits(0);
        consul.command("tls", "cert", "create", "-server", "-days=" + days, options)
                .in(directory)
                .run()
                .exits(0);
        return Map.of(
                "CONSUL_TLS_CA", Unchecked.read(directory.resolve("consul-agent-ca.pem")),
                "CONSUL_TLS_CERT", Unchecked.read(directory.resolve("dc1-server-consul-0.pem")),
                "CONSUL_TLS_KEY", Unchecked.read(directory.resolve("dc1-server-consul-0-key.pem")));
    }

    /// Starts a cluster's only server, and returns when clients can join. Agents are then asked with the management
    /// token.
    public static LocalAgent startServer(LocalCluster cluster, LocalAgent.Spec spec, Map<String, String> secrets) {
        cluster.useToken(Objects.requireNonNull(secrets.get(MANAGEMENT)));
        LocalAgent server = cluster.start(spec, secrets);
        // A client that comes before its tokens waits long for the next try.
        LocalCluster.until(() -> "the clients' tokens:\n" + server.logTail(), () -> {
            String tokens = server.get("/v1/acl/tokens").orElse("");
            return tokens.contains("\"consul-agent\"") && tokens.contains("\"consul-default\"");
        });
        return server;
    }

    private static String hexDigits() {
        return UUID.randomUUID().toString().replace("-", "");
    }
}

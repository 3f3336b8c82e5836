package consul.launcher.agent.config;

import consul.launcher.common.settings.ConfiguredHttps;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.tls.ListenerFiles;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/// TLS in an agent's configuration, in the layouts before and since Consul 1.12.
///
/// @param workingDirectory Consul's, against which it resolves relative paths
public record TlsConfiguration(ExplicitSettings explicit, Path workingDirectory) {

    /// The variable by which the launcher's clients learn of the servers' HTTPS; none if those have none.
    public Map<String, String> variables(boolean isServer) {
        return httpsOfServers(isServer).map(ConfiguredHttps::variables).orElse(Map.of());
    }

    /// What this agent expects of the servers' HTTPS; empty if they have none that other hosts reach.
    ///
    /// A server expects the others to be configured like itself. A client with TLS can't know whether the servers
    /// have HTTPS unless it has it too, so it tries the usual port.
    private Optional<ConfiguredHttps> httpsOfServers(boolean isServer) {
        ListenerFiles https = filesOf("https");
        ListenerFiles rpc = filesOf("internal_rpc");
        var exposure = new ApiExposure(explicit);
        int port = explicit.port("https", 0);
        boolean hasHttps = port > 0 && https.certificate().isPresent();
        boolean expectsHttps = isServer
                ? hasHttps && exposure.httpsPortOfServer() > 0
                : hasHttps || rpc.authorities().isPresent();
        if (!expectsHttps) {
            return Optional.empty();
        }
        boolean verifiesName = isOn("verify_server_hostname");
        boolean isTlsOn = verifiesName || isOn("verify_outgoing");
        // A template or a bridge's address may keep HTTPS from other hosts.
        boolean isCertain = hasHttps && isTlsOn && exposure.hasHttpsWhereverHttp();
        // Consul checks the name only in the certificate of RPC.
        boolean hasServerName = verifiesName && https.certificate().equals(rpc.certificate());
        return Optional.of(new ConfiguredHttps(
                port > 0 ? port : ConsulApiSettings.HTTPS_PORT,
                /* isOptional= */ !isCertain,
                hasServerName ? Optional.of(explicit.serverName()) : Optional.empty(),
                https,
                rpc));
    }

    private boolean isOn(String key) {
        return explicit.findForTls("internal_rpc", key)
                .filter(ExplicitSettings.Setting::isTrue)
                .isPresent();
    }

    private ListenerFiles filesOf(String listener) {
        return new ListenerFiles(
                file(listener, "ca_file").or(() -> file(listener, "ca_path")),
                file(listener, "cert_file"),
                file(listener, "key_file"));
    }

    private Optional<Path> file(String listener, String key) {
        return explicit.findForTls(listener, key)
                .map(ExplicitSettings.Setting::value)
                .filter(name -> !name.isEmpty() && !name.contains("\0"))
                .map(workingDirectory::resolve);
    }
}

package consul.launcher.start.plan;

import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.TextNode;
import consul.launcher.agent.config.ApiExposure;
import consul.launcher.agent.config.ConsulOption;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.version.ConsulTrait;
import consul.launcher.agent.version.ConsulVersion;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Problem;
import java.util.Optional;

/// Sets up the HTTPS and gRPC listeners for the certificates from the variables, so that they don't conflict with the
/// user's own ports and addresses.
record TlsListeners(Settings settings, ConsulVersion version, ConfigDraft draft) {

    /// Consul's default on a server.
    private static final int GRPC_TLS_PORT = 8503;

    private static final int OFF = -1;

    void planServer() {
        planHttps();
        keepGrpcPlain(GRPC_TLS_PORT);
        boolean hasHttps = draft.config().settings().containsKey("ports.https");
        if (!version.has(ConsulTrait.GRPC_TLS_PORT) && hasGrpc() && hasHttps) {
            draft.diagnostics()
                    .warn("before Consul " + ConsulTrait.GRPC_TLS_PORT.firstReleases()
                            + " the gRPC port speaks TLS once a server has HTTPS: give its callers CONSUL_TLS_CA, and"
                            + " set ports.https yourself to end this warning");
        }
        if (settings.security().isStrict()) {
            checkStrict();
        }
    }

    /// For a client that gets its certificate by `auto_encrypt`.
    void planClient() {
        if (given().isOn("tls.grpc.use_auto_cert")) {
            keepGrpcPlain(OFF);
        }
    }

    private void planHttps() {
        Optional<String> rival = new ApiExposure(given()).userOfHttpsPort();
        if (rival.isPresent() && !draft.agent().sets("ports.https")) {
            draft.diagnostics()
                    .warn("this server doesn't serve HTTPS, since its " + rival.get() + " port is "
                            + ConsulApiSettings.HTTPS_PORT + ": set ports.https to a free port");
            return;
        }
        draft.set("ports.https", IntNode.valueOf(ConsulApiSettings.HTTPS_PORT));

        // If the user sets no client address, HTTPS stays on loopback anyway, because the launcher derives none in that
        // case.
        ApiExposure api = new ApiExposure(planned());
        boolean wouldOpen =
                given().has(ConsulOption.CLIENT) && api.confinement().isPresent() && !api.verifiesCallers();
        if (wouldOpen && !draft.agent().sets("ports.https")) {
            draft.set("addresses.https", TextNode.valueOf(ApiExposure.LOOPBACK));
        }
    }

    /// Consul refuses to start with a certificate and `ports.grpc`, unless `ports.grpc_tls` is set too.
    private void keepGrpcPlain(int tlsPort) {
        if (version.has(ConsulTrait.GRPC_TLS_PORT) && hasGrpc()) {
            draft.set("ports.grpc_tls", IntNode.valueOf(tlsPort));
        }
    }

    /// The launchers of strict servers ask each other by HTTPS only.
    private void checkStrict() {
        if (planned().port("https", OFF) <= 0) {
            Problem fault = Variables.CONSUL_SERVER_ACCESS.problem(
                    "is strict, so servers ask each other by HTTPS, but this one has no HTTPS port",
                    "set ports.https to a free port; until then no quorum is recovered");
            draft.diagnostics().fault(fault);
        }
    }

    private boolean hasGrpc() {
        return given().port("grpc", OFF) > 0;
    }

    private ExplicitSettings given() {
        return draft.agent().explicit();
    }

    private ExplicitSettings planned() {
        return given().withGenerated(draft.config());
    }
}

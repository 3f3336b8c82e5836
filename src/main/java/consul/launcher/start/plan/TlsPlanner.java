package consul.launcher.start.plan;

import static consul.launcher.common.settings.Variables.CONSUL_TLS_CA;
import static consul.launcher.common.settings.Variables.CONSUL_TLS_CERT;
import static consul.launcher.common.settings.Variables.CONSUL_TLS_KEY;
import static consul.launcher.common.settings.Variables.CONSUL_TLS_VERIFY;

import com.fasterxml.jackson.databind.node.TextNode;
import consul.launcher.agent.command.Diagnostics;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.config.ExplicitSettings.Setting;
import consul.launcher.agent.version.ConsulTrait;
import consul.launcher.agent.version.ConsulVersion;
import consul.launcher.common.settings.SecuritySettings.TlsVerify;
import consul.launcher.common.tls.CertificateCheck;
import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Secret;
import consul.launcher.common.variable.Variable;
import consul.launcher.host.container.GeneratedConfig;
import consul.launcher.host.container.GeneratedFiles;
import consul.launcher.start.context.LauncherContext;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Turns TLS on, for the `CONSUL_TLS_…` variables. Servers share one certificate, and sign those of the clients.
final class TlsPlanner {

    private final ConfigDraft draft;
    private final CertificateCheck check;
    private final TlsListeners listeners;
    private final GeneratedFiles files;

    /// Whether the keys are at the top level, not below `tls`.
    private final boolean hasFlatKeys;

    TlsPlanner(LauncherContext context, ConsulVersion version, ConfigDraft draft, GeneratedFiles files) {
        this.draft = draft;
        Diagnostics diagnostics = draft.diagnostics();
        boolean refusesSha1 = version.has(ConsulTrait.REFUSAL_OF_SHA1);
        this.check = new CertificateCheck(
                context.clock().instant(), refusesSha1, diagnostics.problems()::add, diagnostics::warn);
        this.listeners = new TlsListeners(context.settings(), version, draft);
        this.files = files;
        this.hasFlatKeys = !version.has(ConsulTrait.TLS_SECTION);
    }

    static boolean isAskedFor(Environment environment) {
        return Stream.of(CONSUL_TLS_CA, CONSUL_TLS_CERT, CONSUL_TLS_KEY, CONSUL_TLS_VERIFY)
                .anyMatch(environment::hasEitherForm);
    }

    void plan() {
        int earlierProblems = draft.diagnostics().problems().size();
        Optional<Secret> bundle = passFile(CONSUL_TLS_CA, "ca_file", GeneratedConfig.AUTHORITY);
        bundle.ifPresent(_ -> keepOwnAuthorities());
        List<X509Certificate> authorities = bundle.map(check::authorities).orElse(List.of());
        if (draft.agent().isServer()) {
            planServer(authorities);
        } else {
            planClient();
        }
        if (draft.diagnostics().problems().size() > earlierProblems) {
            // The files belong together, so a rotation replaces all of them or none.
            draft.config().tlsFiles().clear();
        }
    }

    private void planServer(List<X509Certificate> authorities) {
        require(CONSUL_TLS_CA, "ca_file");
        require(CONSUL_TLS_CERT, "cert_file");
        require(CONSUL_TLS_KEY, "key_file");
        Optional<Secret> certificate = passFile(CONSUL_TLS_CERT, "cert_file", GeneratedConfig.CERTIFICATE);
        Optional<Secret> key = passFile(CONSUL_TLS_KEY, "key_file", GeneratedConfig.KEY);
        if (certificate.isPresent() && key.isPresent()) {
            check.server(certificate.get(), key.get(), serverName(), authorities);
        }
        TlsVerify verify = draft.value(draft.environment().readEitherForm(CONSUL_TLS_VERIFY))
                .orElse(TlsVerify.ALL);
        draft.set(hasFlatKeys ? "verify_incoming_rpc" : "tls.internal_rpc.verify_incoming", verify == TlsVerify.ALL);
        verifyOutgoing(verify != TlsVerify.NONE && !isToSendPlainRpc(verify));
        signForClients();
        listeners.planServer();
    }

    /// Consul prefers the default `ca_file` to a listener's own `ca_path`, unless that listener's `ca_file` is empty.
    private void keepOwnAuthorities() {
        ExplicitSettings explicit = draft.agent().explicit();
        for (String section : List.of("tls.https.", "tls.grpc.")) {
            if (explicit.has(section + "ca_path") && !explicit.has(section + "ca_file")) {
                draft.set(section + "ca_file", TextNode.valueOf(""));
            }
        }
    }

    /// Whether to honour a user's `verify_outgoing = false`, which `verify_server_hostname` would turn on again. It
    /// isn't honoured if the servers accept only TLS, because they would refuse each other.
    private boolean isToSendPlainRpc(TlsVerify verify) {
        ExplicitSettings explicit = draft.agent().explicit();
        Optional<Setting> off = explicit.findUnderAnyName("verify_outgoing").filter(setting -> !setting.isTrue());
        if (off.isEmpty()) {
            return false;
        }
        boolean takesOnlyTls = explicit.findUnderAnyName("verify_incoming")
                .map(Setting::isTrue)
                .orElse(verify == TlsVerify.ALL);
        if (takesOnlyTls) {
            draft.diagnostics()
                    .warn(off.get().by() + " is false, but this server takes only TLS, and so it sends TLS too: remove"
                            + " that key, or set CONSUL_TLS_VERIFY=none");
        }
        return !takesOnlyTls;
    }

    /// Clients with `CONSUL_TLS_CA` can't start without this, so it is set even though it turns Connect on.
    private void signForClients() {
        draft.set("auto_encrypt.allow_tls", true);
        Optional<Setting> connect = draft.agent().explicit().find("connect.enabled");
        if (connect.isPresent() && !connect.get().isTrue() && !draft.agent().sets("auto_encrypt.allow_tls")) {
            draft.diagnostics()
                    .warn(connect.get().by()
                            + " is false, but Consul turns Connect on to sign the clients' certificates:"
                            + " remove that key, or give clients their own and set auto_encrypt.allow_tls to false");
        }
    }

    private void planClient() {
        Stream.of(CONSUL_TLS_CERT, CONSUL_TLS_KEY, CONSUL_TLS_VERIFY).forEach(draft::warnIfOnClient);
        if (!draft.has(CONSUL_TLS_CA)) {
            return;
        }
        verifyOutgoing(true);
        boolean hasOtherCertificate =
                draft.agent().sets("cert_file") || draft.agent().explicit().isOn("auto_config.enabled");
        if (!hasOtherCertificate) {
            draft.set("auto_encrypt.tls", true);
            listeners.planClient();
        }
    }

    private void verifyOutgoing(boolean isOn) {
        String prefix = hasFlatKeys ? "" : "tls.internal_rpc.";
        draft.set(prefix + "verify_outgoing", isOn);
        draft.set(prefix + "verify_server_hostname", isOn);
    }

    private void require(Variable<String> variable, String key) {
        if (!draft.has(variable) && !draft.agent().sets(key)) {
            draft.diagnostics()
                    .problems()
                    .add(variable.problem(
                            "is not set, but other CONSUL_TLS_… variables are",
                            "give a server CONSUL_TLS_CA, CONSUL_TLS_CERT and CONSUL_TLS_KEY"));
        }
    }

    /// Plans a variable's file, and the key that names it. Empty if the variable is unset, wrong or overruled.
    private Optional<Secret> passFile(Variable<String> variable, String key, String fileName) {
        if (!draft.takes(key, variable)) {
            return Optional.empty();
        }
        Optional<String> text = draft.value(draft.environment().readEitherForm(variable));
        if (text.isEmpty()) {
            return Optional.empty();
        }
        var file = new Secret(
                fileName, text.get(), draft.environment().formOf(variable).name());
        draft.config().tlsFiles().add(file);
        draft.set(
                hasFlatKeys ? key : "tls.defaults." + key,
                TextNode.valueOf(files.path(fileName).toString()));
        return Optional.of(file);
    }

    /// The name that agents expect in a server's certificate. Empty if a file that may set it can't be read.
    private Optional<String> serverName() {
        ExplicitSettings explicit = draft.agent().explicit();
        return explicit.isComplete() ? Optional.of(explicit.serverName()) : Optional.empty();
    }
}

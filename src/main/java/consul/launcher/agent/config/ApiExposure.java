package consul.launcher.agent.config;

import consul.launcher.agent.config.ExplicitSettings.Setting;
import consul.launcher.common.log.Docs;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.variable.Problem;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Who can reach an agent's HTTP API, and whether ACLs protect it.
///
/// @param explicit the user's settings together with the generated ones
public record ApiExposure(ExplicitSettings explicit) {

    /// Consul's default client address.
    public static final String LOOPBACK = "127.0.0.1";

    private static final List<String> EVERY_INTERFACE = List.of("0.0.0.0", "::", "[::]");

    private static final String ENABLE_ACLS = "enable ACLs with default_policy deny (" + Docs.page("acl.md") + ")";

    /// Whether the API accepts requests without a client certificate on every interface.
    ///
    /// @param derivedClient the address that the API has unless the user sets one
    public boolean listensEverywhere(String derivedClient) {
        return openListeners().stream()
                .map(listener -> Addresses.words(addressesOf(listener, derivedClient)))
                .anyMatch(addresses -> !Collections.disjoint(EVERY_INTERFACE, addresses));
    }

    /// Whether the API accepts requests without a client certificate at any address that other hosts may reach.
    public boolean listensOnNetwork(String derivedClient) {
        return openListeners().stream().anyMatch(listener -> !Addresses.areLocal(addressesOf(listener, derivedClient)));
    }

    /// Why ACLs don't protect the API; empty if they do, or if that isn't known.
    public Optional<String> missingProtection() {
        // With auto_config the servers send the ACL settings.
        if (!explicit.isComplete() || explicit.isOn("auto_config.enabled")) {
            return Optional.empty();
        }
        return missingAcls();
    }

    /// Why a request without a token has rights; empty if it has none, or if that isn't known.
    public Optional<String> accessWithoutToken() {
        return missingProtection().or(this::defaultToken);
    }

    /// Why anyone who reaches the API can run commands by registering a script check; empty if nobody can.
    public Optional<String> commandsWithoutToken() {
        Optional<Setting> scripts =
                explicit.find("-enable-script-checks", "enable_script_checks").filter(Setting::isTrue);
        if (scripts.isEmpty() || !explicit.isComplete()) {
            return Optional.empty();
        }
        return missingAcls()
                .or(this::defaultToken)
                .map(cause -> "script checks are on (" + scripts.get().by() + ") and " + cause);
    }

    /// Why the launcher must not pass `-client=0.0.0.0` although the user sets no client address; empty if it may pass
    /// it.
    public Optional<Problem> reasonForLoopback() {
        if (explicit.has(ConsulOption.CLIENT)) {
            return Optional.empty();
        }
        Optional<String> commands = commandsWithoutToken();
        if (commands.isPresent() && openListeners().stream().anyMatch(this::takesClientAddress)) {
            return Optional.of(new Problem(
                    commands.get() + ", so whoever reaches the API could run commands",
                    "use enable_local_script_checks instead, or name the addresses in CONSUL_CLIENT"));
        }
        boolean opensHttps = openListeners().contains("https") && takesClientAddress("https");
        boolean opensGrpc = explicit.port("grpc", -1) > 0 && takesClientAddress("grpc");
        if (!opensHttps && !opensGrpc) {
            return Optional.empty();
        }
        return confinement()
                .map(setting -> new Problem(
                        setting.by() + " closes the API, which HTTPS or gRPC would open again without ACLs",
                        "name the addresses in CONSUL_CLIENT and addresses.https, or " + ENABLE_ACLS));
    }

    /// As [#reasonForLoopback], but only if other hosts then can't reach the API at any address. For a server this
    /// means that the other servers' launchers can't query it, so there is no automatic quorum recovery or restore.
    public Optional<Problem> closedToOtherHosts() {
        return reasonForLoopback().filter(_ -> !listensOnNetwork(LOOPBACK));
    }

    /// The user's `addresses.http`, if only that setting keeps other hosts from an API without ACLs.
    public Optional<Setting> confinement() {
        if (missingProtection().isEmpty() || explicit.isGenerated("addresses.http")) {
            return Optional.empty();
        }
        return explicit.find("addresses.http").filter(setting -> Addresses.areLocal(setting.value()));
    }

    /// The HTTPS port of a server with a certificate; 0 if other hosts reach only its plain API.
    public int httpsPortOfServer() {
        String client = reasonForLoopback().isPresent() ? LOOPBACK : "0.0.0.0";
        if (Addresses.areLocal(addressesOf("https", client)) && !Addresses.areLocal(addressesOf("http", client))) {
            return 0;
        }
        int ifUnset = explicit.isWhollyKnown() || userOfHttpsPort().isPresent() ? 0 : ConsulApiSettings.HTTPS_PORT;
        return Math.max(0, explicit.port("https", ifUnset));
    }

    /// Whether HTTPS is sure to listen at every address of the plain API.
    boolean hasHttpsWhereverHttp() {
        boolean isEverywhere = !Collections.disjoint(EVERY_INTERFACE, Addresses.words(addressesOf("https", LOOPBACK)));
        return isEverywhere || (takesClientAddress("https") && takesClientAddress("http"));
    }

    /// The listener that is set to the usual port of HTTPS, such as `grpc`.
    public Optional<String> userOfHttpsPort() {
        return ExplicitSettings.PORTS.stream()
                .filter(name -> explicit.port(name, -1) == ConsulApiSettings.HTTPS_PORT)
                .findFirst();
    }

    /// Whether HTTPS demands a certificate from its callers.
    public boolean verifiesCallers() {
        return explicit.find("tls.https.verify_incoming", "verify_incoming_https")
                .or(() -> explicit.find("tls.defaults.verify_incoming", "verify_incoming"))
                .filter(Setting::isTrue)
                .isPresent();
    }

    /// Consul also enables ACLs if the deprecated `acl_datacenter` is set.
    public boolean hasAcls() {
        return explicit.has("acl.enabled") ? explicit.isOn("acl.enabled") : explicit.has("acl_datacenter");
    }

    private Optional<String> missingAcls() {
        if (!hasAcls()) {
            return Optional.of(explicit.isOn("auto_config.enabled") ? "ACLs may be off" : "ACLs are off");
        }
        String policy =
                explicit.value("acl.default_policy", "acl_default_policy").orElse("allow");
        return policy.equals("deny") ? Optional.empty() : Optional.of("the ACLs' default_policy is allow");
    }

    private Optional<String> defaultToken() {
        boolean hasToken = explicit.defaultToken().isPresent() || explicit.isGenerated("acl.tokens.default");
        return hasToken ? Optional.of("each request has the default token") : Optional.empty();
    }

    /// The keys below `ports` and `addresses` of the listeners that take requests without a client certificate.
    private List<String> openListeners() {
        List<String> listeners = new ArrayList<>();
        if (explicit.port("http", ConsulApiSettings.PORT) > 0) {
            listeners.add("http");
        }
        if (explicit.port("https", -1) > 0 && !verifiesCallers()) {
            listeners.add("https");
        }
        return listeners;
    }

    private boolean takesClientAddress(String listener) {
        return explicit.value("addresses." + listener).orElse("").isBlank();
    }

    private String addressesOf(String listener, String derivedClient) {
        if (takesClientAddress(listener)) {
            return explicit.value(ConsulOption.CLIENT).orElse(derivedClient);
        }
        return explicit.value("addresses." + listener).orElseThrow();
    }
}

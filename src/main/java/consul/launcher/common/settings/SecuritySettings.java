package consul.launcher.common.settings;

import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Reading;
import consul.launcher.common.variable.Variable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import okio.ByteString;

/// The variables that turn ACLs and TLS on. Each call reads the `_FILE` files again, since secrets rotate.
public record SecuritySettings(Environment environment) {

    /// Consul's `default_policy`.
    public enum AclDefault {
        DENY,
        ALLOW
    }

    /// Which connections of a server must use TLS.
    public enum TlsVerify {
        NONE,
        OUTGOING,
        ALL
    }

    /// Whether clients also have the token that launchers use for a server's API.
    public enum ServerAccess {
        SHARED,
        STRICT
    }

    /// The tokens that the cluster gets from variables, strongest first.
    public static final List<Variable<String>> TOKENS = List.of(
            Variables.CONSUL_ACL_MANAGEMENT_TOKEN,
            Variables.CONSUL_ACL_AGENT_TOKEN,
            Variables.CONSUL_ACL_DEFAULT_TOKEN);

    /// The prefix of the ids that Consul keeps for its built-in policies and tokens.
    private static final String RESERVED_IDS = "00000000-0000-0000-0000-0000000000";

    private static final String UUID_FORM = "\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}";
    private static final String NEW_TOKEN = "generate one with: uuidgen";

    /// Keeps only the variables that it reads.
    static SecuritySettings from(Environment environment) {
        Map<String, String> variables = new HashMap<>(environment.variables());
        List<String> kept = new ArrayList<>(SecretSettings.names(environment));
        kept.addAll(
                environment.present(Variables.CONSUL_LAUNCHER_HTTPS_PORT, Variables.CONSUL_LAUNCHER_CONFIGURED_HTTPS));
        variables.keySet().retainAll(kept);
        return new SecuritySettings(new Environment(variables));
    }

    /// Whether variables turn ACLs on. Otherwise the agent's and the default token reach Consul as they are.
    public boolean managesAcls() {
        return environment.hasEitherForm(Variables.CONSUL_ACL_POLICY) || hasManagementToken();
    }

    public boolean hasManagementToken() {
        return environment.hasEitherForm(Variables.CONSUL_ACL_MANAGEMENT_TOKEN);
    }

    /// Whether this is a server with a management token and TLS certificates. No client has those secrets, and with
    /// them the server can query other servers over HTTPS.
    public boolean hasServerSecrets() {
        return hasManagementToken()
                && environment.hasEitherForm(Variables.CONSUL_TLS_CERT)
                && environment.hasEitherForm(Variables.CONSUL_TLS_CA);
    }

    public boolean isStrict() {
        return hasServerSecrets() && environment.valueOrDefault(Variables.CONSUL_SERVER_ACCESS) == ServerAccess.STRICT;
    }

    /// Present if the user's own configuration, and not `CONSUL_TLS_CA`, sets up TLS with HTTPS.
    public Optional<ConfiguredHttps> configuredHttps() {
        if (environment.hasEitherForm(Variables.CONSUL_TLS_CA)) {
            return Optional.empty();
        }
        return environment.value(Variables.CONSUL_LAUNCHER_CONFIGURED_HTTPS);
    }

    /// Whether the TLS variables or the configuration give the servers HTTPS. The others are assumed to have it if this
    /// server has.
    public boolean serversHaveHttps() {
        if (configuredHttps().isPresent()) {
            return true;
        }
        boolean isOff = environment.value(Variables.CONSUL_LAUNCHER_HTTPS_PORT).equals(Optional.of(0));
        return isStrict() || (environment.hasEitherForm(Variables.CONSUL_TLS_CA) && !isOff);
    }

    /// Whether a server may still lack HTTPS, as in the first deployment that turns TLS on.
    public boolean isHttpsOptional() {
        return configuredHttps().map(ConfiguredHttps::isOptional).orElseGet(this::isTurningTlsOn);
    }

    private boolean isTurningTlsOn() {
        return environment.readEitherForm(Variables.CONSUL_TLS_VERIFY).value().equals(Optional.of(TlsVerify.NONE));
    }

    /// The HTTPS port of the other servers, which is assumed to be the same as this server's.
    public int httpsPort() {
        return configuredHttps()
                .map(ConfiguredHttps::port)
                .or(() -> environment.value(Variables.CONSUL_LAUNCHER_HTTPS_PORT))
                .filter(port -> port > 0)
                .orElse(ConsulApiSettings.HTTPS_PORT);
    }

    /// The KV prefixes that the default token may read.
    public List<String> readablePrefixes() {
        return environment.value(Variables.CONSUL_ACL_DEFAULT_KV_READ).orElse(List.of());
    }

    /// Whether a server uses the default token itself. Otherwise it only creates the token, since its API is open to
    /// the network.
    public boolean serversUseDefaultToken() {
        return !managesAcls() || environment.valueOrDefault(Variables.CONSUL_ACL_DEFAULT_ON_SERVERS);
    }

    /// Whether these are the variables of a client that gets its certificate from a server.
    public boolean usesAutoEncrypt() {
        return environment.hasEitherForm(Variables.CONSUL_TLS_CA)
                && !environment.hasEitherForm(Variables.CONSUL_TLS_CERT);
    }

    /// Reads a secret. Each of the [#TOKENS] must be a UUID, since Consul creates no other tokens, and must differ from
    /// the others.
    public Reading<String> read(Variable<String> variable) {
        Reading<String> reading = environment.readEitherForm(variable);
        if (reading.value().isEmpty() || !TOKENS.contains(variable) || !managesAcls()) {
            return reading;
        }
        Variable<?> source = environment.formOf(variable);
        String token = withHyphens(reading.value().get());
        if (!token.matches(UUID_FORM)) {
            return Reading.refused(source.problem("holds neither a UUID nor 32 hexadecimal digits", NEW_TOKEN));
        }
        if (token.startsWith(RESERVED_IDS)) {
            return Reading.refused(source.problem("holds an id that is reserved by Consul", NEW_TOKEN));
        }
        for (Variable<String> stronger : TOKENS.subList(0, TOKENS.indexOf(variable))) {
            if (token.equalsIgnoreCase(read(stronger).value().orElse(""))) {
                return Reading.refused(source.problem(
                        "is the same as " + environment.formOf(stronger) + ", whose rights it must not have",
                        "give each variable a token of its own"));
            }
        }
        return Reading.of(token);
    }

    /// Consul's `agent_recovery` token, with which a launcher queries an agent while there is no leader to check
    /// tokens. It is a hash of the agent token, so it is the same on all agents. It allows less than the agent
    /// token does.
    public Optional<String> recoveryToken() {
        return read(Variables.CONSUL_ACL_AGENT_TOKEN).value().map(SecuritySettings::hashed);
    }

    /// The `agent_recovery` token of a server with `CONSUL_SERVER_ACCESS=strict`: a hash of the management token.
    public Optional<String> strictRecoveryToken() {
        return read(Variables.CONSUL_ACL_MANAGEMENT_TOKEN).value().map(SecuritySettings::hashed);
    }

    private static String hashed(String token) {
        ByteString hash =
                ByteString.encodeUtf8("consul-launcher agent recovery " + token).sha256();
        return withHyphens(hash.substring(0, 16).hex());
    }

    /// Formats 32 hexadecimal digits, as Secrets Manager generates them, as a UUID. Any other text is returned
    /// unchanged.
    public static String withHyphens(String token) {
        if (!token.matches("\\p{XDigit}{32}")) {
            return token;
        }
        return token.replaceFirst("(.{8})(.{4})(.{4})(.{4})(.{12})", "$1-$2-$3-$4-$5");
    }

    List<Path> tokenFiles() {
        return TOKENS.stream()
                .flatMap(token -> environment.value(token.fileForm()).stream())
                .toList();
    }

    /// Without the environment, which holds secrets.
    @Override
    public String toString() {
        return "SecuritySettings";
    }
}

package consul.launcher.start.advice;

import consul.launcher.common.settings.Variables;
import consul.launcher.common.text.Spelling;
import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.Variable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// Warns of variables whose name or value is probably mistyped. Only the launcher's and Consul's names are checked,
/// because the variables of AWS, of proxies and of the system are shared with other programs.
public final class VariableNames {

    private static final String PREFIX = "CONSUL_";

    private static final List<String> WITH_PREFIX = declaredNames(PREFIX + ".*");
    private static final List<String> WITHOUT_PREFIX = declaredNames("(BOOTSTRAP|TAG)_.*");

    /// Variables of other programs whose names are close to declared ones, without the prefix.
    private static final Set<String> FOREIGN = Set.of("CLIENTS", "GRPC_ADDR", "HTTP_AUTH", "SERVERS");

    /// What Kubernetes and Docker's links set for a service or container whose name begins with `consul`.
    private static final Pattern OF_PLATFORM = Pattern.compile("_(PORT|NAME)$|_(PORT|SERVICE|ENV)_");

    private static final Pattern NO_PART_OF_A_NAME = Pattern.compile("\\W");

    /// The names that other images and tools use for the launcher's variables, without the prefix.
    private static final Map<String, Variable<?>> OTHER_NAMES = Map.ofEntries(
            Map.entry("ENCRYPT_KEY", Variables.CONSUL_ENCRYPT),
            Map.entry("ENCRYPTION_KEY", Variables.CONSUL_ENCRYPT),
            Map.entry("GOSSIP_KEY", Variables.CONSUL_ENCRYPT),
            Map.entry("GOSSIP_ENCRYPTION_KEY", Variables.CONSUL_ENCRYPT),
            Map.entry("JOIN", Variables.CONSUL_RETRY_JOIN),
            Map.entry("RETRY_JOIN_ADDRESS", Variables.CONSUL_RETRY_JOIN),
            Map.entry("TOKEN", Variables.CONSUL_HTTP_TOKEN),
            Map.entry("ACL_TOKEN", Variables.CONSUL_HTTP_TOKEN),
            Map.entry("AGENT_TOKEN", Variables.CONSUL_ACL_AGENT_TOKEN),
            Map.entry("MANAGEMENT_TOKEN", Variables.CONSUL_ACL_MANAGEMENT_TOKEN),
            Map.entry("MASTER_TOKEN", Variables.CONSUL_ACL_MANAGEMENT_TOKEN),
            Map.entry("ACL_MASTER_TOKEN", Variables.CONSUL_ACL_MANAGEMENT_TOKEN),
            Map.entry("ACL_DEFAULT_POLICY", Variables.CONSUL_ACL_POLICY),
            Map.entry("ACL_ENABLED", Variables.CONSUL_ACL_POLICY),
            Map.entry("ACL_ENABLE", Variables.CONSUL_ACL_POLICY),
            Map.entry("ENABLE_ACL", Variables.CONSUL_ACL_POLICY),
            Map.entry("ENABLE_ACLS", Variables.CONSUL_ACL_POLICY),
            Map.entry("ACL_INITIAL_MANAGEMENT_TOKEN", Variables.CONSUL_ACL_MANAGEMENT_TOKEN),
            Map.entry("INITIAL_MANAGEMENT_TOKEN", Variables.CONSUL_ACL_MANAGEMENT_TOKEN),
            Map.entry("ACL_BOOTSTRAP_TOKEN", Variables.CONSUL_ACL_MANAGEMENT_TOKEN),
            Map.entry("TLS_ENABLED", Variables.CONSUL_TLS_CA),
            Map.entry("ENABLE_TLS", Variables.CONSUL_TLS_CA),
            Map.entry("TLS_CA_CERT", Variables.CONSUL_TLS_CA),
            Map.entry("TLS_CACERT", Variables.CONSUL_TLS_CA),
            Map.entry("TLS_SERVER_CERT", Variables.CONSUL_TLS_CERT),
            Map.entry("TLS_CERTIFICATE", Variables.CONSUL_TLS_CERT),
            Map.entry("TLS_SERVER_KEY", Variables.CONSUL_TLS_KEY),
            Map.entry("TLS_PRIVATE_KEY", Variables.CONSUL_TLS_KEY),
            Map.entry("BIND_ADDR", Variables.CONSUL_BIND),
            Map.entry("BIND_ADDRESS", Variables.CONSUL_BIND),
            Map.entry("CLIENT_ADDR", Variables.CONSUL_CLIENT),
            Map.entry("CLIENT_ADDRESS", Variables.CONSUL_CLIENT),
            Map.entry("ENABLE_UI", Variables.CONSUL_UI));

    private VariableNames() {}

    /// Warnings about misspelt names, and those of [ValueWarnings] and [IgnoredSettings].
    public static List<String> warnings(Environment environment) {
        ValueWarnings values = new ValueWarnings(environment);
        List<String> warnings = new ArrayList<>(values.ofFiles());
        environment.variables().forEach((name, text) -> {
            Optional<Variable<?>> declared = Variables.named(name);
            if (declared.isEmpty()) {
                malformed(environment, name)
                        .or(() -> misspelt(environment, name))
                        .ifPresent(warnings::add);
            } else {
                warnings.addAll(values.of(declared.get(), text));
            }
        });
        for (String name : environment
                .variables()
                .getOrDefault(Variables.CONSUL_LAUNCHER_DROPPED.name(), "")
                .split("=", -1)) {
            malformed(environment, name).or(() -> misspelt(environment, name)).ifPresent(warnings::add);
        }
        Collections.sort(warnings);
        warnings.addAll(IgnoredSettings.warnings(environment));
        return warnings;
    }

    /// Finds a known name with other text around it, such as `export NAME`. That text may be a secret, and isn't shown.
    private static Optional<String> malformed(Environment environment, String name) {
        if (name.startsWith("#")) {
            return Optional.empty();
        }
        for (String word : NO_PART_OF_A_NAME.split(name, -1)) {
            if (Variables.named(word).isPresent() && !environment.isSet(word)) {
                return Optional.of(word
                        + " isn't set, since there is a space, 'export' or another character beside its name: write "
                        + word + "=value");
            }
        }
        return Optional.empty();
    }

    private static Optional<String> misspelt(Environment environment, String name) {
        if (FOREIGN.contains(withoutPrefix(name)) || OF_PLATFORM.matcher(name).find()) {
            return Optional.empty();
        }
        Optional<String> meant = meant(name);
        if (meant.isEmpty() || environment.isSet(meant.get())) {
            return Optional.empty();
        }
        return Optional.of(name + " is not a variable that the launcher knows: did you mean " + meant.get() + "?");
    }

    private static Optional<String> meant(String name) {
        String upper = name.toUpperCase(Locale.ROOT).replace('-', '_');
        if (WITHOUT_PREFIX.contains(withoutPrefix(upper))) {
            return Optional.of(withoutPrefix(upper));
        }
        if (WITH_PREFIX.contains(upper)) {
            return Optional.of(upper);
        }
        Variable<?> other = OTHER_NAMES.get(withoutPrefix(upper).replace("_FILE", ""));
        if (other != null && upper.startsWith(PREFIX)) {
            return Optional.of(
                    upper.endsWith("_FILE") && other.hasFileForm()
                            ? other.fileForm().name()
                            : other.name());
        }
        // The rest of the prefix may be misspelt too.
        if (upper.startsWith("CON")) {
            return Spelling.closest(upper, WITH_PREFIX, PREFIX.length());
        }
        return Spelling.closest(upper, WITHOUT_PREFIX, 0);
    }

    private static String withoutPrefix(String name) {
        return name.startsWith(PREFIX) ? name.substring(PREFIX.length()) : name;
    }

    private static List<String> declaredNames(String regex) {
        return Variables.all().stream()
                .filter(variable -> variable.part() != Part.STARTER)
                .map(Variable::name)
                .filter(Pattern.compile(regex).asMatchPredicate())
                .sorted()
                .toList();
    }
}

package consul.launcher.config;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The names of the variables that the launcher reads. Warns of names that are probably misspelt, and of values in
/// quotes or with what a shell would have replaced. Variables of the AWS SDKs and of proxies aren't checked.
public final class VariableNames {

    private static final String PREFIX = "CONSUL_";
    private static final String LOCAL_CONFIG = "CONSUL_LOCAL_CONFIG";

    /// As docs/reference.md lists them, without `CONSUL_`.
    private static final List<String> CONSULS = List.of("""
            ACL_AGENT_TOKEN ACL_AGENT_TOKEN_FILE ACL_DEFAULT_TOKEN ACL_DEFAULT_TOKEN_FILE ACL_REPLICATION_TOKEN
            ACL_REPLICATION_TOKEN_FILE ALLOW_PRIVILEGED_PORTS AUTOSCALING_GROUP BIND BIND_INTERFACE CACERT CAPATH
            CLIENT CLIENT_CERT CLIENT_INTERFACE CLIENT_KEY CONFIG_DIR DATA_DIR DATA_DIR_WAIT DISABLE_PERM_MGMT ENCRYPT
            ENCRYPT_FILE GID HTTP_ADDR HTTP_SSL HTTP_SSL_VERIFY HTTP_TOKEN HTTP_TOKEN_FILE
            LAUNCHER_JVM_OPTIONS LAUNCHER_MODE LAUNCH_HOOK
            LEAVE LOCAL_CONFIG METADATA QUORUM_RECOVERY QUORUM_RECOVERY_CONFIRM QUORUM_RECOVERY_MAX_LOSS RETRY_JOIN
            SERVER SNAPSHOT_INTERVAL SNAPSHOT_RESTORE SNAPSHOT_RETAIN SNAPSHOT_URL STOP_TIMEOUT TERMINATION_HOOK
            TLS_SERVER_NAME UI UID""".split("\\s+"));

    private static final List<String> OTHERS = List.of("BOOTSTRAP_EXPECT", "TAG_KEY", "TAG_VALUE");

    /// Consul's own and widespread ones that the launcher doesn't read, as far as they are close to those above, and
    /// what the launcher's own script reads. Without `CONSUL_` too.
    private static final Set<String> FOREIGN = Set.of("CLIENTS", "GRPC_ADDR", "HTTP_AUTH", "LAUNCHER_HOME", "SERVERS");

    /// Variables that are split into words, with quotes.
    private static final Set<String> WORDS = Set.of("CONSUL_BIND", "CONSUL_CLIENT", "CONSUL_RETRY_JOIN");

    private VariableNames() {}

    /// All names that the launcher reads.
    static List<String> known() {
        return Stream.concat(OTHERS.stream(), CONSULS.stream().map(PREFIX::concat))
                .toList();
    }

    /// A warning for each variable whose name is close to one of the launcher's that isn't set, and for each of the
    /// launcher's whose value has quotes around it, as a file for Docker's `--env-file` passes them on. Also
    /// those of [IgnoredSettings].
    public static List<String> warnings(Environment environment) {
        List<String> known = known();
        Stream<String> mistyped = environment.variables().keySet().stream()
                .flatMap(name -> (known.contains(name)
                                ? quoted(environment, name).or(() -> unexpanded(environment, name))
                                : misspelt(environment, name))
                        .stream())
                .sorted();
        return Stream.concat(mistyped, IgnoredSettings.warnings(environment).stream())
                .toList();
    }

    private static Optional<String> quoted(Environment environment, String name) {
        return isQuoted(name, environment.variables().getOrDefault(name, "").strip())
                ? Optional.of(name + " is in quotes, which were taken off: remove them")
                : Optional.empty();
    }

    /// What a shell would have replaced. ECS and files of variables don't.
    private static Optional<String> unexpanded(Environment environment, String name) {
        return environment
                .get(name)
                .filter(value ->
                        value.matches("(?s)~/.*|\\$[A-Za-z_{].*|.*\\$\\{[A-Za-z_].*") && !name.equals(LOCAL_CONFIG))
                .map(_ ->
                        name + " has a ~ or $ that nothing replaced, so it is taken as it is: write out what it stands"
                                + " for");
    }

    private static Optional<String> misspelt(Environment environment, String name) {
        return FOREIGN.contains(name.startsWith(PREFIX) ? name.substring(PREFIX.length()) : name) || isOfPlatform(name)
                ? Optional.empty()
                : meant(name)
                        .filter(meant -> !environment.isSet(meant))
                        .map(meant -> name + " is no variable that the launcher knows: did you mean " + meant + "?");
    }

    /// Whether there are quotes around all of the value that aren't a part of it. HCL may begin and end with double
    /// ones.
    static boolean isQuoted(String name, String value) {
        int last = value.length() - 1;
        return last > 0
                && (value.charAt(0) == '\'' || (value.charAt(0) == '"' && !name.equals(LOCAL_CONFIG)))
                && value.indexOf(value.charAt(0), 1) == last
                && !WORDS.contains(name);
    }

    private static Optional<String> meant(String name) {
        String upper = name.toUpperCase(Locale.ROOT).replace('-', '_');
        String bare = upper.startsWith(PREFIX) ? upper.substring(PREFIX.length()) : upper;
        if (OTHERS.contains(bare)) {
            return Optional.of(bare);
        }
        List<String> all = CONSULS.stream().map(PREFIX::concat).toList();
        if (all.contains(upper)) {
            return Optional.of(upper);
        }
        return upper.startsWith("CON")
                ? Spelling.closest(upper, all, PREFIX.length())
                : Spelling.closest(upper, OTHERS, 0);
    }

    /// What Kubernetes and Docker's links set for a service or container whose name begins with `consul`.
    private static boolean isOfPlatform(String name) {
        return name.endsWith("_PORT")
                || name.endsWith("_NAME")
                || Stream.of("_PORT_", "_SERVICE_", "_ENV_").anyMatch(name::contains);
    }
}

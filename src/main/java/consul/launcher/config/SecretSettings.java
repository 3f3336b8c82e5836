package consul.launcher.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Secrets of the agent's configuration that come by variables, or by files that variables name, as ECS and Docker
/// mount them. They reach Consul by a file that only its user can read, never on its command line.
public final class SecretSettings {

    /// @param key the path in Consul's configuration, such as `acl.tokens.agent`
    /// @param value never printed
    public record Secret(String key, String value, String variable) {
        @Override
        public String toString() {
            return key + " from " + variable;
        }
    }

    /// What they are passed to Consul in, in the configuration directory.
    public static final String FILE = "launcher-secrets.json";

    private static final String GOSSIP_KEY = "encrypt";

    /// The variables and what they set, in Consul's configuration.
    private static final Map<String, String> KEYS = new LinkedHashMap<>();

    static {
        KEYS.put("CONSUL_ENCRYPT", GOSSIP_KEY);
        KEYS.put("CONSUL_ACL_AGENT_TOKEN", "acl.tokens.agent");
        KEYS.put("CONSUL_ACL_DEFAULT_TOKEN", "acl.tokens.default");
        KEYS.put("CONSUL_ACL_REPLICATION_TOKEN", "acl.tokens.replication");
    }

    private SecretSettings() {}

    /// The variables that are set and not empty.
    public static List<String> names(Environment environment) {
        return KEYS.keySet().stream()
                .flatMap(name -> Stream.of(name, name + "_FILE"))
                .filter(name -> environment.get(name).isPresent())
                .toList();
    }

    /// Reads the variables; what is wrong goes to `problems`, without a piece of the secret.
    ///
    /// @param isPassed whether a secret will reach Consul, by its key and its variable; one that won't isn't read
    public static List<Secret> read(
            Environment environment, BiPredicate<String, String> isPassed, Consumer<Problem> problems) {
        List<Secret> secrets = new ArrayList<>();
        KEYS.forEach((variable, key) -> {
            List<String> names = environment.present(variable, variable + "_FILE");
            if (names.isEmpty() || !isPassed.test(key, names.getFirst())) {
                return;
            }
            if (names.size() > 1) {
                problems.accept(new Problem(variable + " and " + variable + "_FILE are both set", "unset one of them"));
                return;
            }
            String name = names.getFirst();
            Optional<String> value = name.equals(variable)
                    ? SecretFiles.value(environment, name, problems)
                    : SecretFiles.read(name, Path.of(environment.get(name).orElseThrow()), problems);
            value.filter(it -> isUsable(key, it, name, problems))
                    .ifPresent(it -> secrets.add(new Secret(key, it, name)));
        });
        return secrets;
    }

    private static boolean isUsable(String key, String value, String variable, Consumer<Problem> problems) {
        if (!key.equals(GOSSIP_KEY)) {
            boolean isToken = !value.startsWith("{");
            if (!isToken) {
                problems.accept(new Problem(
                        variable + " holds no ACL token, but JSON",
                        "give the token's SecretID alone; of a secret in JSON, name its key in valueFrom"));
            }
            return isToken;
        }
        if (isGossipKey(value)) {
            return true;
        }
        problems.accept(new Problem(
                variable + " holds no gossip key, which is 16, 24 or 32 bytes in Base64",
                "make one by: consul keygen"));
        return false;
    }

    private static boolean isGossipKey(String text) {
        try {
            return List.of(16, 24, 32).contains(Base64.getDecoder().decode(text).length);
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}

package consul.launcher.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/// Warns of variables that are probably mistyped, in their name or their value. Only the launcher's and Consul's
/// variables are checked: those of AWS, of proxies and of the system are shared with other programs.
public final class VariableNames {

    private static final String PREFIX = "CONSUL_";

    private static final List<String> WITH_PREFIX = declaredNames(PREFIX + ".*");
    private static final List<String> WITHOUT_PREFIX = declaredNames("(BOOTSTRAP|TAG)_.*");

    /// Variables of other programs whose names are close to declared ones, without the prefix.
    private static final Set<String> FOREIGN = Set.of("CLIENTS", "GRPC_ADDR", "HTTP_AUTH", "SERVERS");

    /// What Kubernetes and Docker's links set for a service or container whose name begins with `consul`.
    private static final Pattern OF_PLATFORM = Pattern.compile("_(PORT|NAME)$|_(PORT|SERVICE|ENV)_");

    private VariableNames() {}

    /// Warnings about misspelt names, and those of [Cleaning] and [IgnoredSettings].
    public static List<String> warnings(Environment environment) {
        List<String> warnings = new ArrayList<>();
        environment.variables().forEach((name, text) -> {
            Optional<Variable<?>> declared = Variables.named(name);
            if (declared.isEmpty()) {
                misspelt(environment, name).ifPresent(warnings::add);
            } else if (WITH_PREFIX.contains(name) || WITHOUT_PREFIX.contains(name)) {
                Cleaning.warning(declared.get(), text).ifPresent(warnings::add);
            }
        });
        Collections.sort(warnings);
        warnings.addAll(IgnoredSettings.warnings(environment));
        return warnings;
    }

    private static Optional<String> misspelt(Environment environment, String name) {
        if (FOREIGN.contains(withoutPrefix(name)) || OF_PLATFORM.matcher(name).find()) {
            return Optional.empty();
        }
        Optional<String> meant = meant(name);
        if (meant.isEmpty() || environment.isSet(meant.get())) {
            return Optional.empty();
        }
        return Optional.of(name + " is no variable that the launcher knows: did you mean " + meant.get() + "?");
    }

    private static Optional<String> meant(String name) {
        String upper = name.toUpperCase(Locale.ROOT).replace('-', '_');
        if (WITHOUT_PREFIX.contains(withoutPrefix(upper))) {
            return Optional.of(withoutPrefix(upper));
        }
        if (WITH_PREFIX.contains(upper)) {
            return Optional.of(upper);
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
                .filter(variable -> variable.part() != Settings.Part.STARTER)
                .map(Variable::name)
                .filter(Pattern.compile(regex).asMatchPredicate())
                .sorted()
                .toList();
    }
}

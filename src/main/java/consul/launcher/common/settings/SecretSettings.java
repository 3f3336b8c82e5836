package consul.launcher.common.settings;

import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.Problem;
import consul.launcher.common.variable.Reading;
import consul.launcher.common.variable.Secret;
import consul.launcher.common.variable.Variable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;

/// Secrets for the agent's configuration, given in variables or in files that variables name, as ECS and Docker mount
/// them. They are passed to Consul in a file that only its user can read, never on its command line.
///
/// @param problems none of them quotes a secret
public record SecretSettings(List<Secret> secrets, List<Problem> problems) {

    /// A variable, and the key that it sets in Consul's configuration.
    private record Mapping(Variable<String> variable, String key) {}

    private static final List<Mapping> MAPPINGS = List.of(
            new Mapping(Variables.CONSUL_ENCRYPT, "encrypt"),
            new Mapping(Variables.CONSUL_ACL_AGENT_TOKEN, "acl.tokens.agent"),
            new Mapping(Variables.CONSUL_ACL_DEFAULT_TOKEN, "acl.tokens.default"),
            new Mapping(Variables.CONSUL_ACL_REPLICATION_TOKEN, "acl.tokens.replication"));

    public SecretSettings {
        secrets = List.copyOf(secrets);
        problems = List.copyOf(problems);
    }

    /// The variables that are set and not empty.
    public static List<String> names(Environment environment) {
        return Variables.of(Part.SECRETS).stream()
                .filter(environment::has)
                .map(Variable::name)
                .toList();
    }

    /// Reads the variables and their files.
    ///
    /// @param isPassed gets a secret's key and variable, and returns whether it will be passed to Consul. Other
    ///     secrets aren't read
    public static SecretSettings read(Environment environment, BiPredicate<String, String> isPassed) {
        List<Secret> secrets = new ArrayList<>();
        List<Problem> problems = new ArrayList<>();
        for (Mapping mapping : MAPPINGS) {
            Variable<String> variable = mapping.variable();
            String name = environment.formOf(variable).name();
            if (!environment.hasEitherForm(variable) || !isPassed.test(mapping.key(), name)) {
                continue;
            }
            Reading<String> reading = new SecuritySettings(environment).read(variable);
            problems.addAll(reading.problems());
            if (reading.value().isPresent()) {
                secrets.add(new Secret(mapping.key(), reading.value().get(), name));
            }
        }
        return new SecretSettings(secrets, problems);
    }
}

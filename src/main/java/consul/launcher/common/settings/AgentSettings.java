package consul.launcher.common.settings;

import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.Problem;
import consul.launcher.common.variable.Sourced;
import consul.launcher.common.variable.Typo;
import consul.launcher.common.variable.Variable;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// The settings that become an agent's flags. Their problems are kept here until the arguments are known: they don't
/// stop `-dev` or `-help`, nor an agent whose arguments override the variable.
public record AgentSettings(Environment environment) {

    /// A disk that is only busy answers sooner.
    public static final int SHORTEST_STALL_SECONDS = 15;

    /// The agent's variables that become no flag of their own.
    private static final List<Variable<?>> WITHOUT_FLAG = List.of(
            Variables.CONSUL_DISK_STALL_TIMEOUT,
            Variables.CONSUL_STATUS_LOG,
            Variables.AWS_REGION,
            Variables.AWS_DEFAULT_REGION);

    /// The EC2 tag that the cluster's instances share.
    public record Tag(String key, String value) {

        /// Whether the value has `*` or `?`. It is then written as EC2's filters are, where a backslash escapes.
        public boolean isPattern() {
            return value.contains("*") || value.contains("?");
        }

        /// The value for an EC2 filter.
        public String filter() {
            return isPattern() ? value : value.replace("\\", "\\\\");
        }
    }

    /// Empty if the variable is unset or wrong.
    public <T> Optional<T> value(Variable<T> variable) {
        return environment.value(variable);
    }

    public Optional<Boolean> server() {
        return value(Variables.CONSUL_SERVER);
    }

    public Optional<Boolean> ui() {
        return environment.isWrong(Variables.CONSUL_UI) ? Optional.of(false) : value(Variables.CONSUL_UI);
    }

    public Optional<Integer> bootstrapExpect() {
        return value(Variables.BOOTSTRAP_EXPECT);
    }

    /// Empty unless both key and value are usable.
    public Optional<Tag> tag() {
        return value(Variables.TAG_KEY)
                .flatMap(key -> value(Variables.TAG_VALUE).map(value -> new Tag(key, value)));
    }

    public List<String> retryJoin() {
        return value(Variables.CONSUL_RETRY_JOIN).orElse(List.of());
    }

    public LeaveMode leave() {
        return environment.valueOrSafe(Variables.CONSUL_LEAVE, LeaveMode.NEVER);
    }

    public boolean staleLookups() {
        return environment.valueOrDefault(Variables.CONSUL_STALE_LOOKUPS);
    }

    public Optional<Sourced<String>> region() {
        return AwsRegion.read(environment).value();
    }

    /// Whether ECS runs this container.
    public boolean ecsTask() {
        return environment.has(Variables.ECS_CONTAINER_METADATA_URI_V4);
    }

    /// The variables that become flags and are set, to a right or a wrong value, in the order of the documentation.
    public List<String> names() {
        return environment.present(Variables.of(Part.AGENT).stream()
                .filter(variable -> !WITHOUT_FLAG.contains(variable))
                .toArray(Variable<?>[]::new));
    }

    public boolean isSet(Variable<?> variable) {
        return names().contains(variable.name());
    }

    public List<Problem> problems() {
        return new VariableCheck(environment).problems(Part.AGENT);
    }

    /// About values that are unlikely to work.
    public List<String> warnings() {
        return RetryJoinParser.warnings(retryJoin());
    }

    /// Other programs use `CONSUL_SERVER` for a server's address. Any other text may be a mistyped `true`.
    public boolean hasAddressAsServer() {
        String text = environment.get(Variables.CONSUL_SERVER.name()).orElse("");
        return Typo.find(text).isEmpty()
                && Pattern.compile("\\w[.-]\\w|:[0-9/]|consul|localhost")
                        .matcher(text)
                        .find();
    }
}

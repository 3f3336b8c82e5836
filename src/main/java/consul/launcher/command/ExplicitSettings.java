package consul.launcher.command;

import consul.launcher.config.AgentSettings;
import consul.launcher.config.Booleans;
import consul.launcher.config.Problem;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// What the user sets for an agent explicitly, by the rank that Consul gives it: `-hcl` arguments, other arguments,
/// the flags in `CONSUL_CLIENT` and `CONSUL_BIND`, configuration files.
public final class ExplicitSettings {

    /// A setting that the user made.
    ///
    /// @param value as written; may be secret, so messages show `by` instead
    /// @param by `the argument -node`, `node_name in /consul/config/a.json`
    record Setting(String value, String by) {}

    private final AgentArguments arguments;
    private final List<Flag> addressFlags;

    /// Settings by name, `-node` or `node_name`; strongest first.
    private final List<Map<String, Setting>> ranks = new ArrayList<>();

    private final List<Path> files = new ArrayList<>();
    private final List<String> unreadable = new ArrayList<>();
    private final List<Setting> retryJoin = new ArrayList<>();

    private ExplicitSettings(AgentArguments arguments, List<Flag> addressFlags) {
        this.arguments = arguments;
        this.addressFlags = List.copyOf(addressFlags);
        ranks.add(fragments());
        ranks.add(flags(arguments, "the argument ", ""));
        for (Flag flag : this.addressFlags.reversed()) {
            ranks.add(flags(
                    AgentArguments.parse(flag.words()),
                    "",
                    " in " + flag.origin().detail()));
        }
    }

    /// Reads everything that an agent will be given.
    ///
    /// @param arguments what follows `agent`
    /// @param addressFlags the flags of `CONSUL_BIND`, then those of `CONSUL_CLIENT`, where set
    /// @param directory the launcher's configuration directory; need not exist
    /// @param localJson what its `local.json` will hold, nothing if it will be removed; empty if it stays as it is
    /// @param problems what Consul is sure to refuse
    public static ExplicitSettings read(
            List<String> arguments,
            List<Flag> addressFlags,
            Path directory,
            Optional<String> localJson,
            Consumer<Problem> problems) {
        ExplicitSettings settings = new ExplicitSettings(AgentArguments.parse(arguments), addressFlags);
        settings.readFiles(Optional.of(directory), localJson, problems);
        return settings;
    }

    /// Reads what an agent's own arguments say, with the files that they name.
    ///
    /// @param arguments what follows `agent`
    public static ExplicitSettings of(List<String> arguments) {
        ExplicitSettings settings = ofArgumentsAlone(arguments);
        settings.readFiles(Optional.empty(), Optional.empty(), _ -> {});
        return settings;
    }

    /// Reads no file.
    public static ExplicitSettings ofArgumentsAlone(List<String> arguments) {
        return new ExplicitSettings(AgentArguments.parse(arguments), List.of());
    }

    /// Where an agent with these arguments keeps its data; empty if nothing says so, as with `-dev`. Reads files only
    /// where no argument decides.
    public static Optional<Path> dataDirectory(List<String> arguments) {
        return ofArgumentsAlone(arguments)
                .dataDirectory()
                .or(() -> of(arguments).dataDirectory())
                .filter(directory -> !directory.toString().isEmpty());
    }

    /// An empty path where the user sets an empty text.
    public Optional<Path> dataDirectory() {
        return value("-data-dir", "data_dir").map(Path::of);
    }

    /// A flag with one value, or any of the configuration keys that mean the same. An empty argument counts, because
    /// Consul lets it replace what stands before it.
    ///
    /// @param names such as `-node` and `node_name`
    Optional<Setting> find(String... names) {
        for (Map<String, Setting> rank : ranks) {
            for (String name : names) {
                if (rank.containsKey(name)) {
                    return Optional.of(rank.get(name));
                }
            }
        }
        return Optional.empty();
    }

    /// The value alone, as [#find] finds it.
    public Optional<String> value(String... names) {
        return find(names).map(Setting::value);
    }

    /// Whether any of the names is set.
    public boolean has(String... names) {
        return find(names).isPresent();
    }

    /// Whether the agent is told of others to join, here or by the launcher's variables.
    boolean joins(AgentSettings variables) {
        return Stream.of(AgentSettings.TAG_KEY, AgentSettings.TAG_VALUE, AgentSettings.RETRY_JOIN)
                        .anyMatch(variables::isSet)
                || has("-retry-join", "retry_join", "-join", "start_join", "auto_config.server_addresses");
    }

    /// Every `-retry-join`, and every entry of `retry_join`.
    List<Setting> retryJoin() {
        return retryJoin;
    }

    /// What is set in the place of one of the launcher's variables, which then has no effect.
    Optional<Setting> insteadOf(String variable) {
        return switch (variable) {
            case AgentSettings.SERVER -> find("-server", "server");
            case AgentSettings.UI -> find("-ui", "-ui-dir", "ui", "ui_config.enabled", "ui_dir", "ui_config.dir");
            case AgentSettings.BOOTSTRAP_EXPECT ->
                find("-bootstrap-expect", "bootstrap_expect")
                        .or(() -> find("-bootstrap", "bootstrap")
                                .filter(alone -> Booleans.ofGo(alone.value()).orElse(false)));
            case AgentSettings.TAG_KEY, AgentSettings.TAG_VALUE, AgentSettings.RETRY_JOIN, AgentSettings.REGION ->
                find("-retry-join", "retry_join");
            default -> Optional.empty();
        };
    }

    /// @param key the path of a secret in the configuration
    Optional<Setting> findSecret(String key) {
        return switch (key) {
            // The second is deprecated since Consul 1.4, and still read.
            case "acl.tokens.agent" -> find(key, "acl_agent_token");
            case "acl.tokens.default" -> find(key, "acl_token");
            case "acl.tokens.replication" -> find(key, "acl_replication_token");
            default -> find("-" + key, key);
        };
    }

    /// The configuration files that Consul will read, without those that the launcher writes for this start.
    public List<Path> files() {
        return files;
    }

    /// Whether all of it could be read. If not, what could not may set anything.
    boolean isComplete() {
        return unreadable.isEmpty();
    }

    AgentArguments arguments() {
        return arguments;
    }

    List<Flag> addressFlags() {
        return addressFlags;
    }

    /// What could not be read, and why. It may set anything, and Consul decides about it.
    List<String> unreadable() {
        return unreadable;
    }

    private Map<String, Setting> fragments() {
        Map<String, Setting> settings = new HashMap<>();
        for (String fragment : arguments.all("hcl").toList()) {
            try {
                List<String> joins = new ArrayList<>();
                ConfigurationText.read(fragment, true, joins)
                        .forEach((key, value) -> settings.put(key, new Setting(value, key + " in -hcl")));
                joins.forEach(entry -> retryJoin.add(new Setting(entry, "retry_join in -hcl")));
            } catch (ParseException e) {
                unreadable.add("an -hcl argument could not be read: " + e.getMessage());
            }
        }
        return settings;
    }

    private Map<String, Setting> flags(AgentArguments arguments, String before, String behind) {
        Map<String, Setting> flags = new HashMap<>();
        for (AgentArguments.Parsed flag : arguments.flags()) {
            Setting setting = new Setting(flag.value(), before + "-" + flag.name() + behind);
            flags.put("-" + flag.name(), setting);
            if (flag.name().equals("retry-join")) {
                retryJoin.add(setting);
            }
            if (flag.name().equals("node-meta")) {
                flags.put("node_meta." + flag.value().replaceFirst("(?s):.*", ""), setting);
            }
        }
        return flags;
    }

    private void readFiles(Optional<Path> directory, Optional<String> localJson, Consumer<Problem> problems) {
        String format = arguments.last("config-format").orElse("");
        if (arguments.asksForHelp()) {
            return;
        }
        if (!List.of("", "hcl", "json").contains(format)) {
            problems.accept(new Problem("-config-format is '" + format + "'", "give hcl or json"));
            return;
        }
        ConfigurationFiles files = new ConfigurationFiles(directory, localJson, format, unreadable);
        directory.ifPresent(files::readDirectory);
        arguments.all("config-file", "config-dir").forEach(files::readGiven);
        ranks.add(files.settings());
        retryJoin.addAll(files.retryJoin());
        this.files.addAll(files.files());
    }
}

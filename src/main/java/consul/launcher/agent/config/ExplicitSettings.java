package consul.launcher.agent.config;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.text.Booleans;
import consul.launcher.common.variable.Variable;
import consul.launcher.host.container.GeneratedConfig;
import consul.launcher.host.container.GeneratedFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/// The Consul settings that the user has made explicitly. In Consul's order of precedence they are: `-hcl` arguments,
/// other arguments, the flags in `CONSUL_CLIENT` and `CONSUL_BIND`, and configuration files.
public final class ExplicitSettings {

    /// The keys below `ports` that name one port each.
    public static final List<String> PORTS =
            List.of("dns", "http", "https", "grpc", "grpc_tls", "serf_lan", "serf_wan", "server");

    /// A setting that the user made.
    ///
    /// @param value as written; may be secret, so messages show `by` instead
    /// @param by where it is set, such as `the argument -node` or `node_name in /consul/config/a.json`
    public record Setting(String value, String by) {

        public boolean isTrue() {
            return Booleans.ofGo(value).orElse(false);
        }

        /// The reason why a weaker source of the same option has no effect.
        public String overrides() {
            return by + " overrides it";
        }
    }

    private final AgentArguments arguments;
    private final List<Flag> addressFlags;

    /// Highest precedence first.
    private final List<SettingsLayer> layers;

    private final Set<String> generatedKeys;

    private ExplicitSettings(AgentArguments arguments, List<Flag> addressFlags, List<SettingsLayer> layers) {
        this(arguments, addressFlags, layers, Set.of());
    }

    private ExplicitSettings(
            AgentArguments arguments, List<Flag> addressFlags, List<SettingsLayer> layers, Set<String> generatedKeys) {
        this.generatedKeys = generatedKeys;
        this.arguments = arguments;
        this.addressFlags = List.copyOf(addressFlags);
        this.layers = List.copyOf(layers);
    }

    /// Reads everything that an agent will be given.
    ///
    /// @param arguments what follows `agent`
    /// @param addressFlags the flags of `CONSUL_BIND`, then those of `CONSUL_CLIENT`, where set
    /// @param directory the launcher's configuration directory; need not exist
    /// @param localJson the text that its `local.json` will hold; absent if it stays
    public static ExplicitSettings read(
            List<String> arguments, List<Flag> addressFlags, Path directory, Optional<String> localJson) {
        AgentArguments parsed = AgentArguments.parse(arguments);
        List<SettingsLayer> layers = commandLine(parsed, addressFlags);
        layers.add(ConfigurationFiles.read(parsed, Optional.of(directory), localJson));
        return new ExplicitSettings(parsed, addressFlags, layers);
    }

    /// Reads what an agent's own arguments say, with the files that they name.
    ///
    /// @param arguments what follows `agent`
    public static ExplicitSettings of(List<String> arguments) {
        AgentArguments parsed = AgentArguments.parse(arguments);
        List<SettingsLayer> layers = commandLine(parsed, List.of());
        layers.add(ConfigurationFiles.read(parsed, Optional.empty(), Optional.empty()));
        return new ExplicitSettings(parsed, List.of(), layers);
    }

    private static List<SettingsLayer> commandLine(AgentArguments arguments, List<Flag> addressFlags) {
        List<SettingsLayer> layers = new ArrayList<>();
        layers.add(SettingsLayer.ofHclArguments(arguments));
        layers.add(SettingsLayer.ofArguments(arguments));
        for (Flag variable : addressFlags.reversed()) {
            layers.add(SettingsLayer.ofVariable(variable));
        }
        return layers;
    }

    /// The data directory of an agent with these arguments; empty if none is set, as with `-dev`. Reads the
    /// configuration files only if no argument sets it.
    public static Optional<Path> dataDirectory(List<String> arguments) {
        AgentArguments parsed = AgentArguments.parse(arguments);
        var settings = new ExplicitSettings(parsed, List.of(), commandLine(parsed, List.of()));
        if (!settings.has("-data-dir", "data_dir")) {
            settings = of(arguments);
        }
        String directory = settings.value("-data-dir", "data_dir").orElse("");
        return directory.isEmpty() ? Optional.empty() : Optional.of(Path.of(directory));
    }

    /// Finds a flag with one value, or any of the configuration keys that mean the same. An empty argument counts as
    /// set, because Consul lets it replace earlier values.
    ///
    /// @param names such as `-node` and `node_name`
    public Optional<Setting> find(String... names) {
        for (SettingsLayer layer : layers) {
            for (String name : names) {
                Setting setting = layer.settings().get(name);
                if (setting != null) {
                    return Optional.of(setting);
                }
            }
        }
        return Optional.empty();
    }

    public Optional<Setting> find(ConsulOption option) {
        return find(option.names().toArray(String[]::new));
    }

    public Optional<String> value(ConsulOption option) {
        return find(option).map(Setting::value);
    }

    /// The value alone, as [#find] finds it.
    public Optional<String> value(String... names) {
        return find(names).map(Setting::value);
    }

    /// Whether any of the names is set.
    public boolean has(String... names) {
        return find(names).isPresent();
    }

    public boolean has(ConsulOption option) {
        return find(option).isPresent();
    }

    /// `-bootstrap`, if it is turned on.
    public Optional<Setting> bootstrap() {
        return find(ConsulOption.BOOTSTRAP).filter(Setting::isTrue);
    }

    /// The value of `-bootstrap-expect`; empty if it isn't set or is no number of servers.
    public Optional<Integer> expectedServers() {
        return number("-bootstrap-expect", "bootstrap_expect").filter(count -> count >= 0);
    }

    /// The value of `autopilot.min_quorum`; empty if it isn't set or is no number.
    public Optional<Integer> minQuorum() {
        return value(ConsulOption.MIN_QUORUM).flatMap(ConfigurationText::wholeNumber);
    }

    /// The agent's datacenter. Consul turns its name into lower case.
    public String datacenter() {
        return value("-datacenter", "datacenter").orElse("dc1").toLowerCase(Locale.ROOT);
    }

    /// The name that agents expect in a server's certificate, such as `server.dc1.consul`.
    public String serverName() {
        String domain = value("-domain", "domain").orElse("consul").replaceFirst("[.]$", "");
        return ("server." + datacenter() + "." + domain).toLowerCase(Locale.ROOT);
    }

    /// The datacenter that holds the ACLs, the config entries and the root CA. By default it is the agent's own.
    public String primaryDatacenter() {
        return value("primary_datacenter")
                .or(() -> value("acl_datacenter"))
                .filter(name -> !name.isEmpty())
                .map(name -> name.toLowerCase(Locale.ROOT))
                .orElseGet(this::datacenter);
    }

    /// Whether another datacenter is the primary one. False if a part of the configuration can't be read.
    public boolean isSecondary() {
        return isComplete() && !primaryDatacenter().equals(datacenter());
    }

    /// A port; 0 or less if it is turned off.
    ///
    /// @param otherwise the result if it isn't set, or is no port
    public int port(String flag, String key, int otherwise) {
        return number(flag, key).filter(port -> port <= 65_535).orElse(otherwise);
    }

    /// As above, for one of the [#PORTS].
    public int port(String name, int otherwise) {
        return port("-" + name.replace('_', '-') + "-port", "ports." + name, otherwise);
    }

    public int rpcPort() {
        return port("server", 8300);
    }

    public int gossipPort() {
        return port("serf_lan", 8301);
    }

    /// A whole number. With a leading zero it is decimal in a flag, and octal in HCL.
    private Optional<Integer> number(String flag, String key) {
        Optional<Setting> setting = find(flag, key);
        if (setting.isEmpty()) {
            return Optional.empty();
        }
        String text = setting.get().value();
        boolean isFlag = setting.equals(find(flag));
        if (isFlag && text.matches("0[0-9]{1,9}")) {
            return Optional.of(Integer.parseInt(text));
        }
        return ConfigurationText.wholeNumber(text);
    }

    /// The settings in the configuration files, even those that a flag overrides.
    public SettingsLayer ofFiles() {
        return layers.getLast();
    }

    /// Every `-retry-join`, and every entry of `retry_join`.
    public List<Setting> retryJoin() {
        return layers.stream().flatMap(layer -> layer.retryJoin().stream()).toList();
    }

    /// The Consul setting that overrides one of the launcher's variables, which then has no effect.
    public Optional<Setting> insteadOf(Variable<?> variable) {
        if (variable.equals(Variables.CONSUL_SERVER)) {
            return find(ConsulOption.SERVER);
        }
        if (variable.equals(Variables.CONSUL_UI)) {
            return find(ConsulOption.UI);
        }
        if (variable.equals(Variables.BOOTSTRAP_EXPECT)) {
            return find(ConsulOption.BOOTSTRAP_EXPECT).or(this::bootstrap);
        }
        List<Variable<?>> joinVariables = List.of(
                Variables.TAG_KEY,
                Variables.TAG_VALUE,
                Variables.CONSUL_RETRY_JOIN,
                Variables.AWS_REGION,
                Variables.AWS_DEFAULT_REGION);
        return joinVariables.contains(variable) ? find(ConsulOption.RETRY_JOIN) : Optional.empty();
    }

    /// The user's own setting for a key that the launcher would generate, under any of the key's names.
    public Optional<Setting> findUnderAnyName(String key) {
        return find(KeyNames.of(key));
    }

    /// `acl.tokens.default`, unless it is empty.
    public Optional<String> defaultToken() {
        return findUnderAnyName("acl.tokens.default").map(Setting::value).filter(token -> !token.isEmpty());
    }

    /// These settings together with generated ones. The user's settings never contradict the generated ones, except as
    /// described at [#emptied].
    public ExplicitSettings withGenerated(Map<String, JsonNode> generated) {
        Map<String, Setting> settings = new HashMap<>();
        generated.forEach((key, value) -> settings.put(key, generatedSetting(key, value)));
        List<SettingsLayer> all = new ArrayList<>(layers);
        all.addFirst(new SettingsLayer(settings, List.of(), List.of()));
        return new ExplicitSettings(arguments, addressFlags, all, generatedKeys);
    }

    /// As above. The secrets' values aren't included; only [#isGenerated] reports their keys.
    public ExplicitSettings withGenerated(GeneratedConfig generated) {
        List<SettingsLayer> all = withGenerated(generated.settings()).layers;
        return new ExplicitSettings(arguments, addressFlags, all, Set.copyOf(generated.keys()));
    }

    private Setting generatedSetting(String key, JsonNode value) {
        return emptied(key).stream().findFirst().orElse(new Setting(value.asText(), key + " from variables"));
    }

    boolean isGenerated(String key) {
        return generatedKeys.contains(key);
    }

    /// The empty values in files that undo a generated key.
    public List<Setting> emptied(String key) {
        Map<String, Setting> emptied = ofFiles().emptied();
        return KeyNames.thatUnsetIfEmpty(key).stream()
                .filter(emptied::containsKey)
                .map(emptied::get)
                .toList();
    }

    /// Whether an early file has an empty value for a generated key, and no late one has.
    public boolean isEmptiedOnlyEarly(String key) {
        return emptied(key).isEmpty()
                && KeyNames.thatUnsetIfEmpty(key).stream().anyMatch(ofFiles().emptiedEarly()::contains);
    }

    /// How many keys of node metadata are set.
    public long nodeMetaCount() {
        return layers.stream()
                .flatMap(layer -> layer.settings().keySet().stream())
                .filter(key -> key.startsWith("node_meta."))
                .distinct()
                .count();
    }

    /// Whether a flag or key is set to true.
    public boolean isOn(String... names) {
        return find(names).filter(Setting::isTrue).isPresent();
    }

    /// The configuration files that Consul will read, without those that the launcher writes for this start.
    public List<Path> files() {
        return layers.stream().flatMap(layer -> layer.files().stream()).toList();
    }

    /// A key of TLS for one listener, such as `https`. The listener's own key beats the default, and that beats the key
    /// of the layout before Consul 1.12, in whatever file.
    Optional<Setting> findForTls(String listener, String key) {
        return Stream.of("tls." + listener + ".", "tls.defaults.", "")
                .flatMap(section -> find(section + key).stream())
                .findFirst();
    }

    /// The authorities, certificates and keys that are named for TLS, at the top level or since Consul 1.12 below
    /// `tls`.
    public List<String> tlsFiles() {
        return Stream.of("", "tls.defaults.", "tls.https.", "tls.internal_rpc.", "tls.grpc.")
                .flatMap(section -> Stream.of("ca_file", "ca_path", "cert_file", "key_file")
                        .flatMap(key -> value(section + key).stream()))
                .filter(file -> !file.isEmpty())
                .distinct()
                .toList();
    }

    /// Whether the whole configuration could be read. A part that could not be read may set any option.
    public boolean isComplete() {
        return unreadable().isEmpty() && ofFiles().invalidJson().isEmpty();
    }

    /// As [#isComplete], and with a running agent's generated file, which other containers don't see.
    public boolean isWhollyKnown() {
        var generated = arguments.all("config-file").filter(GeneratedFiles::includes);
        return isComplete() && generated.map(Path::of).allMatch(Files::exists);
    }

    public AgentArguments arguments() {
        return arguments;
    }

    public List<Flag> addressFlags() {
        return addressFlags;
    }

    /// The parts that could not be read, and why, except for invalid JSON. They may set any option, and it is left to
    /// Consul to accept or refuse them.
    public List<String> unreadable() {
        return layers.stream().flatMap(layer -> layer.unreadable().stream()).toList();
    }
}

package consul.launcher.agent.command;

import static consul.launcher.testkit.Unchecked.io;

import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.config.Flag;
import consul.launcher.agent.version.ConsulVersion;
import consul.launcher.common.settings.AgentSettings;
import consul.launcher.common.text.WordSplitter;
import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Origin;
import consul.launcher.common.variable.Problem;
import consul.launcher.common.variable.Sourced;
import consul.launcher.host.container.CommandRunner;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.NetworkMode;
import consul.launcher.start.advice.DefinitionCheck;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// A launch as tests describe it: variables, arguments, files, and the instance i-1 at 10.0.0.5 in eu-west-1a.
public final class Draft {

    static final Origin ID = Origin.metadata("EC2 instance-id");
    static final Origin IP = Origin.metadata("EC2 local-ipv4");
    static final Origin REGION = Origin.metadata("EC2 placement/region");
    static final Origin ZONE = Origin.metadata("EC2 placement/availability-zone");

    private final Map<String, String> variables = new LinkedHashMap<>();
    private final List<String> arguments = new ArrayList<>();
    private Diagnostics diagnostics = new Diagnostics();
    private Path directory = Path.of("/nowhere/consul/config");

    /// @param line variables as NAME=VALUE, then `agent`, then arguments. Besides the launcher's variables: `here`,
    ///     the addresses of the network interfaces, the instance's without; `card`, those of network cards;
    ///     `network`, the task's network mode; `version`, Consul's, or `none` where Consul doesn't report it;
    ///     and `data=none` where the data directory is empty
    public static Draft of(String line) {
        Draft draft = new Draft();
        List<String> words = WordSplitter.split(line);
        int agent = words.indexOf("agent");
        for (String word : words.subList(0, agent < 0 ? words.size() : agent)) {
            int equals = word.indexOf('=');
            draft.set(word.substring(0, equals), word.substring(equals + 1));
        }
        return draft.arguments(words.subList(agent < 0 ? words.size() : agent + 1, words.size())
                .toArray(String[]::new));
    }

    Draft set(String name, String value) {
        variables.put(name, value);
        return this;
    }

    Draft arguments(String... words) {
        arguments.addAll(List.of(words));
        return this;
    }

    public Draft file(Path directory, String name, String text) {
        this.directory = directory;
        io(() -> Files.writeString(Files.createDirectories(directory).resolve(name), text));
        return this;
    }

    public ConfiguredAgent definition() {
        diagnostics = new Diagnostics();
        Environment environment = new Environment(variables);
        List<Flag> addressFlags = Stream.of("CONSUL_BIND", "CONSUL_CLIENT")
                .filter(variables::containsKey)
                .map(name -> new Flag(WordSplitter.split(variables.getOrDefault(name, "")), Origin.variable(name)))
                .toList();
        ConfiguredAgent agent = new ConfiguredAgent(
                new AgentSettings(environment),
                ExplicitSettings.read(arguments, addressFlags, directory, environment.get("CONSUL_LOCAL_CONFIG")));
        new DefinitionCheck(agent, diagnostics).run();
        return agent;
    }

    /// What is wrong, whether it stops the launch or not, one line each.
    public List<String> problems() {
        definition();
        return Stream.concat(diagnostics.problems().stream(), diagnostics.faults().stream())
                .map(Problem::line)
                .toList();
    }

    List<Flag> flags() {
        return complete(definition(), identity(variables.getOrDefault("network", "UNKNOWN")));
    }

    List<Flag> complete(ConfiguredAgent definition, Identity identity) {
        List<Flag> directories = List.of(
                Flag.of(Origin.byDefault("CONSUL_DATA_DIR"), "-data-dir=D"),
                Flag.of(Origin.byDefault("CONSUL_CONFIG_DIR"), "-config-dir=C"));
        List<String> here = List.of(variables.getOrDefault("here", "10.0.0.5").split(","));
        List<String> cards = List.of(variables.getOrDefault("card", "none").split(","));
        boolean hasNodeId = !variables.containsKey("data");
        var version = new CommandRunner.Result(0, "Consul v" + variables.getOrDefault("version", "2.1.1"));
        Host host = new Host(
                here::contains,
                cards::contains,
                List.of(variables.getOrDefault("beside", "none").split(","))::contains,
                Host.Network.ORDINARY,
                hasNodeId,
                "host",
                Path.of("/nowhere/consul/data"),
                new Sourced<>(List.of(), Origin.metadata("no search")),
                () -> ConsulVersion.ask(_ -> version));
        return new AgentCommandBuilder(definition, identity, host, diagnostics).build(directories);
    }

    public List<String> warnings() {
        flags();
        return diagnostics.warningLines();
    }

    List<String> notes() {
        flags();
        return diagnostics.notes();
    }

    /// What was said since the last call of [#definition].
    public Diagnostics diagnostics() {
        return diagnostics;
    }

    static List<String> words(List<Flag> flags) {
        return flags.stream().flatMap(flag -> flag.words().stream()).toList();
    }

    /// The words between the two directories and the user's arguments, joined by spaces.
    public String derived() {
        List<String> words = words(flags());
        return String.join(" ", words.subList(2, words.size() - arguments.size()));
    }

    private static Identity identity(String mode) {
        Map<String, Sourced<String>> meta = new LinkedHashMap<>();
        meta.put("availability-zone", new Sourced<>("eu-west-1a", ZONE));
        meta.put("instance-id", new Sourced<>("i-1", ID));
        return new Identity(
                Optional.of(new Sourced<>("i-1", ID)),
                Optional.of(new Sourced<>("10.0.0.5", IP)),
                Optional.of(new Sourced<>("eu-west-1", REGION)),
                meta,
                NetworkMode.valueOf(mode));
    }
}

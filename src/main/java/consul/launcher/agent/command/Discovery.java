package consul.launcher.agent.command;

import consul.launcher.agent.config.ApiExposure;
import consul.launcher.agent.config.ConsulOption;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.config.ExplicitSettings.Setting;
import consul.launcher.agent.config.JoinString;
import consul.launcher.agent.config.TlsConfiguration;
import consul.launcher.common.settings.AgentSettings;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.Variables;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// How an agent finds its cluster, according to the launcher's variables or Consul's own settings.
///
/// @param implied values for the launcher's variables that follow from Consul's own settings. A cluster that was set up
///     without the launcher has its tag in `-retry-join` and its size in `-bootstrap-expect`
/// @param names the host names and addresses that Consul is told to join
/// @param searchesEc2 whether the user's `-retry-join` asks EC2, for whatever tag
/// @param searchesByTag whether Consul itself asks EC2 for the instances with the launcher's tag
/// @param searchesWan whether Consul asks EC2 for the servers of other datacenters
/// @param mayHaveOwnEndpoint whether a cloud auto-join string may have `endpoint=`
/// @param hasOwnPace whether the user sets `retry_interval` or `retry_max`
/// @param guardsApi whether the agent's API may refuse a join: ACLs are on, or it opens only after the join
public record Discovery(
        Map<String, String> implied,
        List<String> names,
        boolean searchesEc2,
        boolean searchesByTag,
        boolean searchesWan,
        boolean mayHaveOwnEndpoint,
        boolean hasOwnPace,
        boolean guardsApi) {

    /// For a command that joins no cluster.
    public static final Discovery NONE = new Discovery(Map.of(), List.of(), false, false, false, false, false, false);

    /// For an agent with this process's working directory.
    ///
    /// @param launcherTag `TAG_KEY` and `TAG_VALUE`, also where they become no flag of this agent
    public static Discovery of(
            ConfiguredAgent agent, Optional<AgentSettings.Tag> launcherTag, Diagnostics diagnostics) {
        return of(agent, Path.of("").toAbsolutePath(), launcherTag, diagnostics);
    }

    /// As above, for an agent with this working directory.
    public static Discovery of(
            ConfiguredAgent agent, Path directory, Optional<AgentSettings.Tag> launcherTag, Diagnostics diagnostics) {
        if (!agent.isClusterMember()) {
            return NONE;
        }
        ExplicitSettings explicit = agent.explicit();
        Map<String, String> implied = new TreeMap<>();
        int servers = explicit.expectedServers().orElse(0);
        if (servers > 0) {
            implied.put(Variables.BOOTSTRAP_EXPECT.name(), Integer.toString(servers));
        }

        int httpsPort = new ApiExposure(explicit).httpsPortOfServer();
        if (agent.isServer() && httpsPort != ConsulApiSettings.HTTPS_PORT) {
            implied.put(Variables.CONSUL_LAUNCHER_HTTPS_PORT.name(), Integer.toString(httpsPort));
        }
        implied.putAll(new TlsConfiguration(explicit, directory).variables(agent.isServer()));
        List<Setting> searches = entries(explicit, agent.variables()).stream()
                .filter(entry -> JoinString.parse(entry.value()).searchesEc2())
                .toList();
        boolean searchesByTag;
        if (launcherTag.isPresent()) {
            searchesByTag = agent.joinsByTag()
                    || searches.stream().anyMatch(search -> tagOf(search).equals(launcherTag));
            if (!searchesByTag) {
                implied.putAll(otherTag(searches, launcherTag.get(), diagnostics));
            }
        } else {
            implied.putAll(tagVariables(searches, diagnostics));
            searchesByTag = implied.containsKey(Variables.TAG_KEY.name());
        }
        boolean hasOwnPace = explicit.has(ConsulOption.RETRY_INTERVAL) || explicit.has(ConsulOption.RETRY_MAX);
        boolean guardsApi = explicit.isOn("acl.enabled")
                || explicit.isOn("auto_encrypt.tls")
                || explicit.isOn("auto_config.enabled");
        List<String> names = entries(explicit, agent.variables()).stream()
                .map(Setting::value)
                .filter(Discovery::isName)
                .toList();
        // Only the list's last entry is known. If that is an address, the WAN join doesn't depend on a search.
        boolean searchesWan = explicit.value(ConsulOption.RETRY_JOIN_WAN)
                .filter(entry -> agent.mayBeServer() && JoinString.parse(entry).searchesEc2())
                .isPresent();
        return new Discovery(
                implied,
                names,
                !searches.isEmpty(),
                searchesByTag,
                searchesWan,
                mayHaveOwnEndpoint(agent),
                hasOwnPace,
                guardsApi);
    }

    private static boolean mayHaveOwnEndpoint(ConfiguredAgent agent) {
        if (agent.explicit().has(ConsulOption.RETRY_JOIN_WAN)) {
            // Only that list's last entry is known.
            return true;
        }
        return entries(agent.explicit(), agent.variables()).stream()
                .anyMatch(entry -> JoinString.parse(entry.value()).hasEndpoint());
    }

    /// Whether the entry is a host name or an address. Consul resolves cloud auto-join strings and templates only in
    /// its own retry-join.
    private static boolean isName(String entry) {
        return entry.matches("[\\w.:\\[\\]-]++");
    }

    /// What the user tells Consul to join.
    private static List<Setting> entries(ExplicitSettings explicit, AgentSettings variables) {
        if (explicit.insteadOf(Variables.CONSUL_RETRY_JOIN).isPresent()) {
            return explicit.retryJoin();
        }
        return variables.retryJoin().stream()
                .map(entry -> new Setting(entry, Variables.CONSUL_RETRY_JOIN.name()))
                .toList();
    }

    /// Recovery must see every instance that may be a server, so the tag of `-retry-join` is used only if all auto-join
    /// strings name the same tag and region.
    private static Map<String, String> tagVariables(List<Setting> searches, Diagnostics diagnostics) {
        if (searches.isEmpty()) {
            return Map.of();
        }
        Setting first = searches.getFirst();
        Optional<AgentSettings.Tag> tag = commonTag(searches);
        Optional<String> region = regionOf(first);
        boolean isOneRegion = searches.stream().allMatch(it -> regionOf(it).equals(region));
        if (tag.isEmpty() || !isOneRegion) {
            diagnostics.warn(
                    "the launcher can't take the servers' tag from " + first.by() + ", since it needs one tag"
                            + " without wildcards in one region. It can't find lost servers or recover a quorum: set TAG_KEY and TAG_VALUE");
            return Map.of();
        }
        diagnostics.note("the servers' tag is " + shown(tag.get()) + ", from " + first.by());
        Map<String, String> variables = new TreeMap<>();
        variables.put(Variables.TAG_KEY.name(), tag.get().key());
        variables.put(Variables.TAG_VALUE.name(), tag.get().value());
        region.ifPresent(name -> variables.put(Variables.AWS_REGION.name(), name));
        return Collections.unmodifiableMap(variables);
    }

    /// The launcher keeps to its own tag, since Consul's may be a wider one, such as that of all ECS instances.
    private static Map<String, String> otherTag(
            List<Setting> searches, AgentSettings.Tag watched, Diagnostics diagnostics) {
        Optional<String> joined = commonTag(searches).map(Discovery::shown);
        if (joined.isEmpty()) {
            return Map.of();
        }
        diagnostics.warn("Consul joins the tag " + joined.get() + " ("
                + searches.getFirst().by() + "), but the"
                + " launcher watches " + shown(watched) + " (TAG_KEY and TAG_VALUE). Rejoin and recovery work only if"
                + " the servers' instances have the latter: name the same tag in both");
        return Map.of(Variables.CONSUL_LAUNCHER_OTHER_TAG.name(), joined.get());
    }

    /// Empty unless all searches name the same tag, without wildcards.
    private static Optional<AgentSettings.Tag> commonTag(List<Setting> searches) {
        var tags = searches.stream().map(Discovery::tagOf).distinct().toList();
        return tags.size() == 1 ? tags.getFirst() : Optional.empty();
    }

    private static String shown(AgentSettings.Tag tag) {
        return tag.key() + "=" + tag.value();
    }

    private static Optional<AgentSettings.Tag> tagOf(Setting search) {
        return JoinString.parse(search.value()).tag();
    }

    private static Optional<String> regionOf(Setting search) {
        return JoinString.parse(search.value()).region();
    }
}

package consul.launcher.agent.command;

import consul.launcher.agent.config.ConsulOption;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.config.ExplicitSettings.Setting;
import consul.launcher.agent.data.ServerMetadata;
import consul.launcher.common.settings.AgentSettings;
import consul.launcher.common.settings.Variables;
import consul.launcher.host.metadata.IdentityField;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The agent as the user has configured it, and what follows from that before any metadata is read.
///
/// @param variables the launcher's variables that become flags
/// @param explicit Consul's own arguments and configuration, which take precedence over the variables
public record ConfiguredAgent(AgentSettings variables, ExplicitSettings explicit) {

    /// A smaller cluster can't survive the loss of a server, and autopilot removes none of its voters.
    public static final int SMALLEST_REDUNDANT_CLUSTER = 3;

    /// Empty if Consul will only print its help.
    public Optional<AgentRole> role() {
        if (explicit.arguments().asksForHelp()) {
            return Optional.empty();
        }
        if (explicit.arguments().isDev()) {
            return Optional.of(AgentRole.DEV);
        }
        Optional<Setting> given = explicit.find(ConsulOption.SERVER);
        boolean server =
                given.isPresent() ? given.get().isTrue() : variables.server().orElse(false);
        return Optional.of(server ? AgentRole.SERVER : AgentRole.CLIENT);
    }

    public boolean isServer() {
        return role().equals(Optional.of(AgentRole.SERVER));
    }

    boolean isClient() {
        return role().equals(Optional.of(AgentRole.CLIENT));
    }

    /// Whether it is a server or a client. Nothing is derived for `-dev` and `-help`.
    public boolean isClusterMember() {
        return isServer() || isClient();
    }

    /// Whether the agent is a server, or may be one because a part of its configuration can't be read.
    public boolean mayBeServer() {
        boolean roleIsSet =
                explicit.has(ConsulOption.SERVER) || variables.server().isPresent();
        return isServer() || (!roleIsSet && !explicit.isComplete());
    }

    /// The expected number of servers; 0 if it isn't known.
    public int clusterSize() {
        return explicit.expectedServers().or(variables::bootstrapExpect).orElse(0);
    }

    /// Whether Consul bootstraps a cluster once `-bootstrap-expect` servers have joined.
    public boolean expectsServers() {
        return isServer() && explicit.bootstrap().isEmpty() && clusterSize() > 0;
    }

    /// Whether any setting tells the agent whom to join.
    public boolean joins() {
        return variables.isSet(Variables.TAG_KEY)
                || variables.isSet(Variables.TAG_VALUE)
                || variables.isSet(Variables.CONSUL_RETRY_JOIN)
                || explicit.has(ConsulOption.RETRY_JOIN)
                || explicit.has("-join", "start_join", "auto_config.server_addresses");
    }

    /// Whether `TAG_KEY` and `TAG_VALUE` become a `-retry-join`.
    boolean joinsByTag() {
        return variables.tag().isPresent() && !explicit.has(ConsulOption.RETRY_JOIN);
    }

    boolean joinsByTagOnly() {
        return joinsByTag() && variables.retryJoin().isEmpty();
    }

    /// Whether this is a client that has no setting to join a server.
    public boolean isAlone() {
        return isClient() && explicit.isComplete() && !joins();
    }

    /// The values to request from the metadata service. If node name and address are both given, nothing is requested:
    /// Consul finds its region itself.
    public Set<IdentityField> wanted() {
        boolean hasNameAndAddress = explicit.has(ConsulOption.NODE) && explicit.has(ConsulOption.ADVERTISE);
        if (!isClusterMember() || hasNameAndAddress) {
            return Set.of();
        }
        return Stream.of(IdentityField.values()).filter(this::isWanted).collect(Collectors.toSet());
    }

    private boolean isWanted(IdentityField field) {
        return switch (field) {
            case NODE_NAME -> isSurelyUnset(ConsulOption.NODE);
            // Which name and address the agent gets is decided by IdentityRule.
            case TASK_NAME, IPV6_ADDRESS -> false;
            case ADDRESS -> isSurelyUnset(ConsulOption.ADVERTISE);
            case REGION -> joinsByTag() && variables.region().isEmpty();
            case NODE_META -> explicit.isComplete();
            case NETWORK_MODE -> isClient() && isSurelyUnset(ConsulOption.CLIENT);
        };
    }

    private boolean isSurelyUnset(ConsulOption option) {
        return explicit.isComplete() && !explicit.has(option);
    }

    /// Whether a variable's value is passed to Consul. It isn't if the user's configuration sets the same key; a note
    /// then names that setting.
    ///
    /// @param key the value's path in Consul's configuration
    public boolean takesFromVariable(String key, String variable, Diagnostics diagnostics) {
        if (!isClusterMember()) {
            return false;
        }
        Optional<Setting> given = explicit.findUnderAnyName(key);
        if (given.isPresent()) {
            diagnostics.note(variable + " not used: " + given.get().overrides());
            return false;
        }
        return true;
    }

    /// Whether the user's configuration sets a key, under any of its names.
    public boolean sets(String key) {
        return explicit.findUnderAnyName(key).isPresent();
    }

    /// Why Consul will refuse to start this server with its data; empty if it won't.
    public Optional<String> refusalToRejoin(Path data, Instant now) {
        if (!isServer()) {
            return Optional.empty();
        }
        return ServerMetadata.refusal(data, explicit.value("server_rejoin_age_max"), now);
    }
}

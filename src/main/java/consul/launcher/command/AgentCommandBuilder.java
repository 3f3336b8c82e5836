package consul.launcher.command;

import consul.launcher.command.ExplicitSettings.Setting;
import consul.launcher.config.AgentSettings;
import consul.launcher.config.IpAddress;
import consul.launcher.config.LeaveMode;
import consul.launcher.config.Origin;
import consul.launcher.config.Sourced;
import consul.launcher.metadata.Identity;
import consul.launcher.metadata.IdentityField;
import consul.launcher.metadata.NetworkMode;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Makes the command line of `consul agent`: the user's arguments, and before them the flags that are derived.
///
/// | derived flag | not if the user sets | from, strongest first |
/// |---|---|---|
/// | `-server` | `server` | `CONSUL_SERVER` |
/// | `-ui` | `ui`, `ui_dir`, `ui_config` | `CONSUL_UI`, default of a server |
/// | `-bootstrap-expect` | `bootstrap_expect`, `bootstrap` | `BOOTSTRAP_EXPECT`, of a server |
/// | `-node` | `node_name` | the agent's data; metadata: instance or task id |
/// | `-node-id` | `node_id`, `disable_host_node_id` | the same, of a client without data |
/// | `-advertise` | `advertise_addr`, `bind_addr` on the host's network | metadata: address |
/// | `-retry-join` | `retry_join` | `TAG_KEY` with `TAG_VALUE`, and `CONSUL_RETRY_JOIN` |
/// | `-retry-interval` | `retry_interval`, `retry_max` | default `2s` where only addresses are joined |
/// | `-client` | `client_addr` | default `0.0.0.0`, but of a client on the host's network |
/// | `-node-meta` | the same key of `node_meta` | metadata |
/// | `-hcl=leave_on_terminate` | `leave_on_terminate` | `CONSUL_LEAVE` |
///
/// The user sets something by the flag itself, or by the key in `CONSUL_LOCAL_CONFIG`, a configuration file or
/// `-hcl`: [ExplicitSettings]. Where one of those can't be read it may set anything, so only variables are passed on.
///
/// What needs no metadata is decided at once. [#wanted] tells what to ask for, and [#complete] is called once with
/// the answer.
public final class AgentCommandBuilder {

    private final AgentSettings settings;
    private final ExplicitSettings explicit;
    private final Diagnostics diagnostics;
    private final AgentRole role;
    /// Whether nothing is derived: for `-dev`, and where Consul will print its help.
    private final boolean plain;

    private final List<Flag> flags = new ArrayList<>();
    private final Optional<Setting> node;
    private final Optional<Setting> advertise;
    private final Optional<Setting> client;
    private final Optional<Setting> retryJoin;

    /// Facts about this machine.
    ///
    /// @param hasAddress whether an address is on one of this network namespace's interfaces
    /// @param hasCard whether that is a network card, as on the host's network
    /// @param hasNodeId whether the data directory has a node id
    /// @param name the host name
    /// @param data the agent's data directory
    /// @param foundServers the addresses that the launcher found by the tag, where Consul can't ask EC2 from here
    public record Host(
            Predicate<String> hasAddress,
            Predicate<String> hasCard,
            boolean hasNodeId,
            String name,
            Path data,
            List<String> foundServers) {}

    /// @param diagnostics gets what is to be said about the command
    public AgentCommandBuilder(AgentSettings settings, ExplicitSettings explicit, Diagnostics diagnostics) {
        this.settings = settings;
        this.explicit = explicit;
        this.diagnostics = diagnostics;
        this.node = explicit.find("-node", "node_name");
        this.advertise = explicit.find("-advertise", "advertise_addr");
        this.client = explicit.find("-client", "client_addr");
        this.retryJoin = explicit.insteadOf(AgentSettings.RETRY_JOIN);
        boolean dev = explicit.arguments().isDev();
        boolean help = explicit.arguments().asksForHelp();
        this.plain = dev || help;
        if (!explicit.isComplete() && !help) {
            diagnostics.warn(String.join("; ", explicit.unreadable())
                    + ". So nothing that may be set there is derived from metadata or by default, such as -node,"
                    + " -advertise and -client: correct it, or give those flags");
        }
        ArgumentCheck.names(explicit.arguments(), diagnostics);
        if (!help) {
            ArgumentCheck.variables(explicit.addressFlags(), diagnostics);
        }
        if (plain) {
            this.role = dev ? AgentRole.DEV : AgentRole.CLIENT;
            if (!settings.names().isEmpty()) {
                diagnostics.note((dev ? "with -dev" : "with -help") + " no flag is derived; not used: "
                        + String.join(", ", settings.names()));
            }
            return;
        }
        settings.faults().stream()
                .filter(fault -> explicit.insteadOf(fault.variable()).isEmpty())
                .forEach(fault -> diagnostics.problems().add(fault.problem()));
        diagnostics.warnings().addAll(settings.warnings());
        ArgumentCheck.syntax(explicit.arguments(), diagnostics);
        warnIfEmpty("-node", node, "its host name");
        warnIfEmpty("-advertise", advertise, "its bind address");
        explicit.find("-bind", "bind_addr")
                .filter(bind -> !Addresses.canBeBound(bind.value()))
                .ifPresent(
                        bind -> diagnostics.warn(bind.by() + " is no IP address, so Consul refuses it; for the one of a"
                                + " network interface, set CONSUL_BIND_INTERFACE to its name"));
        ServerFlags server = new ServerFlags(settings, explicit, diagnostics);
        this.role = server.isServer() ? AgentRole.SERVER : AgentRole.CLIENT;
        flags.addAll(server.flags());
    }

    private void warnIfEmpty(String flag, Optional<Setting> setting, String instead) {
        setting.filter(given -> given.value().isEmpty())
                .ifPresent(given -> diagnostics.warn(given.by() + " is empty, so Consul takes " + instead
                        + "; remove it and " + flag + " is derived"));
    }

    /// Whether nothing is derived: for `-dev`, and where Consul will print its help.
    public boolean isPlain() {
        return plain;
    }

    /// Empty where Consul will print its help and end.
    public Optional<AgentRole> role() {
        return explicit.arguments().asksForHelp() ? Optional.empty() : Optional.of(role);
    }

    /// Why Consul 1.15.3 or newer will refuse to start this server with its data; empty if it won't.
    ///
    /// @param configured the data directory that the launcher gives it, unless it has another one
    public Optional<String> refusalToRejoin(Path configured, Instant now) {
        if (role != AgentRole.SERVER) {
            return Optional.empty();
        }
        Path data = explicit.dataDirectory()
                .filter(value -> !value.toString().isEmpty())
                .orElse(configured);
        return ServerMetadata.refusal(
                data, explicit.find("server_rejoin_age_max").map(Setting::value), now);
    }

    /// Whether this is a client that is told of no server.
    public boolean isAlone() {
        return role == AgentRole.CLIENT && !plain && explicit.isComplete() && !explicit.joins(settings);
    }

    /// Whether a secret of the variables reaches Consul. If the user's arguments or configuration set it, a note says
    /// where.
    ///
    /// @param key as [Secret] has it
    public boolean passesSecret(String key, String variable) {
        Optional<Setting> given = plain ? Optional.empty() : explicit.findSecret(key);
        given.ifPresent(setting -> diagnostics.note(variable + " not used: " + setting.by()));
        return !plain && given.isEmpty();
    }

    /// What must still be asked. Nothing where the name and the address are given: what else could be known isn't
    /// worth a call, since Consul finds its region itself.
    public Set<IdentityField> wanted() {
        return plain || (node.isPresent() && advertise.isPresent())
                ? Set.of()
                : Stream.of(IdentityField.values()).filter(this::isWanted).collect(Collectors.toSet());
    }

    private boolean isWanted(IdentityField field) {
        boolean complete = explicit.isComplete();
        boolean isClient = role == AgentRole.CLIENT;
        return switch (field) {
            case NODE_NAME -> complete && node.isEmpty();
            // Each task of an instance may have a client. A server is found by its instance's id: recovery.
            case TASK_NAME -> complete && node.isEmpty() && isClient;
            case ADDRESS -> complete && advertise.isEmpty();
            case REGION ->
                retryJoin.isEmpty()
                        && settings.tag().isPresent()
                        && settings.region().isEmpty();
            case NODE_META -> complete;
            case NETWORK_MODE -> complete && client.isEmpty() && isClient;
        };
    }

    /// The flags of the whole command in their order, the user's last, with what was found out about this instance.
    ///
    /// @param directories `-data-dir=…` and `-config-dir=…`
    /// @param withheld which of them is not passed, by its name, and why
    public List<Flag> complete(List<Flag> directories, Map<String, String> withheld, Identity identity, Host host) {
        List<Flag> all = new ArrayList<>();
        for (Flag directory : directories) {
            String name = directory.words().getFirst().replaceFirst("=.*", "");
            if (withheld.containsKey(name)) {
                diagnostics.note(name + " not passed, since this agent can do without: " + withheld.get(name));
            } else {
                all.add(directory);
            }
        }
        if (!plain) {
            String advertised = advertise.map(Setting::value).orElse("");
            if (explicit.isComplete()) {
                node(identity, host);
                advertised = advertise(identity, host.hasAddress());
            }
            flags.addAll(new JoinFlags(settings, explicit, identity, diagnostics)
                    .derive(role, advertised, host.foundServers()));
            if (explicit.isComplete()) {
                client(identity.networkMode(), host.hasCard().test(advertised));
                nodeMeta(identity);
            }
            leaveOnTerminate();
        }
        all.addAll(explicit.addressFlags());
        all.addAll(flags);
        all.addAll(explicit.arguments().asFlags());
        return all;
    }

    private void pass(Origin origin, String... words) {
        flags.add(Flag.of(origin, words));
    }

    /// Whether the user set what would be derived; then a note says by what.
    private boolean loses(String derived, Optional<Setting> to) {
        to.ifPresent(setting -> diagnostics.note(derived + " not passed: " + setting.by()));
        return to.isPresent();
    }

    private void node(Identity identity, Host host) {
        KeptIdentity keeper = new KeptIdentity(explicit, identity, host.data(), diagnostics);
        Optional<Sourced<String>> kept =
                role == AgentRole.SERVER ? keeper.ofServer(host.name()) : keeper.ofClient(host.name());
        if (kept.isPresent()) {
            pass(kept.get().origin(), "-node=" + kept.get().value());
            return;
        }
        if (loses("-node from metadata", node)) {
            return;
        }
        if (identity.nodeName().isEmpty()) {
            diagnostics.note("-node not passed: no source knows this instance's name, so Consul takes its host name");
            return;
        }
        Sourced<String> name = identity.nodeName().get();
        pass(name.origin(), "-node=" + name.value());
        // Consul makes up a new id where it has no data, and refuses it for as long as it takes the node of the same
        // name for alive. A server's is its vote, which it must not have without its data.
        if (role == AgentRole.CLIENT
                && !host.hasNodeId()
                && explicit.find("-node-id", "node_id", "-disable-host-node-id", "disable_host_node_id")
                        .isEmpty()) {
            pass(name.origin(), "-node-id=" + nodeId(name.value()));
        }
    }

    /// A UUID of the hexadecimal digits of an instance's or a task's id, repeated until there are enough.
    static String nodeId(String name) {
        return name.replaceFirst("^i-", "")
                .replace("-", "")
                .repeat(32)
                .replaceFirst("(.{8})(.{4})(.{4})(.{4})(.{12}).*", "$1-$2-$3-$4-$5");
    }

    /// @return the address that others know this agent by, or a template for it; empty if Consul chooses one
    private String advertise(Identity identity, Predicate<String> isHere) {
        if (loses("-advertise from metadata", advertise)) {
            return advertise.get().value();
        }
        Optional<Setting> bind =
                explicit.find("-bind", "bind_addr").filter(given -> Addresses.isReachable(given.value()));
        if (identity.address().isEmpty()) {
            diagnostics.note("-advertise not passed: no source knows this instance's address, so Consul chooses one");
            return bind.map(Setting::value).orElse("");
        }
        String address = identity.address().get().value();
        // On the host's network nothing listens at another address than the one that is bound. Elsewhere that is the
        // container's own, which other hosts don't reach.
        boolean here = isHere.test(address);
        if (bind.isPresent() && here) {
            diagnostics.note("-advertise from metadata not passed: Consul advertises its bind address, "
                    + bind.get().by());
            warnOfTag(address, bind.get());
            return bind.get().value();
        }
        if (!here && !settings.ecsTask()) {
            // ECS keeps two tasks from having the same ports of an instance.
            diagnostics.warn("the instance's address " + address + " is on no network interface here, as in a container"
                    + " on a bridge: one agent of an instance can run so, with its ports published; run it on the"
                    + " host's network (--network host), or give each of several -node= and -advertise= of its own");
        }
        pass(identity.address().get().origin(), "-advertise=" + address);
        return address;
    }

    /// go-discover takes the instance's first private IPv4 address (or its IPv6 addresses).
    private void warnOfTag(String address, Setting bound) {
        if (role == AgentRole.SERVER
                && retryJoin.isEmpty()
                && settings.tag().isPresent()
                && settings.retryJoin().isEmpty()
                && IpAddress.parse(bound.value()).isPresent()
                && !bound.value().equals(address)) {
            diagnostics.warn("TAG_KEY and TAG_VALUE lead other agents to " + address
                    + ", the instance's first address, where this server doesn't listen (" + bound.by()
                    + "): bind to that, or give what leads to the servers in " + AgentSettings.RETRY_JOIN);
        }
    }

    /// @param onCard whether the agent is known by the address of a network card
    private void client(NetworkMode network, boolean onCard) {
        if (loses("-client=0.0.0.0 by default", client)) {
            return;
        }
        // With host networking a client's API would be open on the instance's address.
        boolean unknown = network == NetworkMode.UNKNOWN;
        if (role == AgentRole.CLIENT && (network == NetworkMode.HOST || (unknown && onCard))) {
            diagnostics.note("-client not passed: with host networking a client's API stays on 127.0.0.1");
            return;
        }
        if (role == AgentRole.CLIENT && settings.ecsTask() && unknown) {
            diagnostics.warn("-client=0.0.0.0, though whether this task uses host networking isn't known; give"
                    + " -client=127.0.0.1 if it does");
        }
        pass(Origin.byDefault("every interface of the container"), "-client=0.0.0.0");
    }

    private void nodeMeta(Identity identity) {
        identity.nodeMeta().forEach((key, value) -> {
            if (!loses("-node-meta=" + key + " from metadata", explicit.find("node_meta." + key))) {
                pass(value.origin(), "-node-meta=" + key + ":" + value.value());
            }
        });
    }

    /// Consul itself leaves on SIGTERM as a client and stays a member as a server. There is no flag for the other.
    private void leaveOnTerminate() {
        boolean leaves = settings.leave() == LeaveMode.ALWAYS;
        boolean leavesAnyway = role == AgentRole.CLIENT;
        if (settings.leave() == LeaveMode.AUTO || (explicit.isComplete() && leaves == leavesAnyway)) {
            return;
        }
        Optional<Setting> given = explicit.find("leave_on_terminate");
        if (given.isPresent()) {
            diagnostics.note(
                    AgentSettings.LEAVE + " not passed on: " + given.get().by());
        } else {
            pass(Origin.variable(AgentSettings.LEAVE), "-hcl=leave_on_terminate=" + leaves);
        }
    }
}

package consul.launcher.start.context;

import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.command.Discovery;
import consul.launcher.agent.config.Addresses;
import consul.launcher.agent.config.ConsulOption;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.StoredNode;
import consul.launcher.common.log.Docs;
import consul.launcher.common.settings.MetadataSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.text.IpAddress;
import consul.launcher.common.variable.Sourced;
import consul.launcher.host.container.NetworkInterfaces;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.IdentityField;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.host.metadata.MetadataEndpoint;
import consul.launcher.host.metadata.TerminationNotices;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Decides whose name and address an agent gets: its EC2 instance's, its ECS task's, or those that Consul chooses. Only
/// an agent that stands for its instance gets the instance's. The start, the supervising launcher and `doctor` all ask
/// here. The manual has the same rule as a table, in guide.md under "Name and address".
///
/// @param explicit the agent's arguments and configuration
/// @param data the agent's data directory
public record IdentityRule(
        LauncherContext context,
        IdentityLookup metadata,
        Optional<AgentRole> role,
        ExplicitSettings explicit,
        Discovery discovery,
        Path data) {

    private static final String IN_POD = "this pod doesn't have its node's address";

    /// The result of the rule.
    public sealed interface Choice {}

    /// The identity has what was wanted, unless `CONSUL_METADATA` is `none`.
    public record FromMetadata(Identity identity, Optional<String> warning) implements Choice {

        FromMetadata(Identity identity) {
            this(identity, Optional.empty());
        }
    }

    /// Consul chooses name and address, as with the official script.
    ///
    /// @param identity has at most a region
    /// @param remedy how the agent gets its instance's identity, if the user probably expects that
    public record LeftToConsul(Identity identity, String reason, Optional<String> remedy) implements Choice {}

    /// The agent stands for its instance, and the metadata service didn't answer. It must not start under another name.
    public record Unanswered(IdentityLookup.NotFound failure) implements Choice {}

    public Choice choose(Set<IdentityField> wanted) {
        boolean wantsTaskName = wanted.contains(IdentityField.NODE_NAME) && prefersTaskName();
        Choice choice = ask(settings(), wantsTaskName ? with(wanted, IdentityField.TASK_NAME) : wanted);
        if (choice instanceof FromMetadata found && prefersIpv6(found.identity())) {
            return askForIpv6(found.identity());
        }
        return choice;
    }

    /// For an agent whose flags need nothing from EC2: asks for its instance's id, with one attempt for each request,
    /// since this may not be EC2. Empty if that id is known, or EC2 may not be asked.
    public Optional<Choice> findInstanceOnce(Identity known) {
        MetadataSettings settings = settings();
        if (known.instanceId().isPresent() || !TerminationNotices.isPossible(settings)) {
            return Optional.empty();
        }
        return Optional.of(ask(settings.tryingOnce(), Set.of(IdentityField.NODE_NAME, IdentityField.NODE_META)));
    }

    /// Whether this machine is known to be on AWS without an answer of the metadata service. A tag doesn't show that,
    /// since a machine elsewhere may join servers on AWS.
    public boolean isOnAws() {
        return signs().areInVariables() || signs().areInDmiData() || hasDataOfInstance();
    }

    /// Where nothing speaks of AWS, as on a laptop, the launcher doesn't wait for a silent address.
    private MetadataSettings settings() {
        MetadataSettings settings = context.settings().metadata();
        boolean isPatient = !TerminationNotices.isPossible(settings)
                || isOnAws()
                || signs().areInJoin()
                || signs().askForPatience();
        return isPatient ? settings : settings.probingFirst();
    }

    /// Consul advertises IPv6 if it is bound to `::`.
    private boolean prefersIpv6(Identity identity) {
        boolean hasIpv4 = identity.address()
                .filter(address -> !address.value().contains(":"))
                .isPresent();
        String bind = explicit.value(ConsulOption.BIND).orElse("");
        String gossipBind = explicit.value("-serf-lan-bind", "serf_lan").orElse(bind);
        return hasIpv4 && Addresses.isAnyIpv6(bind) && Addresses.isAnyIpv6(gossipBind);
    }

    private Choice askForIpv6(Identity withIpv4) {
        Set<IdentityField> wanted = Set.of(IdentityField.ADDRESS, IdentityField.IPV6_ADDRESS);
        return switch (metadata.find(context.settings().metadata(), wanted)) {
            case IdentityLookup.Found(Identity found) ->
                chooseAddress(withIpv4, found.address().orElseThrow());
            case IdentityLookup.NotFound failure -> new Unanswered(failure);
        };
    }

    /// The IPv6 address counts only if it is on an interface here, which it isn't behind a bridge or without DHCPv6.
    ///
    /// @param preferred the IPv4 address again, if the metadata has no other
    private Choice chooseAddress(Identity withIpv4, Sourced<String> preferred) {
        String ipv4 = withIpv4.address().orElseThrow().value();
        if (preferred.value().equals(ipv4) || !NetworkInterfaces.has(preferred.value())) {
            return new FromMetadata(withIpv4);
        }
        Optional<String> reason = reasonForIpv4(withIpv4, preferred.value());
        if (reason.isEmpty()) {
            return new FromMetadata(withIpv4.withIpv6(preferred));
        }
        String warning = "this agent is bound to ::, but advertises " + ipv4 + ", which agents without IPv4 can't reach"
                + " (" + reason.get() + "): to give -advertise=" + preferred.value() + " safely, follow "
                + Docs.page("internals/identity.md") + "#from-ipv4-to-ipv6";
        return new FromMetadata(withIpv4, Optional.of(warning));
    }

    /// A member that returns at another address can lose serf's name conflict, which ends its gossip.
    /// A client that doesn't leave may still be a member at its IPv4 address, even if its data doesn't show that.
    private Optional<String> reasonForIpv4(Identity withIpv4, String ipv6) {
        String ipv4 = withIpv4.address().orElseThrow().value();
        List<String> names = new ArrayList<>(List.of(nameWithoutMetadata()));
        withIpv4.nodeName().ifPresent(name -> names.add(name.value()));
        if (stored().wasServerAt(ipv4) || stored().isStillMemberAt(names, ipv4)) {
            return Optional.of("its data has that address");
        }
        boolean clientStays = !isServer() && context.settings().agent().leave().keepsClientAsMember();
        if (clientStays && !stored().isStillMemberAt(names, ipv6)) {
            return Optional.of("by " + Variables.CONSUL_LEAVE + " it doesn't leave when it stops");
        }
        return Optional.empty();
    }

    private boolean isServer() {
        return role.equals(Optional.of(AgentRole.SERVER));
    }

    /// Several tasks in awsvpc mode share an instance. Only a server with a tag or a hook is known by that instance.
    private boolean prefersTaskName() {
        Settings cluster = context.settings().with(discovery.implied());
        boolean needsInstance =
                cluster.agent().tag().isPresent() || cluster.hooks().areSet();
        return !isServer() || !needsInstance;
    }

    private Choice ask(MetadataSettings settings, Set<IdentityField> wanted) {
        if (!wanted.isEmpty() && isPod(settings) && !hasDataOfInstance()) {
            return askInPod(settings, wanted);
        }
        return switch (metadata.find(settings, wanted)) {
            case IdentityLookup.Found(Identity found) -> new FromMetadata(found);
            case IdentityLookup.NotFound failure -> withoutAnswer(failure);
        };
    }

    private Choice withoutAnswer(IdentityLookup.NotFound failure) {
        if (signs().areInVariables() || signs().areInJoin() || hasDataOfInstance()) {
            return new Unanswered(failure);
        }
        if (!signs().areInDmiData()) {
            String reason = "there is no sign of AWS, and no metadata service answers";
            return new LeftToConsul(Identity.unknown(), reason, Optional.empty());
        }
        if (failure.isClosed()) {
            String reason = "EC2's metadata service is closed to this container";
            return new LeftToConsul(
                    Identity.unknown(), reason, failure.remedies().stream().findFirst());
        }
        return new Unanswered(failure);
    }

    private boolean isPod(MetadataSettings settings) {
        return context.settings().environment().has(Variables.KUBERNETES_SERVICE_HOST)
                && settings.mode() == MetadataSettings.Mode.AUTO
                && settings.ecsEndpoint().isEmpty();
    }

    /// A pod stands for its instance if it has the instance's address, as with `hostNetwork`.
    private Choice askInPod(MetadataSettings settings, Set<IdentityField> wanted) {
        boolean hasHostNetwork = NetworkInterfaces.areOfHost(context.proc().resolveSibling("sys"));
        // The service's IPv6 address is silent unless it was turned on.
        boolean isPatient = hasHostNetwork || !MetadataEndpoint.isChosenByRoute(settings);
        boolean mayStandForInstance = hasHostNetwork || remedyForHostPorts().isPresent();
        MetadataSettings asking = mayStandForInstance ? settings : settings.tryingOnce();
        return switch (findUnlessClosed(
                isPatient ? asking : asking.probingFirst(), with(wanted, IdentityField.ADDRESS))) {
            case IdentityLookup.Found(Identity found)
            when !hasAddressOf(found) -> new LeftToConsul(found.onlyRegion(), IN_POD, Optional.empty());
            case IdentityLookup.Found(Identity found) ->
                new FromMetadata(wanted.contains(IdentityField.ADDRESS) ? found : found.withoutAddress());
            case IdentityLookup.NotFound failure when hasHostNetwork && !failure.isClosed() -> withoutAnswer(failure);
            case IdentityLookup.NotFound _ ->
                new LeftToConsul(Identity.unknown(), "this pod gets no metadata", remedyForHostPorts());
        };
    }

    /// A pod that advertises another's address probably has host ports, and with metadata would get its node's name.
    private Optional<String> remedyForHostPorts() {
        return explicit.value(ConsulOption.ADVERTISE)
                .filter(address -> IpAddress.parse(address).isPresent())
                .filter(address -> !NetworkInterfaces.has(address))
                .map(_ -> "set CONSUL_METADATA=ec2, so that this pod always has its instance's name");
    }

    /// Metadata is closed to many pods, whose start shouldn't wait for further attempts.
    private IdentityLookup.Result findUnlessClosed(MetadataSettings settings, Set<IdentityField> wanted) {
        IdentityLookup.Result first = metadata.find(settings.tryingOnce(), wanted);
        boolean mayPass = first instanceof IdentityLookup.NotFound failure && !failure.isClosed();
        return mayPass && settings.attempts() > 1 ? metadata.find(settings, wanted) : first;
    }

    /// Whether the instance's address is on an interface here. A pod with host ports counts too: it is told to
    /// advertise that address, or did so when it last ran.
    private boolean hasAddressOf(Identity instance) {
        String address = instance.address().map(Sourced::value).orElse("");
        Optional<InetAddress> parsed = IpAddress.parse(address);
        if (parsed.isEmpty()) {
            return false;
        }
        return NetworkInterfaces.has(address)
                || explicit.value(ConsulOption.ADVERTISE)
                        .flatMap(IpAddress::parse)
                        .equals(parsed)
                || stored().wasAt(nameWithoutMetadata(), parsed.get());
    }

    /// Whether the agent stood for an instance when it last ran.
    private boolean hasDataOfInstance() {
        return Files.exists(data.resolve(LauncherFiles.OWNER))
                || stored().mayBeNamedAfterInstance(nameWithoutMetadata());
    }

    private String nameWithoutMetadata() {
        return explicit.value(ConsulOption.NODE).filter(name -> !name.isEmpty()).orElseGet(context::hostName);
    }

    private StoredNode stored() {
        return new StoredNode(data, Optional.empty());
    }

    private AwsSigns signs() {
        return new AwsSigns(context, discovery);
    }

    private static Set<IdentityField> with(Set<IdentityField> fields, IdentityField more) {
        Set<IdentityField> all = new HashSet<>(fields);
        all.add(more);
        return all;
    }
}

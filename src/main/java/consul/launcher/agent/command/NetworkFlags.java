package consul.launcher.agent.command;

import consul.launcher.agent.config.Addresses;
import consul.launcher.agent.config.ApiExposure;
import consul.launcher.agent.config.ConsulOption;
import consul.launcher.agent.config.ExplicitSettings.Setting;
import consul.launcher.agent.config.Flag;
import consul.launcher.agent.data.StoredNode;
import consul.launcher.common.log.Docs;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.text.IpAddress;
import consul.launcher.common.variable.Origin;
import consul.launcher.common.variable.Problem;
import consul.launcher.common.variable.Sourced;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.NetworkMode;
import java.util.List;
import java.util.Optional;

/// Derives `-advertise` and `-client`.
record NetworkFlags(ConfiguredAgent agent, Identity identity, Host host, Diagnostics diagnostics) {

    /// The address that others know this agent by, or a template for it; empty if the launcher doesn't know it.
    String advertisedAddress() {
        Optional<Setting> given = agent.explicit().find(ConsulOption.ADVERTISE);
        if (given.isPresent()) {
            return given.get().value();
        }
        if (!agent.explicit().isComplete()) {
            return "";
        }
        Optional<Setting> bind = advertisedBind();
        if (bind.isPresent()) {
            return bind.get().value();
        }
        return identity.address().map(Sourced::value).orElse("");
    }

    /// The bind address, if Consul should advertise it. With host networking the agent listens at no other address. In
    /// bridge mode other hosts reach the agent by its published ports, so the instance's address is advertised. But
    /// no published port leads to loopback, or to a second network of the container.
    private Optional<Setting> advertisedBind() {
        Optional<Setting> bind = agent.explicit().find(ConsulOption.BIND);
        if (bind.isPresent() && Addresses.isLoopback(bind.get().value())) {
            return bind.filter(setting -> !isInstanceAddress(setting.value()));
        }
        return bind.filter(setting -> Addresses.isReachable(setting.value()))
                .filter(setting -> !isOnBridge() || isInSecondNetwork(setting.value()));
    }

    /// A server that has been in a cluster with its instance's address keeps that, as a single server may have.
    private boolean isInSecondNetwork(String bind) {
        if (!host.isBesideRouteToHost().test(Addresses.interfaceOf(bind).orElse(bind))) {
            return false;
        }
        var stored = new StoredNode(host.data(), agent.explicit().value(ConsulOption.NODE_ID));
        return !stored.wasServerAt(identity.address().orElseThrow().value()) || !stored.hasBeenInCluster();
    }

    private boolean isInstanceAddress(String address) {
        return identity.address().map(Sourced::value).equals(Optional.of(address));
    }

    private boolean isOnBridge() {
        Optional<Sourced<String>> address = identity.address();
        return address.isPresent() && !host.hasAddress().test(address.get().value());
    }

    List<Flag> advertise() {
        if (identity.address().isEmpty()) {
            return List.of();
        }
        Sourced<String> address = identity.address().get();
        Optional<Setting> bind = advertisedBind();
        if (bind.isPresent()) {
            diagnostics.note("-advertise from metadata not passed: Consul advertises its bind address, "
                    + bind.get().by());
            warnIfTagLeadsElsewhere(address.value(), bind.get());
            warnIfNameMayBeShared(address.value(), bind.get());
            return List.of();
        }
        if (mayShareInstance()) {
            diagnostics.warn(isNotHere(address.value()) + ", as in a container on a bridge: that works for only one"
                    + " agent per instance, with its ports published; use host networking (--network host), or give"
                    + " each agent its own -node= and -advertise=; in an overlay network, set CONSUL_METADATA=none");
        }
        return List.of(Flag.of(address.origin(), "-advertise=" + address.value()));
    }

    /// False for an ECS task, since ECS never maps the same host port to two tasks.
    private boolean mayShareInstance() {
        return isOnBridge() && !agent.variables().ecsTask();
    }

    private static String isNotHere(String address) {
        return "the instance's address " + address + " is on no network interface here";
    }

    /// In an overlay network each agent has its own address, but all agents of an instance get the same name.
    private void warnIfNameMayBeShared(String address, Setting bind) {
        boolean isInOverlay = mayShareInstance() && !Addresses.isLoopback(bind.value());
        if (isInOverlay && !agent.explicit().has(ConsulOption.NODE)) {
            diagnostics.warn(isNotHere(address) + ", as in an overlay network, but a new agent is named after its"
                    + " instance: that works for only one agent per instance; set CONSUL_METADATA=none, or give each"
                    + " agent its own -node=");
        }
    }

    /// A search by tag finds the instance's first private IPv4 address, or its IPv6 addresses.
    private void warnIfTagLeadsElsewhere(String address, Setting bind) {
        boolean bindsElsewhere =
                IpAddress.parse(bind.value()).isPresent() && !bind.value().equals(address);
        if (agent.isServer() && agent.joinsByTagOnly() && bindsElsewhere) {
            diagnostics.warn("TAG_KEY and TAG_VALUE lead other agents to " + address
                    + ", the instance's first address, where this server doesn't listen (" + bind.by()
                    + "): bind to that address, or list the servers' addresses in " + Variables.CONSUL_RETRY_JOIN);
        }
    }

    List<Flag> client() {
        Optional<String> closed = networkReasonForLoopback();
        if (closed.isPresent()) {
            diagnostics.note("-client not passed: " + closed.get());
            return List.of();
        }
        Optional<Problem> reason = api().reasonForLoopback();
        if (reason.isPresent()) {
            warnOfLoopback(reason.get());
            return List.of();
        }
        if (agent.isClient() && agent.variables().ecsTask() && identity.networkMode() == NetworkMode.UNKNOWN) {
            diagnostics.warn("-client=0.0.0.0, though whether this task uses host networking isn't known; give"
                    + " -client=127.0.0.1 if it does");
        }
        String scope = reachesHostInterfaces() ? "every interface of the instance" : "every interface of the container";
        return List.of(Flag.of(Origin.byDefault(scope), "-client=0.0.0.0"));
    }

    /// With host networking, 0.0.0.0 opens the API at all of the host's addresses. Only a server on AWS needs that,
    /// since the other servers' launchers ask it.
    private Optional<String> networkReasonForLoopback() {
        if (host.network() == Host.Network.UNKNOWN_HOST) {
            return Optional.of(
                    "with host networking and no metadata the API stays on 127.0.0.1; CONSUL_CLIENT opens it");
        }
        if (agent.isClient() && usesHostNetwork()) {
            return Optional.of("with host networking a client's API stays on 127.0.0.1");
        }
        return Optional.empty();
    }

    private void warnOfLoopback(Problem reason) {
        diagnostics.warn("-client=0.0.0.0 not passed, so each listener without its own address stays on 127.0.0.1: "
                + reason.line());
    }

    /// With host networking and in awsvpc mode no port mapping stands between the API and the network.
    void warnOfOpenApi() {
        ApiExposure api = api();
        boolean isClosed = networkReasonForLoopback().isPresent()
                || api.reasonForLoopback().isPresent();
        String derivedClient = isClosed ? ApiExposure.LOOPBACK : "0.0.0.0";
        if (!api.listensOnNetwork(derivedClient)) {
            return;
        }
        api.commandsWithoutToken().ifPresent(this::warnOfCommands);
        if (reachesHostInterfaces() && api.listensEverywhere(derivedClient)) {
            api.missingProtection().ifPresent(this::warnOfOpenInstance);
        }
        if (agent.isClient() && identity.networkMode() == NetworkMode.AWSVPC) {
            api.accessWithoutToken().ifPresent(this::warnOfOpenSidecar);
        }
    }

    private void warnOfCommands(String cause) {
        diagnostics.warn(cause + ", so whoever reaches the API at the address that you gave can run commands here:"
                + " use enable_local_script_checks instead");
    }

    private void warnOfOpenInstance(String cause) {
        diagnostics.warn("with host networking the HTTP API is open on every interface of the instance, and " + cause
                + ", so whoever reaches it can read and change everything: restrict its port by security group,"
                + " and enable ACLs with default_policy deny (" + Docs.page("acl.md") + ")");
    }

    private void warnOfOpenSidecar(String cause) {
        diagnostics.warn("this client's HTTP API is open at the task's address, and " + cause
                + ", so whoever reaches it needs no token: set CONSUL_CLIENT=127.0.0.1, which the task's containers"
                + " share, or restrict its port by security group");
    }

    private ApiExposure api() {
        return new ApiExposure(agent.explicit());
    }

    /// Whether 0.0.0.0 stands for the host's interfaces, and not for the container's.
    private boolean reachesHostInterfaces() {
        return usesHostNetwork() || host.network() != Host.Network.ORDINARY;
    }

    private boolean usesHostNetwork() {
        if (identity.networkMode() == NetworkMode.UNKNOWN) {
            return host.isOnPhysicalInterface().test(advertisedAddress());
        }
        return identity.networkMode() == NetworkMode.HOST;
    }
}

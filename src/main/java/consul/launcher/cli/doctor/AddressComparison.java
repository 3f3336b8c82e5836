package consul.launcher.cli.doctor;

import static consul.launcher.cli.doctor.MoveFindings.difference;
import static consul.launcher.cli.doctor.MoveFindings.give;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.RunningConfig;
import consul.launcher.agent.config.Addresses;
import consul.launcher.agent.config.ConsulOption;
import consul.launcher.common.text.IpAddress;
import consul.launcher.common.variable.Problem;
import consul.launcher.host.container.NetworkInterfaces;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// Compares where a running agent is reached with where it would be reached by a launch plan: by other agents, and by
/// applications.
record AddressComparison(
        RunningConfig running, PlannedSettings planned, NetworkInterfaces interfaces, MoveFindings findings) {

    private static final String UNIX = "unix://";

    void run() {
        Member member = running.self().member();
        compareAdvertised(member.address());
        comparePort("the gossip port is", member.port(), "serf_lan");
        if (planned.isServer()) {
            member.rpcPort().ifPresent(port -> comparePort("the RPC port is", port, "server"));
        }
        compareListener("the HTTP API", "http");
        compareListener("HTTPS", "https");
        compareListener("DNS", "dns");
        compareJoin();
    }

    private void compareAdvertised(String now) {
        List<String> candidates = plannedAdvertised();
        if (candidates.isEmpty()) {
            findings.notCompared().add("the advertised address, which Consul chooses at its start");
        } else if (!normalized(candidates).equals(normalized(List.of(now)))) {
            String then = candidates.size() == 1
                    ? candidates.getFirst()
                    : "unclear, since Consul doesn't choose among " + String.join(", ", candidates);
            reportOfMember(difference("the advertised address is", now, then, toKeepAdvertised(now, candidates)));
        }
    }

    /// The addresses among which Consul would have to choose; none if they aren't known.
    private List<String> plannedAdvertised() {
        String address = planned.withFlags()
                .value(ConsulOption.ADVERTISE)
                .filter(given -> !given.isBlank())
                .or(() -> planned.withFlags().value(ConsulOption.BIND))
                .orElse("");
        if (Addresses.isAnyIpv6(address)) {
            return publicIpv6Addresses();
        }
        return address.isBlank() || isEveryAddress(address)
                ? privateAddresses()
                : resolve(address).stream().toList();
    }

    /// A container's own address must not become a flag, since the next container has another one.
    private String toKeepAdvertised(String now, List<String> candidates) {
        boolean isFromMetadata = !planned.withGenerated().has(ConsulOption.ADVERTISE);
        if (isFromMetadata && NetworkInterfaces.has(now) && candidates.stream().noneMatch(NetworkInterfaces::has)) {
            return "for a task in awsvpc mode, run doctor with the old container's ECS_CONTAINER_METADATA_URI_V4."
                    + " Otherwise set CONSUL_METADATA=none, and the agent keeps advertising its container's address";
        }
        return give("-advertise=" + now);
    }

    /// With `-bind=::`, Consul advertises one of them. They are in 2000::/3.
    private static List<String> publicIpv6Addresses() {
        return NetworkInterfaces.addresses().stream()
                .filter(address -> address instanceof Inet6Address && (address.getAddress()[0] & 0xe0) == 0x20)
                .map(address -> NetworkInterfaces.shortened((Inet6Address) address))
                .toList();
    }

    /// Consul advertises one of them if it is told no address.
    private static List<String> privateAddresses() {
        return NetworkInterfaces.addresses().stream()
                .filter(address -> address instanceof Inet4Address && address.isSiteLocalAddress())
                .map(InetAddress::getHostAddress)
                .toList();
    }

    private void comparePort(String subject, int now, String name) {
        if (planned.port(name) != now) {
            reportOfMember(difference(subject, now, planned.port(name), give(portFlag(name, now))));
        }
    }

    /// Raft knows a server by its address too.
    private void reportOfMember(Problem difference) {
        (running.self().server() ? findings.losses() : findings.changes()).add(difference);
    }

    private void compareListener(String label, String name) {
        List<String> now = running.listeners().getOrDefault(name, List.of());
        int port = planned.port(name);
        List<String> then = new ArrayList<>();
        for (String address : port > 0 ? planned.addresses(name) : List.<String>of()) {
            Optional<String> resolved = resolve(address);
            if (resolved.isEmpty()) {
                findings.notCompared().add("the addresses of " + label + ", whose template only Consul resolves");
                return;
            }
            then.add(address.startsWith(UNIX) ? address : Member.hostAndPort(resolved.get(), port));
        }
        boolean hostsDiffer = !normalized(hostsOf(now)).equals(normalized(hostsOf(then)));
        if (hostsDiffer || running.port(name).filter(own -> own != port).isPresent()) {
            findings.changes().add(difference(label + " is", shown(now), shown(then), toKeep(name, now)));
        }
    }

    private String toKeep(String name, List<String> now) {
        if (now.isEmpty()) {
            return give(portFlag(name, -1));
        }
        List<String> flags = new ArrayList<>();
        running.port(name)
                .filter(port -> port != planned.port(name))
                .ifPresent(port -> flags.add(portFlag(name, port)));
        List<String> hosts = hostsOf(now);
        List<String> plannedHosts = planned.addresses(name).stream()
                .flatMap(address -> resolve(address).stream())
                .toList();
        if (!normalized(hosts).equals(normalized(plannedHosts))) {
            String list = String.join(" ", hosts);
            boolean takesClientFlag = planned.ownAddresses(name).isEmpty() && allListenAt(hosts);
            flags.add(takesClientFlag ? "-client=" + list : "-hcl=addresses { " + name + " = \"" + list + "\" }");
        }
        return give(flags.toArray(String[]::new));
    }

    private boolean allListenAt(List<String> hosts) {
        return running.listeners().values().stream()
                .allMatch(each -> each.isEmpty() || hostsOf(each).equals(hosts));
    }

    private void compareJoin() {
        boolean joins = planned.withFlags().has(ConsulOption.RETRY_JOIN)
                || planned.withFlags().has("-join", "start_join", "auto_config.server_addresses");
        if (running.retriesJoin() && !joins) {
            findings.changes()
                    .add(new Problem(
                            "the agent has -retry-join now, and would be told of no server to join",
                            "keep that flag, or set TAG_KEY and TAG_VALUE"));
        }
    }

    /// Empty for a template, unless it names an interface, or the host's only private address.
    private Optional<String> resolve(String address) {
        if (address.matches("\\s*+\\{\\{\\s*+GetPrivateIP\\s*+}}\\s*+")) {
            List<String> all = privateAddresses();
            return all.size() == 1 ? Optional.of(all.getFirst()) : Optional.empty();
        }
        if (address.contains("{{")) {
            return Addresses.interfaceOf(address).flatMap(interfaces::address);
        }
        return Optional.of(IpAddress.withoutBrackets(address.strip()));
    }

    private static String portFlag(String name, int port) {
        return "-" + name.replace('_', '-') + "-port=" + port;
    }

    private static List<String> hostsOf(List<String> listeners) {
        return listeners.stream()
                .map(listener -> listener.startsWith(UNIX) ? listener : Member.host(listener))
                .toList();
    }

    /// An IPv6 address can be written in several ways. Go listens at IPv4 and IPv6 for `0.0.0.0` as for `::`.
    private static Set<String> normalized(List<String> hosts) {
        return hosts.stream()
                .map(host -> isEveryAddress(host) ? "0.0.0.0" : host)
                .map(host ->
                        IpAddress.parse(host).map(InetAddress::getHostAddress).orElse(host))
                .collect(Collectors.toSet());
    }

    private static boolean isEveryAddress(String address) {
        return IpAddress.parse(address).filter(InetAddress::isAnyLocalAddress).isPresent();
    }

    private static String shown(List<String> listeners) {
        return listeners.isEmpty() ? "off" : "at " + String.join(" and ", listeners);
    }
}

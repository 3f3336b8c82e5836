package consul.launcher.cli.doctor;

import consul.launcher.agent.config.ConsulOption;
import consul.launcher.common.text.IpAddress;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.plan.LaunchPlan;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/// Checks that the agent's ports are free, by listening on each for a moment.
/// <https://developer.hashicorp.com/consul/docs/install/ports>
record PortExam(LauncherContext context, DoctorReport report) {

    private static final InetAddress EVERY_ADDRESS = InetAddress.ofLiteral("0.0.0.0");

    /// @param address empty for a template, which only Consul resolves. Then every address is tried.
    private record Listener(int port, boolean udp, Optional<InetAddress> address) {

        boolean canListenAt(int tried) {
            InetAddress local = address.orElse(EVERY_ADDRESS);
            try (var _ = udp ? new DatagramSocket(tried, local) : new ServerSocket(tried, 1, local)) {
                return true;
            } catch (IOException e) {
                return false;
            }
        }

        String host() {
            return address.map(InetAddress::getHostAddress).orElse("a template's address");
        }
    }

    void run(LaunchPlan plan) {
        List<Listener> refused = listeners(plan);
        refused.removeIf(listener -> listener.port() <= 0 || listener.canListenAt(listener.port()));
        Optional<Listener> foreign =
                refused.stream().filter(each -> !each.canListenAt(0)).findFirst();
        List<Listener> taken = refused.stream().filter(this::mustBeInUse).toList();
        if (refused.isEmpty()) {
            report.ok("ports", "the agent's ports are free");
        } else if (foreign.isPresent()) {
            report.problem("ports", foreign.get().host() + " is no address of this host", "correct its setting");
        } else if (taken.isEmpty()) {
            report.unchecked("ports", "not checked: " + text(refused));
        } else {
            report.problem("ports", "in use: " + text(taken), remedy(taken));
        }
    }

    /// Java throws the same exception for a port in use as for a privileged one.
    private boolean mustBeInUse(Listener refused) {
        boolean isAllowed = refused.port() >= 1024 || context.credentials().canBindPrivilegedPorts();
        return isAllowed && refused.address().isPresent();
    }

    /// Such as `8301/udp on 10.0.0.1`.
    private static String text(List<Listener> listeners) {
        return listeners.stream()
                .map(each -> each.port() + (each.udp() ? "/udp on " : "/tcp on ") + each.host())
                .collect(Collectors.joining(", "));
    }

    private static String remedy(List<Listener> taken) {
        String search = "find out who listens there ('ss -lntup' on the host)";
        return taken.stream().allMatch(listener -> listener.port() == 53)
                ? search + ". If it is the host's resolver, keep it, and give Consul other addresses in addresses.dns"
                : search
                        + ". If it is the agent that this one is to replace, set CONSUL_HTTP_ADDR to its API, and for HTTPS CONSUL_CACERT, to compare the two. Otherwise stop it";
    }

    private List<Listener> listeners(LaunchPlan plan) {
        var planned = PlannedSettings.of(plan, context.settings().container());
        InetAddress bind = planned.withFlags()
                .value(ConsulOption.BIND)
                .flatMap(IpAddress::parse)
                .orElse(EVERY_ADDRESS);

        List<Listener> listeners = new ArrayList<>();
        for (String name : planned.isServer() ? List.of("server", "serf_lan", "serf_wan") : List.of("serf_lan")) {
            add(listeners, name, planned.port(name), Optional.of(bind));
        }
        for (String name : List.of("http", "https", "grpc", "grpc_tls", "dns")) {
            for (String address : planned.addresses(name)) {
                if (!address.startsWith("unix://")) {
                    add(listeners, name, planned.port(name), IpAddress.parse(address));
                }
            }
        }
        return listeners;
    }

    private static void add(List<Listener> listeners, String name, int port, Optional<InetAddress> address) {
        listeners.add(new Listener(port, /* udp= */ false, address));
        if (name.equals("dns") || name.startsWith("serf_")) {
            listeners.add(new Listener(port, /* udp= */ true, address));
        }
    }
}

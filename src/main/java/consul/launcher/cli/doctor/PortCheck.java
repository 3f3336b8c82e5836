package consul.launcher.cli.doctor;

import consul.launcher.command.AgentRole;
import consul.launcher.command.ExplicitSettings;
import consul.launcher.config.ContainerSettings;
import consul.launcher.config.IpAddress;
import consul.launcher.launch.LaunchPlan;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Checks that Consul's default ports are free, by listening on each for a moment.
/// <https://developer.hashicorp.com/consul/docs/install/ports>
public record PortCheck(ContainerSettings container, DoctorReport report) {

    private static final int SERVER_RPC = 8300;
    private static final int LAN_GOSSIP = 8301;
    private static final int WAN_GOSSIP = 8302;
    private static final int HTTP = 8500;
    private static final int DNS = 8600;

    /// Servers listen here by default since Consul 1.14.
    private static final int GRPC_TLS = 8503;

    public void run(LaunchPlan plan) {
        List<String> taken = takenPorts(plan);
        if (taken.isEmpty()) {
            report.ok("ports", "Consul's default ports are free");
        } else {
            report.problem(
                    "ports",
                    "in use: " + String.join(", ", taken),
                    "find out who listens there (ss -lntup on the host), often another Consul, and stop it");
        }
    }

    /// Those in use, such as `8301/udp on 10.0.0.1`.
    private List<String> takenPorts(LaunchPlan plan) {
        Path config = container.configDirectory().value();
        var agent = ExplicitSettings.read(plan.agentArguments(), List.of(), config, container.localConfig());
        InetAddress bind = address(agent.value("-bind", "bind_addr"), "0.0.0.0");
        InetAddress client = address(agent.value("-client", "client_addr"), "127.0.0.1");
        boolean server = plan.role().equals(Optional.of(AgentRole.SERVER));

        List<String> taken = new ArrayList<>();
        if (server) {
            tryTcp(bind, SERVER_RPC, taken);
        }
        tryTcpAndUdp(bind, LAN_GOSSIP, taken);
        if (server) {
            tryTcpAndUdp(bind, WAN_GOSSIP, taken);
        }
        tryTcp(client, HTTP, taken);
        if (server && !agent.has("-grpc-tls-port", "ports.grpc_tls")) {
            tryTcp(client, GRPC_TLS, taken);
        }
        tryTcpAndUdp(client, DNS, taken);
        return taken;
    }

    /// The address, unless it is a template or a list.
    private static InetAddress address(Optional<String> address, String otherwise) {
        return address.flatMap(IpAddress::parse).orElseGet(() -> InetAddress.ofLiteral(otherwise));
    }

    private static void tryTcp(InetAddress address, int port, List<String> taken) {
        try (ServerSocket socket = new ServerSocket()) {
            socket.bind(new InetSocketAddress(address, port));
        } catch (IOException e) {
            taken.add(port + "/tcp on " + address.getHostAddress());
        }
    }

    private static void tryTcpAndUdp(InetAddress address, int port, List<String> taken) {
        tryTcp(address, port, taken);
        try (DatagramSocket socket = new DatagramSocket(null)) {
            socket.bind(new InetSocketAddress(address, port));
        } catch (IOException e) {
            taken.add(port + "/udp on " + address.getHostAddress());
        }
    }
}

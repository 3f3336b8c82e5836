package consul.launcher.cli.doctor;

import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.common.settings.ContainerSettings;
import consul.launcher.common.text.IpAddress;
import consul.launcher.start.plan.LaunchPlan;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Checks that the agent's ports are free, by listening on each for a moment.
/// <https://developer.hashicorp.com/consul/docs/install/ports>
record PortExam(ContainerSettings container, DoctorReport report) {

    private static final int SERVER_RPC = 8300;
    private static final int LAN_GOSSIP = 8301;
    private static final int WAN_GOSSIP = 8302;
    private static final int HTTP = 8500;
    private static final int DNS = 8600;

    /// Servers listen here by default since Consul 1.14.
    private static final int GRPC_TLS = 8503;

    void run(LaunchPlan plan) {
        List<String> taken = takenPorts(plan);
        if (taken.isEmpty()) {
            report.ok("ports", "the agent's ports are free");
        } else {
            report.problem(
                    "ports",
                    "in use: " + String.join(", ", taken),
                    "find out who listens there ('ss -lntup' on the host), often another Consul, and stop it");
        }
    }

    /// The ports that are in use, such as `8301/udp on 10.0.0.1`.
    private List<String> takenPorts(LaunchPlan plan) {
        Path config = container.configDirectory().value();
        var agent = ExplicitSettings.read(plan.agentArguments(), List.of(), config, container.localConfig());
        InetAddress bind = address(agent.value("-bind", "bind_addr"), "0.0.0.0");
        InetAddress client = address(agent.value("-client", "client_addr"), "127.0.0.1");
        boolean server = plan.role().equals(Optional.of(AgentRole.SERVER));

        List<String> taken = new ArrayList<>();
        if (server) {
            tryTcp(bind, port(agent, "-server-port", "ports.server", SERVER_RPC), taken);
        }
        tryTcpAndUdp(bind, port(agent, "-serf-lan-port", "ports.serf_lan", LAN_GOSSIP), taken);
        if (server) {
            tryTcpAndUdp(bind, port(agent, "-serf-wan-port", "ports.serf_wan", WAN_GOSSIP), taken);
        }
        tryTcp(client, port(agent, "-http-port", "ports.http", HTTP), taken);
        if (server && !agent.has("-grpc-tls-port", "ports.grpc_tls")) {
            tryTcp(client, GRPC_TLS, taken);
        }
        tryTcpAndUdp(client, port(agent, "-dns-port", "ports.dns", DNS), taken);
        return taken;
    }

    /// The port to try. Returns 0, which is always free, for a port that is turned off or privileged.
    private static int port(ExplicitSettings agent, String flag, String key, int otherwise) {
        int port = agent.port(flag, key, otherwise);
        return port < 1024 ? 0 : port;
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

package consul.launcher.cli.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Subnet;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// What `doctor` says of the registrations that a real agent's DNS can't serve.
final class DnsExamConsulIT {

    @TempDir
    private Path directory;

    private final Subnet subnet = Subnet.reserve();
    private LocalCluster cluster;

    @BeforeEach
    void openCluster() {
        cluster = LocalCluster.ofBuiltLauncher(directory, List.of(subnet.address(11)));
    }

    @AfterEach
    void closeCluster() {
        cluster.close();
    }

    @Test
    void warnsOnlyOfTheNamesAndAddressesThatDnsCannotServe() {
        LocalAgent server = server();
        register(server, "underscore", "my_orders", "");
        register(server, "upper-case", "Orders", "10.0.0.1");
        register(server, "longest", "a".repeat(63), "fd00::1");
        register(server, "external", "db", "db.example.com");
        register(server, "alias", "alias", "orders.service.consul.");
        register(server, """
                {"Name": "tagged", "Address": "web", "TaggedAddresses": {"lan_ipv4": {"Address": "10.0.0.2"}}}""");
        assertEquals(List.of(), dnsRows(server));

        register(server, """
                {"Name": "orders.v2", "Port": 80, "Connect": {"SidecarService": {}}}""");
        register(server, "space", "my orders", "");
        register(server, "too-long", "a".repeat(64), "");
        register(server, "container", "web", "3f2a1b4c5d6e");
        register(server, "url", "web", "http://user:s3cret@db.example.com");
        register(server, "with-port", "web", "10.0.0.1:80");
        List<String> rows = dnsRows(server);

        assertEquals(2, rows.size(), rows::toString);
        assertTrue(rows.getFirst().contains("miss orders.v2, space, too-long, whose name"), rows::toString);
        assertTrue(rows.getLast().contains("for container, url, with-port, whose address"), rows::toString);
        assertFalse(rows.toString().contains("s3cret"), rows::toString);
    }

    @Test
    void acceptsAHostNameWithoutADomainIfARecursorMayKnowIt() {
        LocalAgent server = server("-recursor=" + subnet.address(53));
        register(server, "container", "web", "web");
        register(server, "with-port", "web", "web:80");

        String rows = dnsRows(server).toString();

        assertTrue(rows.contains("for with-port, whose address"), rows);
    }

    private LocalAgent server(String... arguments) {
        var spec = LocalAgent.Spec.server("i-0af00000000000011", subnet.address(11));
        LocalAgent server = cluster.start(spec, Map.of(), arguments);
        cluster.awaitFormed();
        return server;
    }

    private static void register(LocalAgent agent, String id, String name, String address) {
        register(agent, "{\"ID\": \"%s\", \"Name\": \"%s\", \"Address\": \"%s\"}".formatted(id, name, address));
    }

    private static void register(LocalAgent agent, String service) {
        assertEquals(200, agent.put("/v1/agent/service/register", service));
    }

    private List<String> dnsRows(LocalAgent agent) {
        String said = cluster.ask(agent, "doctor").exits(0).stdout();
        return said.lines().filter(row -> row.startsWith("dns ")).toList();
    }
}

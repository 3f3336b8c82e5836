package consul.launcher.start.context;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.cli.CommandLine;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.tls.TlsException;
import consul.launcher.common.variable.Environment;
import consul.launcher.host.process.RunningAgents.Agent;
import consul.launcher.testkit.FakeAgent;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Where `recovery` looks for what the supervising launcher knows.
final class TargetAgentTest {

    @TempDir
    private Path directory;

    private Path foundDataDirectory() {
        var command = new CommandLine();
        command.variables.put("CONSUL_DATA_DIR", directory.resolve("configured").toString());
        return TargetAgent.find(command.context(directory.resolve("proc"), directory.resolve("etc"), ""))
                .dataDirectory();
    }

    /// The processes that run here, and the directory that is found. In `bare` no launcher keeps anything; in
    /// `configured` an earlier one may have done so.
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                                                    | configured
            consul agent -data-dir=/d/configured -server -data-dir /d/one         | one
            consul agent -data-dir=/d/one                                         | one
            # as where the container shares the host's process ids
            /bin/consul agent -data-dir=/d/one; /bin/consul agent -data-dir=/d/two | configured
            consul agent -data-dir=/d/bare; consul members -data-dir=/d/one       | configured
            """)
    void isWhereTheOnlyAgentWithALauncherHasItsData(String processes, String found) throws IOException {
        Path proc = Files.createDirectories(directory.resolve("proc"));
        for (String name : List.of("configured/launcher", "one/launcher", "two/launcher", "bare")) {
            Files.createDirectories(directory.resolve(name));
        }
        int pid = 0;
        for (String process : processes.replace("/d/", directory + "/").split("; ")) {
            Path entry = Files.createDirectories(proc.resolve(Integer.toString(++pid)));
            Files.writeString(entry.resolve("cmdline"), process.replace(' ', '\0') + "\0");
        }

        assertEquals(directory.resolve(found), foundDataDirectory());
    }

    @Test
    void prefersTheAgentWithTheConfiguredDirectoryToAnotherWithALauncher() throws IOException {
        Path configured = Files.createDirectories(directory.resolve("configured"));
        Files.createDirectories(directory.resolve("other/launcher"));
        for (String name : List.of("configured", "other")) {
            Path process = Files.createDirectories(directory.resolve("proc/" + name.length()));
            Files.createSymbolicLink(process.resolve("root"), Path.of("/"));
            Files.writeString(process.resolve("cmdline"), "consul\0agent\0-data-dir=" + directory.resolve(name) + "\0");
        }

        assertEquals(configured, foundDataDirectory());
    }

    @Test
    void ignoresAnAgentThatEndsWhileItIsLookedAt() throws IOException {
        Path configured = Files.createDirectories(directory.resolve("configured"));
        Files.createDirectories(directory.resolve("other/launcher"));
        Files.writeString(
                Files.createDirectories(directory.resolve("proc/self/net")).resolve("fib_trie"), "Main:");
        Path process = Files.createDirectories(directory.resolve("proc/7"));
        Files.writeString(process.resolve("cmdline"), "consul\0agent\0-data-dir=" + directory.resolve("other") + "\0");

        assertEquals(configured, foundDataDirectory());
    }

    /// Each agent runs in a container. The socket stands for the one port that is published on the host's loopback.
    @ParameterizedTest
    @CsvSource({"published, 0", "closed published, 1", "closed, configured", "published published, configured"})
    void findsAnAgentInAnotherNetworkIfOnlyItsPortIsPublished(String ports, String found) throws IOException {
        write("proc/self/net/fib_trie", "host");
        try (ServerSocket published = new ServerSocket(0, 10, InetAddress.ofLiteral("127.0.0.1"))) {
            List<String> agents = List.of(ports.split(" ", -1));
            for (int i = 0; i < agents.size(); i++) {
                int port = agents.get(i).equals("published") ? published.getLocalPort() : 1;
                Path data = Files.createDirectories(directory.resolve(i + "/launcher"))
                        .resolveSibling("");
                write("proc/" + i + "/net/fib_trie", "container");
                write("proc/" + i + "/cmdline", "consul\0agent\0-data-dir=" + data + "\0-http-port=" + port + "\0");
            }

            assertEquals(directory.resolve(found), foundDataDirectory());
        }
    }

    private void write(String name, String text) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.resolveSibling(""));
        Files.writeString(file, text);
    }

    @Test
    void choosesNoAgentWhoseClusterIsReplacedWhereSeveralRun() {
        TargetAgent one = agentsAt("10.0.0.1");
        TargetAgent two = agentsAt("10.0.0.1", "10.0.0.2");
        ConsulApiSettings none = ConsulApiSettings.from(new Environment(Map.of()));
        ConsulApiSettings given = ConsulApiSettings.from(new Environment(Map.of("CONSUL_HTTP_ADDR", "10.0.0.2:8500")));

        assertThrows(LaunchException.class, () -> two.onlyApi(none));
        assertEquals("http://10.0.0.2:8500", two.onlyApi(given).toString());
        assertEquals("http://10.0.0.1:8500", one.onlyApi(none).toString());
    }

    @ParameterizedTest
    @CsvSource({"-server, 9501", "-ui, 8501"})
    void expectsTheOtherServersAtTheHttpsPortOfTheRunningServer(String role, int port) {
        var agent = new Agent(directory, List.of(role, "-https-port=9501"), List.of());
        var target = new TargetAgent(
                new CommandLine().context(directory, directory, "").settings(), directory, List.of(agent));

        assertEquals(port, target.apiSettingsOfCluster().security().httpsPort());
    }

    @Test
    void findsRelativeCertificatesInTheAgentsWorkingDirectory() throws IOException {
        Files.createSymbolicLink(directory.resolve("cwd"), Path.of("/of/consul"));
        var agent = new Agent(directory, List.of("-hcl", "ca_file=\"tls/ca.pem\""), List.of());
        var target = new TargetAgent(
                new CommandLine().context(directory, directory, "").settings(), directory, List.of(agent));

        assertEquals(
                Optional.of(Path.of("/of/consul/tls/ca.pem")),
                target.apiSettingsOfCluster()
                        .security()
                        .configuredHttps()
                        .flatMap(it -> it.rpc().authorities()));
    }

    @Test
    void takesHttpsFromTheConfigurationDirectoryIfItSeesNoAgent() throws IOException, TlsException {
        write("config/tls.hcl", "server=true cert_file=\"/own.pem\" ports{https=9501}");
        var command = new CommandLine();
        command.variables.put("CONSUL_CONFIG_DIR", directory.resolve("config").toString());
        var target = new TargetAgent(command.context(directory, directory, "").settings(), directory, List.of());

        assertEquals(9501, target.client(Duration.ofSeconds(1)).security().httpsPort());
    }

    /// The token would otherwise go to the other servers in plain text.
    @Test
    void expectsHttpsIfTheAgentFailsToSayWhetherTheServersHaveIt() {
        try (var agent = new FakeAgent("1", 1)) {
            agent.failing.add("/v1/agent/self");
            var command = new CommandLine();
            command.variables.put("CONSUL_CONFIG_DIR", directory.resolve("none").toString());
            command.variables.put("CONSUL_HTTP_ADDR", agent.url());
            command.variables.put("CONSUL_HTTP_TOKEN", "a-token");
            var target =
                    new TargetAgent(command.context(directory, directory, "").settings(), directory, List.of());

            assertTrue(target.apiSettingsOfCluster().security().serversHaveHttps());
        }
    }

    private TargetAgent agentsAt(String... addresses) {
        List<Agent> agents = Stream.of(addresses)
                .map(address -> new Agent(directory, List.of("-client=" + address), List.of()))
                .toList();
        return new TargetAgent(
                new CommandLine().context(directory, directory, "").settings(), directory, agents);
    }
}

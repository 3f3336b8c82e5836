package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.command.AgentDefinition;
import consul.launcher.agent.command.Diagnostics;
import consul.launcher.agent.command.Discovery;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Environment;
import consul.launcher.host.container.CommandRunner;
import consul.launcher.host.container.Egress;
import consul.launcher.host.container.Egress.Reach;
import consul.launcher.host.metadata.NetworkMode;
import consul.launcher.start.plan.CloudAutoJoin;
import consul.launcher.start.plan.CloudAutoJoin.SearchObstacle;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CloudAutoJoinTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            1.21.5     | AWS_ENDPOINT_URL     | UNREACHABLE | ^^
            1.22.0     | AWS_ENDPOINT_URL     | CONNECTED   | this Consul can't search by tag while AWS_ENDPOINT_URL is set
            2.0.0      | AWS_ENDPOINT_URL_EC2 | CONNECTED   | this Consul can't search by tag while AWS_ENDPOINT_URL_EC2 is set
            1.23.0-dev | OTHER                | CONNECTED   | ^^
            1.23.0-dev | OTHER                | UNREACHABLE | this Consul searches by tag at ec2.eu-west-1.api.aws, which can't be reached
            1.23.0-dev | HTTPS_PROXY          | CONNECTED   | this Consul searches by tag at ec2.eu-west-1.api.aws, which the proxy may not allow
            """)
    void namesWhatKeepsConsulFromSearchingByTag(String version, String variable, Reach reach, String obstacle) {
        Optional<SearchObstacle> found = search(version, variable, reach).obstacle(Discovery.NONE);

        assertEquals(obstacle, found.map(SearchObstacle::text).orElse(""));
    }

    /// With its own `-retry-interval` the agent isn't joined through its API, so it must not wait for the search.
    @ParameterizedTest
    @CsvSource({
        "OTHER,       UNREACHABLE,  10.1.0.5,     -ui,                true,  true",
        "OTHER,       UNKNOWN_HOST, 10.1.0.5,     -ui,                false, true",
        "HTTPS_PROXY, CONNECTED,    10.1.0.5,     -ui,                false, false",
        "OTHER,       UNREACHABLE,  provider=aws, -ui,                false, false",
        "OTHER,       UNREACHABLE,  provider=aws, -retry-interval=5s, true,  true"
    })
    void endsConsulsSearchOnlyWhereItWouldHoldTheStartUp(
            String variable, Reach reach, String wanJoin, String flag, boolean isEnded, boolean failsAtOnce) {
        Settings settings = Settings.read(new Environment(Map.of()));
        var explicit = ExplicitSettings.of(List.of("-server", "-retry-join-wan", wanJoin, flag));
        var server = new AgentDefinition(settings.agent(), explicit);
        Discovery discovery = Discovery.of(server, Optional.empty(), new Diagnostics());

        SearchObstacle obstacle =
                search("1.22.0", variable, reach).obstacle(discovery).orElseThrow();

        assertEquals(isEnded, obstacle.environment().containsKey("AWS_ENDPOINT_URL_EC2"));
        assertEquals(failsAtOnce, obstacle.failsAtOnce());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            1.21.5 | OTHER       | UNREACHABLE | this Consul searches by tag at ec2.eu-west-1.amazonaws.com, which can't be reached without IPv4
            1.21.5 | OTHER       | CONNECTED   | ^^
            1.21.5 | HTTPS_PROXY | UNREACHABLE | ^^
            1.22.0 | OTHER       | CONNECTED   | ^^
            """)
    void namesWhatKeepsConsulFromSearchingWithoutIpv4(String version, String variable, Reach reach, String obstacle) {
        var ipv6Only = new Egress(() -> true, _ -> reach);

        Optional<SearchObstacle> found = search(version, variable, ipv6Only).obstacle(Discovery.NONE);

        assertEquals(obstacle, found.map(SearchObstacle::text).orElse(""));
    }

    /// Some builds of Consul 2 have a go-discover that asks the usual endpoint.
    @Test
    void doesNotRelyOnTheDualStackEndpointWithoutIpv4() {
        var ipv6Only = new Egress(
                () -> true, endpoint -> endpoint.getHost().endsWith(".api.aws") ? Reach.CONNECTED : Reach.UNREACHABLE);

        Optional<SearchObstacle> found = search("2.0.0", "OTHER", ipv6Only).obstacle(Discovery.NONE);

        assertEquals(
                Optional.of(
                        "this Consul may search by tag at ec2.eu-west-1.amazonaws.com, which can't be reached without IPv4"),
                found.map(SearchObstacle::text));
    }

    private static CloudAutoJoin search(String version, String variable, Reach reach) {
        return search(version, variable, new Egress(() -> false, _ -> reach));
    }

    private static CloudAutoJoin search(String version, String variable, Egress egress) {
        return new CloudAutoJoin(
                Settings.read(new Environment(Map.of(variable, "http://127.0.0.1:1"))),
                CommandLine.instance("i-0123456789abcdef0", "eu-west-1", NetworkMode.HOST),
                _ -> new CommandRunner.Result(0, "Consul v" + version + "\n"),
                /* hasRoomForOperator= */ true,
                egress);
    }
}

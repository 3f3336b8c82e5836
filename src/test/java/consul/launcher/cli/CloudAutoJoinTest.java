package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import consul.launcher.agent.command.ConfiguredAgent;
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
import consul.launcher.start.plan.PassedServers;
import consul.launcher.testkit.RecordedLog;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class CloudAutoJoinTest {

    /// Such an agent isn't joined through its API, so its start depends on Consul's search.
    private static final Discovery AT_OWN_PACE =
            discoveryOf("-retry-join=provider=aws tag_key=a tag_value=b", "-retry-interval=5s");

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            1.21.4     | AWS_ENDPOINT_URL     | UNREACHABLE | ^^
            1.21.5     | OTHER                | UNREACHABLE | this Consul searches by tag at ec2.eu-west-1.api.aws, which can't be reached
            1.22.0     | AWS_ENDPOINT_URL     | CONNECTED   | this Consul can't search by tag while AWS_ENDPOINT_URL is set
            2.0.0      | AWS_ENDPOINT_URL_EC2 | CONNECTED   | this Consul can't search by tag while AWS_ENDPOINT_URL_EC2 is set
            2.0.1      | OTHER                | CONNECTED   | ^^
            2.0.1      | OTHER                | UNREACHABLE | this Consul searches by tag at ec2.eu-west-1.api.aws, which can't be reached
            2.0.1      | HTTPS_PROXY          | CONNECTED   | this Consul searches by tag at ec2.eu-west-1.api.aws, which the proxy may not allow
            """)
    void namesWhatKeepsConsulFromSearchingByTag(String version, String variable, Reach reach, String obstacle) {
        Optional<SearchObstacle> found = search(version, variable, reach).obstacle(Discovery.NONE);

        assertEquals(obstacle, found.map(SearchObstacle::text).orElse(""));
    }

    @ParameterizedTest
    @CsvSource({
        "2.0.2,       OTHER",
        "2.1.1,       OTHER",
        "2.1.1,       HTTPS_PROXY",
        "2.1.1,       AWS_ENDPOINT_URL_EC2",
        "3.0.0-dev,   OTHER",
        "1.21.19+ent, OTHER"
    })
    void neitherProbesNorSearchesForAConsulThatAsksTheUsualEndpointAgain(String version, String variable) {
        var egress = new Egress(() -> false, endpoint -> fail("a probe of " + endpoint));
        CloudAutoJoin search = search(version, variable, egress);

        assertEquals(Optional.empty(), search.obstacle(AT_OWN_PACE));
        assertEquals(PassedServers.NONE, search.serversToPass(AT_OWN_PACE, _ -> {}, new RecordedLog().log()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"AWS_USE_DUALSTACK_ENDPOINT", "AWS_USE_FIPS_ENDPOINT"})
    void namesACustomEndpointThatACurrentConsulRefusesBesideAVariantOfAws(String variant) {
        var variables = Map.of("AWS_ENDPOINT_URL_EC2", "http://127.0.0.1:1", variant, "true");

        Optional<SearchObstacle> found = search("2.1.1", variables, new Egress(() -> false, _ -> Reach.CONNECTED))
                .obstacle(Discovery.NONE);

        assertEquals(Optional.of(true), found.map(SearchObstacle::failsAtOnce));
    }

    @Test
    void searchesWithoutIpv4InThePlaceOfAConsulThatReportsNoVersion() {
        var egress = new Egress(() -> true, reachingDualStackAnd(Reach.UNREACHABLE));

        assertTrue(search("none", "OTHER", egress).obstacle(AT_OWN_PACE).isPresent());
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
        Discovery discovery = discoveryOf("-server", "-retry-join-wan", wanJoin, flag);

        SearchObstacle obstacle =
                search("1.22.0", variable, reach).obstacle(discovery).orElseThrow();

        assertEquals(isEnded, obstacle.environment().containsKey("AWS_ENDPOINT_URL_EC2"));
        assertEquals(failsAtOnce, obstacle.failsAtOnce());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            1.21.4 | OTHER       | UNREACHABLE | this Consul searches by tag at ec2.eu-west-1.amazonaws.com, which can't be reached without IPv4
            1.21.4 | OTHER       | CONNECTED   | ^^
            1.21.4 | HTTPS_PROXY | UNREACHABLE | ^^
            1.22.0 | OTHER       | CONNECTED   | ^^
            2.1.1  | OTHER       | UNREACHABLE | this Consul searches by tag at ec2.eu-west-1.amazonaws.com, which can't be reached without IPv4
            2.1.1  | AWS_ENDPOINT_URL_EC2 | UNREACHABLE | ^^
            """)
    void namesWhatKeepsConsulFromSearchingWithoutIpv4(String version, String variable, Reach reach, String obstacle) {
        var ipv6Only = new Egress(() -> true, _ -> reach);

        Optional<SearchObstacle> found = search(version, variable, ipv6Only).obstacle(Discovery.NONE);

        assertEquals(obstacle, found.map(SearchObstacle::text).orElse(""));
    }

    @ParameterizedTest
    @CsvSource({
        "true, UNREACHABLE, '', true",
        "true, CONNECTED, '', false",
        "false, UNREACHABLE, '', false",
        "true, UNREACHABLE, endpoint=http://127.0.0.1:1, false"
    })
    void tellsConsulToAskTheDualStackEndpointIfOnlyThatIsReached(
            boolean isIpv6Only, Reach usual, String option, boolean isTold) {
        var egress = new Egress(() -> isIpv6Only, reachingDualStackAnd(usual));
        Discovery discovery =
                discoveryOf("-retry-join", "provider=aws tag_key=a tag_value=b " + option, "-retry-interval=5s");

        PassedServers passed =
                search("2.1.1", "OTHER", egress).serversToPass(discovery, _ -> {}, new RecordedLog().log());

        assertEquals(isTold ? Map.of("AWS_USE_DUALSTACK_ENDPOINT", "true") : Map.of(), passed.environment());
        assertEquals(Optional.empty(), passed.obstacle(), "the start doesn't wait for the launcher's own search");
    }

    @ParameterizedTest
    @CsvSource({"AWS_CONFIG_FILE, -ui", "OTHER, -retry-join-wan=dc3.example"})
    void leavesTheEndpointToSettingsThatTheLauncherDoesNotRead(String variable, String flag) {
        var egress = new Egress(() -> true, reachingDualStackAnd(Reach.UNREACHABLE));
        Discovery discovery = discoveryOf("-retry-join=provider=aws tag_key=a tag_value=b", "-retry-interval=5s", flag);

        PassedServers passed =
                search("2.1.1", variable, egress).serversToPass(discovery, _ -> {}, new RecordedLog().log());

        assertEquals(Map.of(), passed.environment());
    }

    private static Function<URI, Reach> reachingDualStackAnd(Reach usual) {
        return endpoint -> endpoint.getHost().endsWith(".api.aws") ? Reach.CONNECTED : usual;
    }

    private static Discovery discoveryOf(String... arguments) {
        Settings settings = Settings.read(new Environment(Map.of()));
        var agent = new ConfiguredAgent(settings.agent(), ExplicitSettings.of(List.of(arguments)));
        return Discovery.of(agent, Optional.empty(), new Diagnostics());
    }

    private static CloudAutoJoin search(String version, String variable, Reach reach) {
        return search(version, variable, new Egress(() -> false, _ -> reach));
    }

    private static CloudAutoJoin search(String version, String variable, Egress egress) {
        return search(version, Map.of(variable, "http://127.0.0.1:1"), egress);
    }

    private static CloudAutoJoin search(String version, Map<String, String> variables, Egress egress) {
        return new CloudAutoJoin(
                Settings.read(new Environment(variables)),
                CommandLine.instance("i-0123456789abcdef0", "eu-west-1", NetworkMode.HOST),
                _ -> new CommandRunner.Result(0, "Consul v" + version + "\n"),
                /* hasRoomForOperator= */ true,
                egress);
    }
}

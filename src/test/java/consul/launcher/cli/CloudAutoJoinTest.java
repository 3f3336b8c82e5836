package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.command.AgentDefinition;
import consul.launcher.agent.command.Diagnostics;
import consul.launcher.agent.command.Discovery;
import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Environment;
import consul.launcher.host.container.CommandRunner;
import consul.launcher.host.metadata.NetworkMode;
import consul.launcher.start.plan.CloudAutoJoin;
import consul.launcher.start.plan.CloudAutoJoin.Obstacle;
import consul.launcher.start.plan.CloudAutoJoin.Reach;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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
        Optional<Obstacle> found = search(version, variable, reach).obstacle(Discovery.NONE);

        assertEquals(obstacle, found.map(Obstacle::text).orElse(""));
    }

    @ParameterizedTest
    @CsvSource({
        "UNREACHABLE,  10.1.0.5,                                   true",
        "UNKNOWN_HOST, 10.1.0.5,                                   false",
        "UNREACHABLE,  provider=aws tag_key=Role tag_value=consul, false"
    })
    void endsConsulsSearchOnlyIfItWouldWaitAndNoWanJoinNeedsIt(Reach reach, String wanJoin, boolean isEnded) {
        Settings settings = Settings.read(new Environment(Map.of()));
        var explicit = ExplicitSettings.of(List.of("-server", "-retry-join-wan", wanJoin));
        var server = new AgentDefinition(settings.agent(), explicit);
        Discovery discovery = Discovery.of(server, Optional.empty(), new Diagnostics());

        Obstacle obstacle = search("1.22.0", "OTHER", reach).obstacle(discovery).orElseThrow();

        assertEquals(isEnded, obstacle.environment().containsKey("AWS_ENDPOINT_URL_EC2"));
    }

    private static CloudAutoJoin search(String version, String variable, Reach reach) {
        return new CloudAutoJoin(
                Settings.read(new Environment(Map.of(variable, "http://127.0.0.1:1"))),
                CommandLine.instance("i-0123456789abcdef0", "eu-west-1", NetworkMode.HOST),
                _ -> new CommandRunner.Result(0, "Consul v" + version + "\n"),
                _ -> reach);
    }
}

package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Environment;
import consul.launcher.host.container.CommandRunner;
import consul.launcher.host.metadata.NetworkMode;
import consul.launcher.start.plan.CloudAutoJoin;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CloudAutoJoinTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            1.21.5     | AWS_ENDPOINT_URL     | false | ^^
            1.22.0     | AWS_ENDPOINT_URL     | true  | this Consul can't search by tag while AWS_ENDPOINT_URL is set
            2.0.0      | AWS_ENDPOINT_URL_EC2 | true  | this Consul can't search by tag while AWS_ENDPOINT_URL_EC2 is set
            1.23.0-dev | OTHER                | true  | ^^
            1.23.0-dev | OTHER                | false | this Consul searches by tag at ec2.eu-west-1.api.aws, which can't be reached
            1.23.0-dev | HTTPS_PROXY          | true  | this Consul searches by tag at ec2.eu-west-1.api.aws, which the proxy may not allow
            """)
    void namesWhatKeepsConsulFromSearchingByTag(String version, String variable, boolean reachable, String obstacle) {
        CloudAutoJoin search = new CloudAutoJoin(
                Settings.read(new Environment(Map.of(variable, "http://127.0.0.1:1"))),
                CommandLine.instance("i-0123456789abcdef0", "eu-west-1", NetworkMode.HOST),
                _ -> new CommandRunner.Result(0, "Consul v" + version + "\n"),
                _ -> reachable);

        assertEquals(
                obstacle, search.obstacle().map(CloudAutoJoin.Obstacle::text).orElse(""));
    }
}

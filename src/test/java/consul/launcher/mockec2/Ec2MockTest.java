package consul.launcher.mockec2;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class Ec2MockTest {

    /// People keep their copy of compose.yaml when they build a newer image.
    @ParameterizedTest
    @ValueSource(strings = {"/_mock/fleet", "/ecs/credentials"})
    void answersTheHealthCheckOfEveryReleasedComposeFile(String path) throws IOException {
        try (Ec2Mock mock = Ec2Mock.start(Options.loopback("id=i-0a,address=127.0.1.7,imds=v2"))) {
            URI address = URI.create(mock.endpoint("127.0.0.1") + path);
            var check = (HttpURLConnection) address.toURL().openConnection(Proxy.NO_PROXY);

            assertEquals(200, check.getResponseCode());
        }
    }
}

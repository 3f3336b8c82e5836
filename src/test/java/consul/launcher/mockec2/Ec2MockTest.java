package consul.launcher.mockec2;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import org.junit.jupiter.api.Test;

final class Ec2MockTest {

    /// People keep their copy of compose.yaml when they build a newer image.
    @Test
    void answersTheHealthCheckOfTheReleasedComposeFile() throws IOException {
        try (Ec2Mock mock = Ec2Mock.start(Options.loopback("id=i-0a,address=127.0.1.7,imds=v2"))) {
            URI address = URI.create(mock.endpoint("127.0.0.1") + "/ecs/credentials");
            var check = (HttpURLConnection) address.toURL().openConnection(Proxy.NO_PROXY);

            assertEquals(200, check.getResponseCode());
        }
    }
}

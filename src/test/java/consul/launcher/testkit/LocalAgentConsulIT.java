package consul.launcher.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// How the drills read an agent's answers, on which their figures depend.
final class LocalAgentConsulIT {

    @Test
    void takesAMissingKeyWithoutABodyAsAnAnswer(@TempDir Path directory) {
        String address = Subnet.reserve().address(11);
        try (var cluster = LocalCluster.ofBuiltLauncher(directory, List.of(address))) {
            LocalAgent server = cluster.start(LocalAgent.Spec.server("i-0cc00000000000011", address));
            cluster.awaitFormed();

            assertEquals(Optional.of(""), server.get("/v1/kv/none", HttpURLConnection.HTTP_NOT_FOUND));
        }
    }
}

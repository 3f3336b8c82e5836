package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.common.json.Json;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Subnet;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Consul's timeout for a handshake at a server's RPC port. The trial of `bin/image` shows that writes after a quiet
/// time succeed.
final class RpcHandshakeConsulIT {

    private static final int RPC_PORT = 8300;

    @TempDir
    private Path directory;

    @Test
    void aServerClosesASilentConnectionUnlessItWouldCloseIdleStreamsToo() throws IOException {
        var spec =
                LocalAgent.Spec.server("i-0ab00000000000011", Subnet.reserve().address(11));
        try (LocalCluster cluster = LocalCluster.ofBuiltLauncher(directory, List.of(spec.address()))) {
            LocalAgent server = cluster.start(spec);
            LocalCluster.until(server::logTail, server::isReady);

            if (cluster.consul().version().matches("Consul v2\\.0\\.4(\\+.*)?")) {
                assertEquals("0s", timeoutOf(server));
            } else {
                assertClosesASilentConnection(server);
            }
        }
    }

    private static String timeoutOf(LocalAgent server) {
        return Json.objectOrMissing(server.get("/v1/agent/self").orElseThrow())
                .at("/DebugConfig/RPCHandshakeTimeout")
                .asText();
    }

    private static void assertClosesASilentConnection(LocalAgent server) throws IOException {
        try (var silent = new Socket(InetAddress.ofLiteral(server.spec().address()), RPC_PORT)) {
            silent.setSoTimeout((int) Eventually.PATIENCE.toMillis());

            assertEquals(-1, silent.getInputStream().read());
        }
    }
}

package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.NodeIdMark;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// For which servers the launcher knows when their node id was made.
final class NodeIdMarkConsulIT extends WithTaggedServers {

    @Test
    void knowsItWhileANewServerRuns() {
        prepare(3, "");

        LocalAgent server = startServer(1);

        LocalCluster.until(
                server::logTail, () -> server.answers() && madeAt(server).isPresent());
    }

    @Test
    void knowsItIfTheFirstStartFails() throws IOException {
        prepare(3, "");
        try (var _ = new ServerSocket(8300, 1, InetAddress.ofLiteral(server(1).address()))) {
            LocalAgent server = startServer(1);
            server.process().await();

            assertTrue(madeAt(server).isPresent(), server::log);
        }
    }

    @Test
    void doesNotKnowItOfAnIdThatComesFromTheHost() throws IOException {
        prepare(3, "");
        LocalAgent server = startServer(1, "-disable-host-node-id=false");
        LocalCluster.until(server::logTail, server::answers);

        server.stop();

        assertEquals(Optional.empty(), madeAt(server));
    }

    private static Optional<Instant> madeAt(LocalAgent server) throws IOException {
        String id = Files.readString(server.data().resolve("node-id"));
        return NodeIdMark.madeAt(new LauncherFiles(server.data()), id);
    }
}

package consul.launcher.watch.raftlog;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.data.CaughtUpMark;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.servers.ConsulAgents.ClusterView;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The server is at `own`, and its log reaches index 100. The first peer of a view leads.
final class UnaskedServersTest {

    private static final List<String> OTHERS = List.of("a", "b", "c");

    @TempDir
    private Path data;

    private UnaskedServers servers;

    @BeforeEach
    void writeLog() throws IOException {
        var files = new LauncherFiles(data);
        new CaughtUpMark(Instant.EPOCH, 100).write(files);
        servers = new UnaskedServers(files);
    }

    @Test
    void doubtsALeaderWhoseLogMayBeShorter() throws IOException {
        assertEquals(Set.of("a"), inDoubt(view(99, "a", "b")));
    }

    @Test
    void trustsALeaderIfOneViewProvesItsLog() throws IOException {
        assertEquals(Set.of(), inDoubt(view(0, "a", "b"), view(100, "a", "b")));
    }

    @Test
    void goesOnDoubtingARefusedClusterWhoseLogHasGrownUntilTheServerStarts() throws IOException {
        servers.remember("a", List.of(view(10, "a", "b")), OTHERS);
        assertEquals(Set.of("b", "c"), inDoubt(view(500, "b", "c")));

        servers.forget();
        assertEquals(Set.of(), inDoubt(view(500, "b", "c")));
    }

    @Test
    void trustsItsOwnClusterAfterTheRefusedOneIsGone() throws IOException {
        servers.remember("a", List.of(view(10, "a", "b", "own")), OTHERS);

        assertEquals(Set.of(), inDoubt(view(500, "c", "own")));
    }

    @Test
    void remembersNoClusterWhoseIndexWasNotRead() throws IOException {
        servers.remember("a", List.of(view(0, "a", "b")), OTHERS);

        assertEquals(Set.of(), inDoubt(view(500, "a", "b")));
    }

    private Set<String> inDoubt(ClusterView... views) throws IOException {
        return servers.inDoubt(List.of(views), /* wasRefusedByReport= */ false);
    }

    private static ClusterView view(long index, String... hosts) {
        List<String> peers = Stream.of(hosts).map(host -> host + ":8300").toList();
        return new ClusterView("dc1", peers, Optional.of(peers.getFirst()), index);
    }
}

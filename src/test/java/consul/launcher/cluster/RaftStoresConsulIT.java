package consul.launcher.cluster;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Subnet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/// A server whose log is in `raft/wal`, and a Consul that uses `raft/raft.db`. A current Consul plays the older one by
/// its setting. Consul 1.8 can't write `raft/wal`, so it gets a stand-in for that.
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
final class RaftStoresConsulIT {

    private static final Subnet SUBNET = Subnet.reserve();

    @TempDir
    private Path directory;

    @AutoClose
    @SuppressWarnings("NullAway.Init") // each test forms it on an address of its own
    private LocalCluster cluster;

    private String address = "";
    private boolean knowsWal;

    @Test
    void refusesAnEmptyBoltFileBesideTheLogAndItsRemedyKeepsTheWrites() throws IOException {
        LocalAgent server = serverWithWal(SUBNET.address(1));
        Files.copy(boltFileOfOlderConsul(/* withLeader= */ false), bolt(server));
        byte[] empty = Files.readAllBytes(bolt(server));

        requireRefusal(start(), "is empty");
        assertArrayEquals(empty, Files.readAllBytes(bolt(server)));

        Files.move(bolt(server), directory.resolve("raft.db"));
        LocalAgent repaired = start();
        if (knowsWal) {
            LocalCluster.until(repaired::logTail, () -> WithSnapshots.has(repaired, "key"));
        } else {
            requireRefusal(repaired, "would ignore the log");
        }
    }

    @Test
    void refusesAConsulThatWouldIgnoreTheLog() throws IOException {
        LocalAgent server = serverWithWal(SUBNET.address(2));

        requireRefusal(start(asOlderConsul()), "would ignore the log", asOlderConsul());

        assertFalse(Files.exists(bolt(server)));
    }

    @Test
    void refusesTwoLogsOnTheOnlyServerAndWarnsOfThemInACluster() throws IOException {
        LocalAgent server = serverWithWal(SUBNET.address(3));
        Files.copy(boltFileOfOlderConsul(/* withLeader= */ true), bolt(server));

        requireRefusal(start(), "hold a raft log");

        LocalAgent oneOfThree = start("-bootstrap-expect=3");
        LocalCluster.until(oneOfThree::logTail, oneOfThree::answers);
        assertTrue(oneOfThree.log().contains("once this server is healthy"), oneOfThree::log);
    }

    private void requireRefusal(LocalAgent server, String why, String... arguments) {
        LocalCluster.until("its end or its start", () -> !server.process().isAlive() || server.answers());
        assertFalse(server.answers(), "Consul runs without its log");
        assertEquals(1, server.process().await().exitCode());
        String[] words = Stream.concat(Stream.of("doctor", "agent"), Stream.of(arguments))
                .toArray(String[]::new);
        String doctor = cluster.ask(server, words).exits(1).stdout();
        for (String said : List.of(server.logTail(), doctor)) {
            for (String part : List.of(why, "raft/raft.db", "raft/wal")) {
                assertTrue(said.contains(part), said);
            }
        }
    }

    /// Returns the cluster's only server after its end.
    private LocalAgent serverWithWal(String own) throws IOException {
        address = own;
        cluster = LocalCluster.ofBuiltLauncher(directory, List.of(address));
        knowsWal = !cluster.consul().version().startsWith("Consul v1.8.");
        LocalAgent server = knowsWal ? start("-hcl=raft_logstore{backend=\"wal\"}") : start();
        WithSnapshots.write(server, "key");
        server.stop();
        if (!knowsWal) {
            Path wal = Files.createDirectory(server.data().resolve("raft/wal"));
            Files.move(bolt(server), wal.resolve("wal-meta.db"));
            Files.writeString(wal.resolve("00000000000000000001-0000000000000000.wal"), "entries ".repeat(9));
        }
        return server;
    }

    /// Without a leader it has raft's term, but no entry.
    private Path boltFileOfOlderConsul(boolean withLeader) {
        Map<String, String> variables = Map.of("BOOTSTRAP_EXPECT", withLeader ? "1" : "3");
        LocalAgent older =
                cluster.start(LocalAgent.Spec.server("i-0b100000000000002", address), variables, asOlderConsul());
        LocalCluster.until(older::logTail, () -> withLeader ? older.leader().isPresent() : older.answers());
        older.stop();
        return bolt(older);
    }

    private String[] asOlderConsul() {
        return knowsWal ? new String[] {"-hcl=raft_logstore{backend=\"boltdb\"}"} : new String[0];
    }

    private LocalAgent start(String... arguments) {
        Map<String, String> variables = Map.of("CONSUL_HTTP_ADDR", address + ":8500");
        return cluster.start(LocalAgent.Spec.server("i-0b100000000000001", address), variables, arguments);
    }

    private static Path bolt(LocalAgent server) {
        return server.data().resolve("raft/raft.db");
    }
}

package consul.launcher.watch.raftlog;

import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Subnet;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A follower that returns while the leader pauses its replication to it. Autopilot already calls it healthy, but the
/// stop of another server would halt all writes.
@Tag("nightly")
final class ReturningVoterConsulIT {

    private static final Subnet SUBNET = Subnet.reserve();
    private static final List<String> ADDRESSES = SUBNET.addresses(11, 12, 13);

    /// After so many failures in a row, raft pauses for 10 s (`maxFailureScale` in its `replication.go`).
    private static final int FAILURES = 12;

    private static final String KEY = "/v1/kv/missed";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"supervise, health", "supervise, ready --voter", "exec, health", "exec, ready --voter"})
    void passesOnlyOnceTheLeaderReplicatesToIt(String mode, String check) {
        try (var cluster = LocalCluster.ofBuiltLauncher(directory, ADDRESSES)) {
            Map<String, String> variables = Map.of("CONSUL_LAUNCHER_MODE", mode, "CONSUL_LOCAL_CONFIG", "");
            for (int i = 0; i < ADDRESSES.size(); i++) {
                cluster.start(LocalAgent.Spec.server("i-0fb0000000000000" + i, ADDRESSES.get(i)), variables);
            }
            cluster.awaitFormed();
            LocalAgent leader =
                    cluster.running().stream().filter(this::leads).findFirst().orElseThrow();
            LocalAgent follower = cluster.running().stream()
                    .filter(server -> !leads(server))
                    .findFirst()
                    .orElseThrow();
            cluster.awaitVoter(follower);
            follower.stop();
            LocalCluster.until("a write", () -> leader.put(KEY, "value") == 200);
            LocalCluster.until(leader::logTail, () -> failedReplications(leader) >= FAILURES);

            LocalAgent back = cluster.start(follower.spec(), variables);
            LocalCluster.until(back::logTail, back::answers);
            LocalCluster.until(
                    back::logTail, () -> cluster.ask(back, check.split(" ")).exitCode() == 0);

            assertTrue(back.get(KEY + "?stale").isPresent(), "the follower has the write that it missed");
        }
    }

    private boolean leads(LocalAgent server) {
        return server.leader().orElse("").equals(server.spec().raftAddress());
    }

    private static long failedReplications(LocalAgent leader) {
        return leader.log()
                .lines()
                .filter(line -> line.contains("failed to appendEntries"))
                .count();
    }
}

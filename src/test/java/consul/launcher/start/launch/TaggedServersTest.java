package consul.launcher.start.launch;

import static consul.launcher.testkit.MockServers.reply;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.config.ExplicitSettings;
import consul.launcher.agent.data.CaughtUpMark;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.start.context.LaunchException;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.watch.dispatch.ServerSearch;
import consul.launcher.watch.raftlog.ServerStartRule;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The starts of a server with much data, beside one other tagged instance.
final class TaggedServersTest {

    private static final String PRIMARY = "127.77.0.2";
    private static final String SECOND = "127.77.0.3";

    @TempDir
    private Path data;

    @AutoClose
    private final FakeAgent other = FakeAgent.at("2", PRIMARY, 0);

    @BeforeEach
    void returnAfterALongTime() throws IOException {
        new CaughtUpMark(Instant.EPOCH, 100_000).write(new LauncherFiles(data));
    }

    @Test
    void staysAwayFromARefusedClusterThatFailsOnlySomeRequests() throws IOException {
        leadAnEmptyCluster();
        assertFalse(starts(PRIMARY));

        other.next.put("/v1/agent/self", reply(503, "busy"));
        other.next.put("/v1/status/leader", reply(503, "busy"));

        assertFalse(starts(PRIMARY));
    }

    @Test
    void startsBesideARefusedServerThatHasLostItsDataAndAnswersOnlyAtItsPrimaryAddress() throws IOException {
        other.ip = SECOND;
        leadAnEmptyCluster();
        assertFalse(starts(PRIMARY, SECOND));

        other.state = "Follower";
        other.leader = "";
        other.configuration = List.of();

        assertTrue(starts(PRIMARY, SECOND));
    }

    @Test
    void doesNotWaitForItsOwnConsulAfterItsVolumeHasMovedToARefusedInstance() throws IOException {
        new LauncherFiles(data).write("launcher/unasked-cluster", "127.0.0.1\n");

        assertTrue(starts(PRIMARY, "127.0.0.1"));
    }

    @Test
    void startsBesideALeaderThatDeniesItsTokenOnceTheIndexProvesItsLog() throws IOException {
        leadAnEmptyCluster();
        other.denied.add("/v1/agent/self");
        assertFalse(starts(PRIMARY));

        other.index = 100_010;

        assertTrue(starts(PRIMARY));
    }

    private void leadAnEmptyCluster() {
        other.state = "Leader";
        other.leader = other.raftAddress();
        other.configuration = List.of(other.asVoter());
    }

    /// @param addresses all that EC2 lists
    private boolean starts(String... addresses) throws IOException {
        var rule = new ServerStartRule(new LauncherFiles(data), InstantSource.system());
        var servers = new TaggedServers(other.open(), ExplicitSettings.of(List.of()), rule);
        var found = new ServerSearch.Found(List.of(PRIMARY), List.of(addresses), List.of());
        try {
            return rule.refusal(() -> servers.reports(found)).isEmpty();
        } catch (LaunchException _) {
            return false;
        }
    }
}

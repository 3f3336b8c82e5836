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
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The starts of a server with much data, beside one other tagged instance.
final class TaggedServersTest {

    private static final String PRIMARY = "127.77.0.2";
    private static final String SECOND = "127.77.0.3";
    private static final String ADVERTISED = "127.77.0.9";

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
    void staysAwayFromAServerOfARefusedClusterThatWasNotRecorded() throws IOException {
        new LauncherFiles(data).write("launcher/other-cluster", "id-9\n");
        leadAnEmptyCluster();
        other.failing.add("/v1/agent/self");
        // The datacenter is the last part of a view.
        other.onAsked = question -> {
            if (question.equals("/v1/catalog/datacenters")) {
                other.failing.add("/v1/status/leader");
            }
        };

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

    /// On a bridge, no interface has the address that it advertises.
    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", ADVERTISED})
    void doesNotWaitForItsOwnConsulAfterItsVolumeHasMovedToARefusedInstance(String own) throws IOException {
        new LauncherFiles(data).write("launcher/unasked-cluster", own + "\n");

        assertTrue(starts(PRIMARY, own));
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
        var servers = new TaggedServers(other.open(), Optional.of(ADVERTISED), ExplicitSettings.of(List.of()), rule);
        var found = new ServerSearch.Found(List.of(PRIMARY), List.of(addresses), List.of());
        try {
            return rule.refusal(() -> servers.reports(found)).isEmpty();
        } catch (LaunchException _) {
            return false;
        }
    }
}

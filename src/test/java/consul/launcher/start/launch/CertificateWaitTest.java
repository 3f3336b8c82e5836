package consul.launcher.start.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.common.log.Log;
import consul.launcher.common.variable.Origin;
import consul.launcher.common.variable.Sourced;
import consul.launcher.start.plan.CloudAutoJoin.SearchObstacle;
import consul.launcher.start.plan.PassedServers;
import consul.launcher.testkit.RecordedControl;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.watch.client.ClientRestarts;
import consul.launcher.watch.dispatch.ConsulPause;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CertificateWaitTest implements CertificateWait.Client {

    private static final Optional<SearchObstacle> NO_OBSTACLE = Optional.empty();
    private static final Optional<SearchObstacle> FAILS = Optional.of(new SearchObstacle("fails", true, Map.of()));
    private static final Optional<SearchObstacle> PROXY = Optional.of(new SearchObstacle("may wait", false, Map.of()));
    private static final Optional<SearchObstacle> HANGS =
            Optional.of(new SearchObstacle("hangs", true, Map.of("VARIABLE", "ends it")));

    private Instant now = Instant.EPOCH;
    private final CertificateWait wait =
            new CertificateWait(this, () -> now, new Random(1)::nextDouble, new RecordedLog().log());

    private final List<PassedServers> restarts = new ArrayList<>();
    private PassedServers passed = servers(FAILS);
    private PassedServers found = servers(FAILS);
    private boolean awaitsCertificate = true;
    private Runnable duringSearch = () -> {};
    private int searches;
    private ClientRestarts bound;

    @BeforeEach
    void countRestarts(@TempDir Path directory) {
        Log log = new RecordedLog().log();
        var pause = new ConsulPause(new RecordedControl(), new LauncherFiles(directory), () -> now, log);
        bound = new ClientRestarts(pause, () -> now, log);
    }

    @Test
    void restartsWithTheServersThatALaterSearchFinds() {
        poll(600);
        assertEquals(List.of(), restarts);

        found = servers(FAILS, "10.0.0.1");
        poll(51);

        assertEquals(found, restarts.getFirst());
    }

    @Test
    void asksEc2AtMostEvery25Seconds() {
        poll(3600);

        assertTrue(searches >= 3600 / 51 && searches <= 3600 / 25, searches + " searches");
    }

    @Test
    void stopsRestartingWithTheSameServersUntilOthersAreFound() {
        passed = servers(FAILS, "10.0.0.1", "10.0.0.2");
        found = servers(FAILS, "10.0.0.2", "10.0.0.1");
        poll(7200);
        assertEquals(15, restarts.size());

        found = servers(FAILS, "10.0.0.3");
        poll(51);

        assertEquals(found, restarts.getLast());
    }

    @Test
    void stopsRestartingIfEachSearchFindsOtherServers() {
        duringSearch = () -> found = servers(FAILS, "10.0.0." + searches);

        poll(7200);

        assertEquals(20, restarts.size());
    }

    @Test
    void restartsOnlyOnceForTheSameServersIfConsulsOwnSearchSeemsToWork() {
        passed = servers(NO_OBSTACLE);
        found = servers(NO_OBSTACLE, "10.0.0.1");

        poll(3600);

        assertEquals(List.of(found), restarts);
    }

    @Test
    void letsASlowSearchOfConsulEndIfTheServersAreTheSame() {
        passed = servers(PROXY, "10.0.0.1");
        found = passed;

        poll(600);

        assertEquals(List.of(), restarts);
    }

    @Test
    void followsANewProbeEvenIfTheSearchFails() {
        passed = servers(NO_OBSTACLE, "10.0.0.1");
        found = servers(HANGS);
        poll(26);
        assertEquals(servers(HANGS, "10.0.0.1"), passed);

        found = servers(NO_OBSTACLE);
        poll(51);

        assertEquals(servers(NO_OBSTACLE, "10.0.0.1"), passed);
    }

    @Test
    void leavesAClientAloneThatGetsItsCertificateDuringTheSearch() {
        found = servers(FAILS, "10.0.0.1");
        duringSearch = () -> awaitsCertificate = false;

        poll(600);

        assertEquals(List.of(), restarts);
        assertEquals(1, searches);
    }

    private static PassedServers servers(Optional<SearchObstacle> obstacle, String... addresses) {
        return new PassedServers(
                new Sourced<>(List.of(addresses), Origin.byDefault("a search")), obstacle, /* needsDualStack= */ false);
    }

    private void poll(int seconds) {
        for (int second = 0; second < seconds; second++) {
            wait.poll(/* isApiClosed= */ true, bound);
            now = now.plusSeconds(1);
        }
    }

    @Override
    public boolean awaitsCertificate() {
        return awaitsCertificate;
    }

    @Override
    public PassedServers servers() {
        return passed;
    }

    @Override
    public PassedServers search() {
        searches++;
        duringSearch.run();
        return found;
    }

    @Override
    public void passAtNextStart(PassedServers servers) {
        restarts.add(servers);
        passed = servers;
    }
}

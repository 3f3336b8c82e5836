package consul.launcher.operator.schedule;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import consul.launcher.agent.api.AgentSelf;
import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.StateClient;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.servers.ConsulAgents;
import consul.launcher.common.files.DirectoryListing;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.protocol.Next;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Environment;
import consul.launcher.operator.cluster.ClusterObserver;
import consul.launcher.operator.store.SnapshotStore;
import consul.launcher.operator.task.Step;
import consul.launcher.testkit.DutyDriver;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Subnet;
import consul.launcher.testkit.TaggedInstances;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Rounds on a real server.
final class SnapshotTaskConsulIT {

    private static final String ADDRESS = Subnet.reserve().address(1);

    @TempDir
    private Path home;

    @TempDir
    private Path temporary;

    @AutoClose
    private Running server;

    private final RecordedLog log = new RecordedLog();
    private final InstantSource clock = InstantSource.system();
    private Settings settings;
    private ConsulClient agent;
    private StateClient state;

    @BeforeEach
    void start() throws Exception {
        String newServer = "-node-meta=" + AgentSelf.EMPTY_SINCE + ":" + clock.instant();
        server = RealConsul.find()
                .command("agent", "-dev", "-bind=" + ADDRESS, "-client=" + ADDRESS, newServer)
                .start();
        settings = Settings.read(new Environment(Map.of(
                "CONSUL_SNAPSHOT_URL",
                "file://" + home.resolve("store"),
                "CONSUL_SNAPSHOT_RESTORE",
                "auto",
                "TMPDIR",
                temporary.toString())));
        agent = new ConsulClient(
                new ConsulApiSettings.Address.Tcp(false, ADDRESS, 8500), settings.consulApi(), Eventually.PATIENCE);
        state = new StateClient(agent);
        Eventually.until(() -> "a write: " + server, () -> state.write("first", "") instanceof ApiAnswer.Ok);
    }

    private SnapshotTask task(Path data) {
        TaggedInstances ec2 = () -> {
            throw new AssertionError("EC2 is asked without a tag");
        };
        ClusterObserver observer =
                new ClusterObserver(Optional.empty(), new ConsulAgents(agent, agent::at), ec2, clock);
        return new SnapshotTask(settings, agent, observer, new LauncherFiles(data), log.log());
    }

    @Test
    void logsAFailureOnceThenSavesOneSnapshotAndLeavesNoFile() throws IOException {
        SnapshotTask task = task(home);
        Step step = DutyDriver.firstStep(Duty.SNAPSHOT, log.log());

        assertEquals(new Next.Retry(), task.run(step));
        assertEquals(new Next.Retry(), task.run(step));
        assertEquals(1, log.count("mount it into the container"), log::toString);

        Files.createDirectory(home.resolve("store"));
        assertInstanceOf(Next.After.class, task.run(step), log::toString);
        assertInstanceOf(Next.After.class, task.run(step), log::toString);
        assertEquals(1, SnapshotStore.open(settings).list().size());
        assertEquals("", SnapshotReport.read(new LauncherFiles(home)).trouble());
        assertEquals(List.of(), DirectoryListing.of(temporary));
    }
}

package consul.launcher.launch;

import consul.launcher.config.AgentSettings;
import consul.launcher.config.RecoveryMode;
import consul.launcher.config.Settings;
import consul.launcher.config.SnapshotSettings;
import consul.launcher.consul.ConsulClient;
import consul.launcher.operator.recovery.RecoveryFiles;
import consul.launcher.operator.snapshot.SnapshotRound.Report;
import consul.launcher.watch.SnapshotSchedule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/// Runs each round of the schedule as a process of its own, `consul-launcher snapshot scheduled`, which leaves its
/// report in the data directory.
public record SnapshotProcess(Settings settings, Path data) implements SnapshotSchedule.Rounds {

    /// The first line says when the next round is due, the others what is wrong.
    public static final String REPORT = "launcher/snapshots";

    public static final String SOON = "soon";

    @Override
    public Process start(ConsulClient agent) throws IOException {
        // In the image the starter isn't beside the jar, but on the PATH.
        Path beside = Path.of(System.getProperty("java.class.path")).resolveSibling("consul-launcher");
        String launcher = Files.isExecutable(beside) ? beside.toString() : "consul-launcher";
        ProcessBuilder round = new ProcessBuilder(launcher, "snapshot", "scheduled")
                .inheritIO()
                .redirectInput(Path.of("/dev/null").toFile());
        Map<String, String> variables = round.environment();
        variables.put("CONSUL_HTTP_ADDR", agent.address().toString());
        variables.put("CONSUL_DATA_DIR", data.toString());
        // The tag may come from the agent's arguments, which the round doesn't get.
        settings.agent().tag().ifPresent(tag -> {
            variables.put(AgentSettings.TAG_KEY, tag.key());
            variables.put(AgentSettings.TAG_VALUE, tag.value());
        });
        return round.start();
    }

    @Override
    public Report report() throws IOException {
        String[] lines = new RecoveryFiles(data).read(REPORT).orElse(SOON).split("\n", 2);
        try {
            return new Report(
                    lines[0].equals(SOON) ? Optional.empty() : Optional.of(Instant.parse(lines[0])),
                    lines.length < 2 ? "" : lines[1]);
        } catch (DateTimeException e) {
            throw new IOException(data.resolve(REPORT) + " is damaged", e);
        }
    }

    @Override
    public boolean isUndecided() {
        return isUndecided(settings.snapshot(), data);
    }

    /// Whether the server's cluster is new, and may get the state of a lost one by itself.
    public static boolean isUndecided(SnapshotSettings settings, Path data) {
        try {
            return settings.location().isPresent()
                    && settings.restore() == RecoveryMode.AUTO
                    && NewServer.marked(data).isPresent();
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void settled() throws IOException {
        NewServer.settled(data);
    }
}

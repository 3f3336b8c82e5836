package consul.launcher.demo;

import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;

/// A server's instance in the [Rehearsal], with a small disk and one task after the other.
final class ServerInstance {

    private final LocalAgent.Spec spec;
    private final Path directory;

    private Optional<LocalAgent> task = Optional.empty();

    /// When the task began, was told to stop, or ended.
    private Instant changed = Instant.EPOCH;

    ServerInstance(LocalAgent.Spec spec, LocalCluster cluster) {
        this.spec = spec;
        directory = cluster.share(spec.id());
        Path disk = cluster.share(spec.id() + "/data");
        Command.of("mount", "-t", "tmpfs", "-o", "size=450m", "tmpfs", disk)
                .run()
                .exits(0);
        write("launched", Instant.now().truncatedTo(ChronoUnit.SECONDS));
    }

    LocalAgent.Spec spec() {
        return spec;
    }

    Optional<LocalAgent> task() {
        return task;
    }

    boolean isUnchangedFor(Duration time) {
        return changed.plus(time).isBefore(Instant.now());
    }

    void run(LocalAgent agent) {
        task = Optional.of(agent);
        changed = Instant.now();
        Agents.writeExec(directory.resolve("container"), agent);
        write("task", HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong(), 12));
    }

    /// Carries an order out, if it was given, before its file tells that it is taken.
    void obey(String order, Runnable action) {
        if (Files.exists(directory.resolve(order))) {
            action.run();
            remove(order);
        }
    }

    void freeze() {
        for (ProcessHandle consul : task.map(agent -> agent.processes("consul")).orElse(List.of())) {
            Running.send("STOP", Long.toString(consul.pid()));
        }
    }

    /// Doesn't wait for the task's end.
    void stop() {
        task.flatMap(agent -> ProcessHandle.of(agent.process().pid())).ifPresent(ProcessHandle::destroy);
        changed = Instant.now();
    }

    boolean hasDeadTask() {
        return task.filter(agent -> !agent.process().isAlive()).isPresent();
    }

    void kill() {
        task.ifPresent(LocalAgent::kill);
        task = Optional.empty();
        changed = Instant.now();
        remove("task");
    }

    void terminate() {
        kill();
        remove("launched");
    }

    private void write(String name, Object line) {
        Unchecked.io(() -> Files.writeString(directory.resolve(name), line + "\n"));
    }

    private void remove(String name) {
        Unchecked.io(() -> Files.deleteIfExists(directory.resolve(name)));
    }
}

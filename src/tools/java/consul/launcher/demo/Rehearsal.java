package consul.launcher.demo;

import consul.launcher.testkit.Authority;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// `bin/demo --runbook`: plays the autoscaling group and ECS for the stand-ins in `bin/lib/rehearsal`, as root of
/// namespaces of its own. Both sides talk by files in the demo's directory:
///
/// | file | meaning |
/// |---|---|
/// | `ID/launched`, `ID/task` | the instance runs; so does the container with this id |
/// | `ID/container` | runs a command in that container |
/// | `ID/freeze`, `kill`, `stop`, `terminate`; `deploy`, `certificate` | orders, removed once they are taken |
/// | `deploying`, `no-capacity`, `no-image`, `no-tasks` | states |
/// | `activities`, `events` | what the group and ECS have done |
final class Rehearsal {

    /// For which an instance boots, ECS waits before the next task, and a deployment looks at a new one.
    private static final Duration PAUSE = Duration.ofSeconds(15);

    private final LocalCluster cluster;
    private final Agents agents;
    private final Path directory;
    private final Authority authority;
    private final Progress progress;

    private final List<ServerInstance> instances = new ArrayList<>();

    /// The tasks that the deployment has still to replace.
    private final List<LocalAgent> outdated = new ArrayList<>();

    private Instant nextLaunch = Instant.EPOCH;

    Rehearsal(LocalCluster cluster, Agents agents, Path directory, Progress progress) {
        this.cluster = cluster;
        this.agents = agents;
        this.directory = directory;
        this.progress = progress;
        authority = new Authority(directory);
    }

    /// Returns the script that opens the user's shell.
    Path form() {
        progress.await("the servers' certificate", () -> agents.use(authority.issue(Duration.ofDays(365))));
        // A mount of its own can be made read-only.
        Path store = cluster.share("snapshots");
        Command.of("mount", "--bind", store, store).run().exits(0);
        step();
        agents.completeCluster(progress);
        return writeShell();
    }

    private Path writeShell() {
        Path shell = directory.resolve("shell");
        Path standIns = Path.of("bin/lib/rehearsal").toAbsolutePath();
        Agents.writeScript(
                shell,
                "nsenter --target %d --user --mount --net --preserve-credentials env DEMO=%s PATH=%s:\"$PATH\" PS1='demo$ ' bash --norc"
                        .formatted(ProcessHandle.current().pid(), Agents.quoted(directory), Agents.quoted(standIns)));
        return shell;
    }

    /// Does what is due now, and waits for nothing.
    void step() {
        List.copyOf(instances).forEach(this::obeyOrders);
        renewCertificate();
        launchMissing();
        instances.forEach(this::keepTaskRunning);
        deploy();
    }

    private void obeyOrders(ServerInstance instance) {
        instance.obey("freeze", instance::freeze);
        instance.obey("stop", instance::stop);
        instance.obey("kill", () -> endTask(instance));
        instance.obey("terminate", () -> terminate(instance));
    }

    private void terminate(ServerInstance instance) {
        instance.terminate();
        instances.remove(instance);
        agents.terminate(instance.spec());
        nextLaunch = Instant.now().plus(PAUSE);
        report("activities", "Successful: terminating " + instance.spec().id());
    }

    private void endTask(ServerInstance instance) {
        instance.kill();
        report("events", "the task on " + instance.spec().id() + " has ended");
    }

    private void renewCertificate() {
        if (exists("certificate")) {
            String seconds = Unchecked.read(directory.resolve("certificate")).strip();
            agents.use(authority.issue(Duration.ofSeconds(Long.parseLong(seconds))));
            remove("certificate");
        }
    }

    private void launchMissing() {
        if (instances.size() == Agents.SERVERS || Instant.now().isBefore(nextLaunch)) {
            return;
        }
        if (exists("no-capacity")) {
            nextLaunch = Instant.now().plus(PAUSE);
            report("activities", "Failed: launching an instance: EC2 has no capacity for its type");
            return;
        }
        for (LocalAgent.Spec spec : agents.launchMissingServers()) {
            instances.add(new ServerInstance(spec, cluster));
            report("activities", "Successful: launching " + spec.id());
        }
    }

    private void keepTaskRunning(ServerInstance instance) {
        if (instance.hasDeadTask()) {
            endTask(instance);
        }
        if (instance.task().isPresent() || exists("no-tasks") || !instance.isUnchangedFor(PAUSE)) {
            return;
        }
        if (exists("no-image")) {
            instance.kill();
            report("events", "no task on " + instance.spec().id() + ": CannotPullContainerError");
            return;
        }
        instance.run(agents.start(instance.spec()));
        report("events", "started a task on " + instance.spec().id());
    }

    /// One task at a time, and only while all are ready.
    private void deploy() {
        if (exists("deploy")) {
            outdated.clear();
            instances.forEach(instance -> instance.task().ifPresent(outdated::add));
            report("deploying", "a deployment begins");
            remove("deploy");
        }
        if (!exists("deploying") || !areAllReady()) {
            return;
        }
        Optional<ServerInstance> next = instances.stream()
                .filter(instance -> instance.task().filter(outdated::contains).isPresent())
                .findFirst();
        if (next.isPresent()) {
            next.get().stop();
        } else {
            report("events", "the deployment is completed");
            remove("deploying");
        }
    }

    private boolean areAllReady() {
        return instances.size() == Agents.SERVERS && instances.stream().allMatch(Rehearsal::isReady);
    }

    private static boolean isReady(ServerInstance instance) {
        return instance.isUnchangedFor(PAUSE)
                && instance.task().filter(LocalAgent::isReady).isPresent();
    }

    private void report(String file, String text) {
        String line = Instant.now().truncatedTo(ChronoUnit.SECONDS) + "  " + text + "\n";
        Unchecked.io(() ->
                Files.writeString(directory.resolve(file), line, StandardOpenOption.CREATE, StandardOpenOption.APPEND));
        progress.event(text);
    }

    private boolean exists(String name) {
        return Files.exists(directory.resolve(name));
    }

    private void remove(String name) {
        Unchecked.delete(directory.resolve(name));
    }
}

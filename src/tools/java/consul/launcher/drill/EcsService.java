package consul.launcher.drill;

import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.Running;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/// Plays ECS for the agents of one role, one task on each instance, by the rules of AWS's developer guide:
///
/// - A task is healthy from its first passed check on. Failures don't count before that, within the start period.
/// - A task whose check fails `retries` times in a row is stopped and replaced. So is one that ends.
/// - A deployment stops an old task while enough others are healthy: `minimumHealthyPercent`, rounded up.
///
/// With host networking the old task ends first, and the new one comes 15 to 60 s later.
final class EcsService implements AutoCloseable {

    /// How much faster than the real one its clock runs.
    private static final int SPEED = 5;

    /// Not scaled, since Consul's clock isn't: autopilot drops a server that is away for this long.
    private static final Duration SHORTEST_GAP = Duration.ofSeconds(15);

    private static final Duration GAP_SPREAD = Duration.ofSeconds(45);

    private final Stage stage;
    private final ServiceTemplate template;
    private final Map<LocalAgent.Spec, Thread> instances = new ConcurrentHashMap<>();
    private final Map<LocalAgent.Spec, Integer> healthyRevisions = new HashMap<>();
    private final List<LocalAgent> replaced = new CopyOnWriteArrayList<>();
    private final Random random = new Random(1);
    private volatile int revision;

    EcsService(Stage stage, LocalAgent.Role role) {
        this.stage = stage;
        this.template = ServiceTemplate.of(stage.cluster().launcher(), role).fasterBy(SPEED);
        stage.setForRole(role, template.environment());
    }

    ServiceTemplate template() {
        return template;
    }

    /// Takes a started agent for a task of this service.
    LocalAgent adopt(LocalAgent agent) {
        int started = revision;
        instances.put(agent.spec(), Thread.ofPlatform().daemon().start(() -> runTasks(agent, started)));
        return agent;
    }

    /// Ends an instance as one that loses its power.
    void lose(LocalAgent.Spec instance) {
        forget(instance);
        stage.lose(stage.cluster().agent(instance.id()), "terminate");
    }

    /// Begins a deployment, whose tasks get the stage's variables as they are now.
    synchronized void beginDeployment() {
        revision++;
    }

    void deploy() {
        beginDeployment();
        for (int count = 1; count <= instances.size(); count++) {
            awaitHealthy(count);
        }
    }

    void awaitHealthy() {
        awaitHealthy(instances.size());
    }

    private void awaitHealthy(int count) {
        stage.until(count + " healthy tasks of the newest deployment", () -> healthyTasksOf(revision) >= count);
    }

    private synchronized int healthyTasksOf(int wanted) {
        return Collections.frequency(healthyRevisions.values(), wanted);
    }

    /// The tasks that were stopped for their health.
    List<LocalAgent> replaced() {
        return List.copyOf(replaced);
    }

    private void runTasks(LocalAgent first, int firstRevision) {
        try {
            LocalAgent task = first;
            int started = firstRevision;
            while (true) {
                watch(task, started);
                stop(task);
                Thread.sleep(SHORTEST_GAP.plusMillis(random.nextLong(GAP_SPREAD.toMillis() / SPEED)));
                started = revision;
                task = stage.restart(task);
            }
        } catch (InterruptedException | AssertionError e) {
            if (instances.containsKey(first.spec())) {
                stage.note("ECS gives up on " + first + ": " + e);
            }
        }
    }

    /// Returns when the task is to be stopped, or has ended.
    private void watch(LocalAgent task, int started) throws InterruptedException {
        Instant graceEnds = Instant.now().plus(template.startPeriod());
        int failures = 0;
        while (task.process().isAlive() && !mayDeploy(task, started)) {
            Thread.sleep(template.interval());
            Running.Finished check = stage.cluster().shell(task, template.check());
            if (check.exitCode() == 0) {
                markHealthy(task, started);
                graceEnds = Instant.MIN;
                failures = 0;
            } else if (Instant.now().isAfter(graceEnds)) {
                failures++;
            }
            if (failures == template.retries()) {
                stage.note("ECS replaces " + task + ": " + check.stdout().strip());
                replaced.add(task);
                return;
            }
        }
    }

    private synchronized void markHealthy(LocalAgent task, int started) {
        if (healthyRevisions.put(task.spec(), started) == null) {
            stage.note("healthy " + task);
        }
    }

    /// If so, the task no longer counts as healthy.
    private synchronized boolean mayDeploy(LocalAgent task, int started) {
        int others = healthyRevisions.size() - (healthyRevisions.containsKey(task.spec()) ? 1 : 0);
        if (started == revision || others < Math.ceilDiv(instances.size() * template.minimumHealthyPercent(), 100)) {
            return false;
        }
        healthyRevisions.remove(task.spec());
        stage.note("the deployment stops " + task);
        return true;
    }

    private void stop(LocalAgent task) {
        markStopped(task.spec());
        if (task.process().isAlive()) {
            task.stop();
        }
    }

    private synchronized void markStopped(LocalAgent.Spec instance) {
        healthyRevisions.remove(instance);
    }

    /// Leaves an instance alone from now on, as one that is stopped or hangs.
    void forget(LocalAgent.Spec instance) {
        Thread thread = Objects.requireNonNull(instances.remove(instance));
        thread.interrupt();
        stage.until("ECS to let go of " + instance.id(), () -> !thread.isAlive());
        markStopped(instance);
    }

    @Override
    public void close() {
        Set.copyOf(instances.keySet()).forEach(this::forget);
    }
}

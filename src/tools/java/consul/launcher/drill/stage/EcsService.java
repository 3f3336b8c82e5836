package consul.launcher.drill.stage;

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
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/// Plays ECS for the agents of one service, one task on each instance. The scheduler's rules are those of AWS's
/// developer guide, the others those of the ECS container agent 1.105:
///
/// - The first check comes one interval after the start, and the scheduler hears of a result within 20 s.
/// - A task is healthy from its first passed check on. Failures don't count before that, within the start period.
/// - A task whose check fails `retries` times in a row is stopped and replaced.
/// - A container that ends is restarted in its task if its `restartPolicy` says so. Otherwise the task is replaced.
/// - A deployment stops an old task while enough others are healthy: `minimumHealthyPercent`, rounded up.
/// - A deployment doesn't stop a protected task.
/// - A stop is TERM, and KILL after `stopTimeout`. When the instance shuts down, KILL comes after 10 s.
/// - A daemon is stopped together with the instance's last application.
///
/// With host networking the old task ends first, and the new one comes 15 to 60 s later.
public final class EcsService implements AutoCloseable {

    /// How ECS's time passes.
    ///
    /// @param speed how much faster than the real one its clock runs
    /// @param shortestGap between two tasks. It isn't scaled, since Consul's clock isn't
    public record Pace(int speed, Duration shortestGap, Duration longestGap) {

        /// Autopilot drops a server that is away for 15 s.
        public static final Pace FAST = new Pace(5, Duration.ofSeconds(15), Duration.ofSeconds(24));

        /// With the shortest gap every time, so that clusters can be compared.
        public static final Pace FASTEST = new Pace(5, Duration.ofSeconds(15), Duration.ofSeconds(15));

        /// The real clock, with the shortest gap every time.
        public static final Pace REAL_TIME = new Pace(1, Duration.ofSeconds(15), Duration.ofSeconds(15));

        /// The real clock, with the longest gap.
        public static final Pace SLOWEST = new Pace(1, Duration.ofSeconds(60), Duration.ofSeconds(60));
    }

    private static final Duration LONGEST_REPORT = Duration.ofSeconds(20);
    private static final Duration RESTART_DELAY = Duration.ofSeconds(6);
    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(10);

    /// How soon the end of a container, and a deployment's turn, are noticed.
    private static final Duration TICK = Duration.ofMillis(200);

    private final Stage stage;
    private final ServiceTemplate template;
    private final Pace pace;
    private final Map<LocalAgent.Spec, Thread> instances = new ConcurrentHashMap<>();
    private final Map<LocalAgent.Spec, LocalAgent> containers = new ConcurrentHashMap<>();
    private final Map<LocalAgent.Spec, Integer> healthyRevisions = new HashMap<>();
    private final List<LocalAgent> replaced = new CopyOnWriteArrayList<>();
    private final Set<LocalAgent.Spec> protectedTasks = ConcurrentHashMap.newKeySet();
    private final Random random = new Random(1);

    private volatile int revision;
    private boolean isHalted;

    /// The shipped service of a role. The stage's agents of that role get its variables.
    public EcsService(Stage stage, LocalAgent.Role role) {
        this(stage, ServiceTemplate.of(stage.cluster().launcher(), role), Pace.FAST);
        stage.starter().setForRole(role, template.environment());
    }

    public EcsService(Stage stage, ServiceTemplate template, Pace pace) {
        this.stage = stage;
        this.template = template.fasterBy(pace.speed());
        this.pace = pace;
    }

    public ServiceTemplate template() {
        return template;
    }

    /// Takes a started agent for a task of this service.
    public LocalAgent adopt(LocalAgent agent) {
        int started = revision;
        containers.put(agent.spec(), agent);
        instances.put(agent.spec(), Thread.ofPlatform().daemon().start(() -> runTasks(agent, started)));
        return agent;
    }

    /// Ends an instance as one that loses its power.
    public void lose(LocalAgent.Spec instance) {
        forget(instance);
        stage.faults().lose(stage.cluster().agent(instance.id()), "terminate");
    }

    /// The container that was last started on an instance.
    public LocalAgent container(LocalAgent.Spec instance) {
        return Objects.requireNonNull(containers.get(instance));
    }

    /// Drains an instance that is to be terminated. Returns when its daemon has ended.
    ///
    /// @param stopApplication tells the last application to stop, and doesn't wait for it
    public void drain(LocalAgent.Spec instance, Runnable stopApplication) {
        forget(instance);
        stage.faults().announceTermination(container(instance));
        stopApplication.run();
        container(instance).stop(template.stopTimeout());
    }

    /// Ends an instance's container as its shutdown does, and starts the next task.
    public void reboot(LocalAgent.Spec instance) {
        forget(instance);
        stage.report().note("reboot of " + container(instance));
        container(instance).stop(SHUTDOWN_TIMEOUT);
        stage.faults().letPass(gap());
        adopt(stage.instances().restart(container(instance), template.environment()));
    }

    /// Begins a deployment, whose tasks get the stage's variables as they are now.
    public synchronized void beginDeployment() {
        revision++;
        isHalted = false;
    }

    /// Stops no further task for the current deployment. A task that it has already stopped is still replaced.
    public synchronized void haltDeployment() {
        isHalted = true;
    }

    /// Keeps deployments from stopping the task on this instance, until it is released.
    public void protect(LocalAgent.Spec instance) {
        protectedTasks.add(instance);
    }

    public void release(LocalAgent.Spec instance) {
        protectedTasks.remove(instance);
    }

    /// Stops all tasks at once, as a desired count of 0 does. Returns when they have ended.
    public void scaleToZero() {
        close();
        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            containers.values().forEach(task -> threads.execute(() -> task.stop(template.stopTimeout())));
        }
        stage.report().note("all tasks are stopped");
    }

    /// Starts a task on each instance again.
    public void scaleUp() {
        for (LocalAgent stopped : List.copyOf(containers.values())) {
            adopt(stage.instances().restart(stopped, template.environment()));
        }
    }

    /// Whether each instance has a healthy task of the newest deployment.
    public boolean isDeployed() {
        return healthyTasksOf(revision) >= instances.size();
    }

    public void deploy() {
        beginDeployment();
        for (int count = 1; count <= instances.size(); count++) {
            awaitHealthy(count);
        }
    }

    public void awaitHealthy() {
        awaitHealthy(instances.size());
    }

    /// Waits for so many healthy tasks of the newest deployment.
    public void awaitHealthy(int count) {
        stage.until(count + " healthy tasks of the newest deployment", () -> healthyTasksOf(revision) >= count);
    }

    private synchronized int healthyTasksOf(int wanted) {
        return Collections.frequency(healthyRevisions.values(), wanted);
    }

    /// The tasks that were stopped for their health.
    public List<LocalAgent> replaced() {
        return List.copyOf(replaced);
    }

    /// Whether the scheduler takes the task on this instance for healthy.
    public synchronized boolean isHealthy(LocalAgent.Spec instance) {
        return healthyRevisions.containsKey(instance);
    }

    private void runTasks(LocalAgent first, int firstRevision) {
        LocalAgent.Spec instance = first.spec();
        try {
            int started = firstRevision;
            while (true) {
                runTask(instance, started);
                markStopped(instance);
                container(instance).stop(template.stopTimeout());
                Thread.sleep(gap());
                started = revision;
                containers.put(instance, stage.instances().restart(container(instance), template.environment()));
            }
        } catch (InterruptedException | AssertionError e) {
            if (instances.containsKey(instance)) {
                stage.report().note("ECS gives up on " + first + ": " + e);
            }
        }
    }

    /// Returns when the task is to be stopped, or has ended.
    private void runTask(LocalAgent.Spec instance, int started) throws InterruptedException {
        while (true) {
            LocalAgent container = container(instance);
            Instant began = Instant.now();
            watch(container, started);
            if (container.process().isAlive() || !isRestarted(Duration.between(began, Instant.now()))) {
                return;
            }
            Thread.sleep(RESTART_DELAY);
            stage.report().note("the restart policy applies to " + container);
            // A container keeps its task's variables.
            containers.put(instance, stage.instances().restartAsItWas(container));
        }
    }

    private boolean isRestarted(Duration lifetime) {
        return lifetime.compareTo(template.restartAttemptPeriod()) >= 0;
    }

    private Duration gap() {
        return pace.shortestGap().plus(upTo(pace.longestGap().minus(pace.shortestGap())));
    }

    private Duration upTo(Duration longest) {
        return Duration.ofMillis(random.nextLong(longest.toMillis() + 1));
    }

    /// Returns when the task is to be stopped, or its container has ended.
    private void watch(LocalAgent task, int started) throws InterruptedException {
        Instant graceEnds = Instant.now().plus(template.startPeriod());
        Instant nextCheck = Instant.now().plus(template.interval());
        int failures = 0;
        while (task.process().isAlive() && !mayDeploy(task, started)) {
            if (Instant.now().isBefore(nextCheck)) {
                Thread.sleep(TICK);
                continue;
            }
            Running.Finished check = stage.cluster().shell(task, template.check(), template.timeout());
            nextCheck = Instant.now().plus(template.interval());
            if (check.exitCode() == 0) {
                reportHealthy(task, started);
                graceEnds = Instant.MIN;
                failures = 0;
            } else if (Instant.now().isAfter(graceEnds)) {
                failures++;
            }
            if (failures == template.retries()) {
                awaitReport();
                stage.report()
                        .note("ECS replaces " + task + ": " + check.stdout().strip());
                replaced.add(task);
                return;
            }
        }
    }

    private void reportHealthy(LocalAgent task, int started) throws InterruptedException {
        if (!isHealthy(task.spec())) {
            awaitReport();
            markHealthy(task, started);
        }
    }

    private void awaitReport() throws InterruptedException {
        Thread.sleep(upTo(LONGEST_REPORT.dividedBy(pace.speed())));
    }

    private synchronized void markHealthy(LocalAgent task, int started) {
        healthyRevisions.put(task.spec(), started);
        stage.report().note("healthy " + task);
    }

    /// If so, the task no longer counts as healthy.
    private synchronized boolean mayDeploy(LocalAgent task, int started) {
        if (isHalted || protectedTasks.contains(task.spec())) {
            return false;
        }
        int others = healthyRevisions.size() - (healthyRevisions.containsKey(task.spec()) ? 1 : 0);
        if (started == revision || others < Math.ceilDiv(instances.size() * template.minimumHealthyPercent(), 100)) {
            return false;
        }
        healthyRevisions.remove(task.spec());
        stage.report().note("the deployment stops " + task);
        return true;
    }

    private synchronized void markStopped(LocalAgent.Spec instance) {
        healthyRevisions.remove(instance);
    }

    /// Leaves an instance alone from now on, as one that is stopped or hangs.
    public void forget(LocalAgent.Spec instance) {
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

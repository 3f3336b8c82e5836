package consul.launcher.drill.stage;

import consul.launcher.testkit.Command;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.InstanceNetwork;
import consul.launcher.testkit.InstanceNetwork.Cut;
import consul.launcher.testkit.InstanceNetwork.Traffic;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.LocalCluster;
import consul.launcher.testkit.Running;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// The faults that a scenario causes: lost instances, cuts of the network and full or stalled disks.
public final class InstanceFaults {

    private final LocalCluster cluster;
    private final Run run;
    private final Optional<InstanceNetwork> network;
    private final DrillInstances instances;
    private final DrillReport report;

    InstanceFaults(
            LocalCluster cluster,
            Run run,
            Optional<InstanceNetwork> network,
            DrillInstances instances,
            DrillReport report) {
        this.cluster = cluster;
        this.run = run;
        this.network = network;
        this.instances = instances;
        this.report = report;
    }

    /// The autoscaling group begins to terminate an instance. Nobody is sent to it any more, as by a load balancer.
    public void announceTermination(LocalAgent agent) {
        instances.withdraw(agent);
        openTerminationHook(agent);
    }

    /// As above, for a server that still gets requests.
    public void openTerminationHook(LocalAgent agent) {
        cluster.ec2().command("notice", "kind=autoscaling,id=" + agent.spec().id());
        report.note("about to terminate " + agent);
    }

    /// Ends an instance as one that loses its power, and lets EC2 say so.
    ///
    /// @param command of the EC2 mock: `terminate` or `stop`
    public void lose(LocalAgent agent, String command) {
        instances.withdraw(agent);
        instances.powerOff(agent);
        String after = command.equals("terminate") ? ",after=" + shuttingDown() : "";
        cluster.ec2().command(command, "id=" + agent.spec().id() + after);
        report.note(command + " " + agent);
    }

    /// For how long an instance is `shutting-down` before it is `terminated`: 45 s is usual.
    private int shuttingDown() {
        return run.defaults() ? 45 : 5;
    }

    /// Ends an instance that hangs, and that EC2 calls `terminated` only after so many seconds.
    public void terminateSlowly(LocalAgent agent, int seconds) {
        instances.withdraw(agent);
        agent.signalConsul("STOP");
        report.note("hangs: " + agent);
        cluster.ec2().command("terminate", "id=" + agent.spec().id() + ",after=" + seconds);
        CompletableFuture.delayedExecutor(seconds, TimeUnit.SECONDS).execute(() -> instances.powerOff(agent));
    }

    /// That of a scenario which [cuts it][Scenario#cutsNetwork].
    public InstanceNetwork network() {
        return network.orElseThrow();
    }

    /// Cuts an instance off from all others. It still reaches EC2.
    public Cut cutOff(LocalAgent agent) {
        return noted("all traffic of " + agent, network().isolate(agent.spec().address()));
    }

    /// As above, for some of its traffic.
    public Cut cutOff(LocalAgent agent, Traffic... traffic) {
        Cut cut = network().cutBetween(agent.spec().address(), network().everyone(), traffic);
        return noted(List.of(traffic) + " of " + agent, cut);
    }

    /// Puts a cut, and later its end, into the timeline.
    private Cut noted(String what, Cut cut) {
        report.note("cut: " + what);
        return () -> {
            cut.heal();
            report.note("passes again: " + what);
        };
    }

    /// Fills or frees the disk for Consul. A limit on the size of its files stands for that, since it needs no root.
    public void fillDisk(LocalAgent agent, boolean full) {
        String limit = full ? "--fsize=1:" : "--fsize=unlimited:";
        for (ProcessHandle consul : agent.processes("consul")) {
            Running.Finished said =
                    Command.of("prlimit", "--pid", consul.pid(), limit).run();
            if (said.exitCode() != 0 && consul.isAlive()) {
                throw new AssertionError("prlimit failed: " + said);
            }
        }
        report.note("the disk of " + agent + (full ? " is full" : " has room again"));
    }

    /// Stalls the disk for the Consul that runs now, until the result is run or the task ends. `strace` holds Consul's
    /// syncs, which needs no root under `bin/lib/apart`.
    public Runnable stallDisk(LocalAgent agent) {
        List<Running> tracers = agent.processes("consul").stream()
                .map(InstanceFaults::holdSyncs)
                .toList();
        Runnable release = () -> tracers.forEach(Running::close);
        // Even a killed Consul ends only when strace lets it go.
        var _ = agent.process().onExit().thenRun(release);
        report.note("the disk of " + agent + " stalls");
        return release;
    }

    private static Running holdSyncs(ProcessHandle consul) {
        Running strace = Command.of(
                        "strace",
                        "-f",
                        "-p",
                        consul.pid(),
                        "--trace=fsync,fdatasync",
                        "--inject=fsync,fdatasync:delay_enter=3600s")
                .start();
        Eventually.until(
                () -> "strace to attach: " + strace,
                () -> strace.stderrSoFar().contains(" attached") || !consul.isAlive());
        return strace;
    }

    /// The length of a fault, not a wait for something.
    public void letPass(Duration time) {
        report.note("nobody acts for " + time.toSeconds() + " s");
        Instant end = Instant.now().plus(time);
        Eventually.until(
                "the time to pass", time.multipliedBy(2), () -> Instant.now().isAfter(end));
    }
}

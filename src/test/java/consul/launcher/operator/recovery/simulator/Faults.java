package consul.launcher.operator.recovery.simulator;

import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.recovery.simulator.SimulatedEc2.Trouble;
import consul.launcher.operator.recovery.simulator.SimulatedEc2.Troubled;
import java.util.List;
import java.util.SplittableRandom;

/// What chance, AWS or a person can do to a cluster, each at the present moment.
final class Faults {

    private final SimulatedHistory history;
    private final SimulatedEc2 cloud;
    private final SplittableRandom random;
    private int moves = 1;

    Faults(SimulatedHistory history) {
        this.history = history;
        this.cloud = history.cloud;
        this.random = history.random;
    }

    SimulatedServer any() {
        return any(cloud.servers);
    }

    <T> T any(List<T> of) {
        return of.get(random.nextInt(of.size()));
    }

    List<SimulatedServer> in(State state) {
        return cloud.servers.stream().filter(server -> server.state == state).toList();
    }

    void terminate(SimulatedServer server) {
        cloud.terminate(server, history.now);
    }

    void terminateOne() {
        List<SimulatedServer> running = in(State.RUNNING);
        List<SimulatedServer> holders =
                running.stream().filter(server -> !server.disk.isBlank()).toList();
        if (!running.isEmpty()) {
            terminate(any(holders.isEmpty() ? running : holders));
        }
    }

    /// The machine freezes, and the group takes it out. The hook holds it until no heartbeat has come for its timeout.
    void hang(SimulatedServer server) {
        if (server.state == State.RUNNING) {
            server.dies = history.now;
            history.group.takeOut(server);
        }
    }

    void launchBlank() {
        history.launch(cloud.newDisk(), 0);
    }

    /// A new instance, mostly with a new disk; once in a while with the disk of one that is terminated.
    void replaceOne() {
        int group = any().group;
        List<SimulatedServer> gone = in(State.TERMINATED).stream()
                .filter(server -> !server.disk.isBlank())
                .toList();
        SimulatedDisk disk = cloud.newDisk();
        if (moves > 0 && !gone.isEmpty() && random.nextInt(6) == 0) {
            // One only: two disks of the old majority that come back after its death was proven can outvote anybody.
            moves--;
            SimulatedServer old = any(gone);
            SimulatedDisk moved = old.disk;
            old.disk = disk;
            disk = moved;
        }
        history.launch(disk, group);
    }

    void stopOne() {
        List<SimulatedServer> running = in(State.RUNNING);
        if (!running.isEmpty()) {
            stop(any(running));
        }
    }

    void stop(SimulatedServer server) {
        if (server.state == State.RUNNING) {
            server.change(State.STOPPING, history.now);
            server.dies = history.now + random.nextInt(6);
            server.terminates = history.now + 6 + random.nextInt(30);
            server.boots = Long.MAX_VALUE;
        }
    }

    void startOne() {
        List<SimulatedServer> stopped = in(State.STOPPED);
        if (!stopped.isEmpty()) {
            start(any(stopped));
        }
    }

    void start(SimulatedServer server) {
        if (server.state == State.STOPPED) {
            server.change(State.RUNNING, history.now);
            server.started = history.now;
            server.dies = Long.MAX_VALUE;
            server.boots = history.now + SimulatedEc2.BOOT;
            if (random.nextBoolean()) {
                cloud.newAddress(server);
            }
        }
    }

    /// With a quick restart, as Docker's.
    void killOne() {
        kill(any(), 1 + random.nextInt(15));
    }

    /// ECS ends the task, and starts the next.
    void restartTask(SimulatedServer server) {
        kill(server, SimulatedLauncher.ecsPause(random));
    }

    /// @param pause the seconds until the next start
    void kill(SimulatedServer server, int pause) {
        SimulatedLauncher launcher = history.launcherOf(server);
        if (launcher.isAlive()) {
            launcher.kill(pause);
        }
    }

    void moveDataAway(SimulatedServer server) {
        restartTask(server);
        server.disk = cloud.newDisk();
        server.disk.nodeName = server.name;
    }

    /// A follower's disk takes nothing for so many seconds. Half of the time it is full, and else only slow.
    void stall(SimulatedServer server, int seconds) {
        if (!server.leader) {
            server.stalledUntil = history.now + seconds;
            server.isFull = random.nextBoolean();
        }
    }

    void cutOff(SimulatedServer server) {
        server.group = 1;
        history.changed = true;
    }

    void partition() {
        if (random.nextInt(3) == 0) {
            cutOff(any());
        } else {
            cloud.servers.forEach(server -> server.group = random.nextInt(2));
            history.changed = true;
        }
    }

    /// For the partitions that come, and one that lasts.
    void changeCut(SimulatedNetwork.Cut cut) {
        cloud.network.cut = cut;
        history.changed = true;
    }

    void join() {
        cloud.servers.forEach(server -> server.group = 0);
        history.changed = true;
    }

    void trouble(Trouble kind) {
        long until = history.now + 10 + random.nextInt(200);
        cloud.troubles.add(new Troubled(kind, history.now, until, ""));
    }

    void glitch() {
        if (cloud.troubles.stream().noneMatch(one -> one.trouble() == Trouble.GLITCH)) {
            // Two answers prove a death; two bad moments of the API that name the same instance would prove it wrongly.
            String victim = random.nextBoolean() ? any().id : "*";
            cloud.troubles.add(new Troubled(Trouble.GLITCH, history.now, history.now + 24, victim));
        }
    }

    /// All that can come back comes back.
    void heal() {
        cloud.troubles.clear();
        join();
        for (SimulatedServer server : cloud.servers) {
            server.deniesAcl = false;
            server.stalledUntil = Math.min(server.stalledUntil, history.now);
            server.disk.files.remove("raft/peers.json", SimulatedLauncher.STRAY);
            start(server);
        }
    }
}

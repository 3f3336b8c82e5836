package consul.launcher.operator.recovery;

import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.recovery.SimulatedEc2.Trouble;
import consul.launcher.operator.recovery.SimulatedEc2.Troubled;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;

/// What happens to a cluster, and when.
final class Story {

    /// The troubles that last; a glitch has rules of its own.
    private static final List<Trouble> LASTING = List.copyOf(EnumSet.complementOf(EnumSet.of(Trouble.GLITCH)));

    private record Happening(long second, Runnable what) {}

    private final SimulatedHistory history;
    private final SimulatedEc2 cloud;
    private final SplittableRandom random;
    private final List<Happening> happenings = new ArrayList<>();
    private int told;
    private int moves = 1;

    Story(SimulatedHistory history) {
        this.history = history;
        this.cloud = history.cloud;
        this.random = history.random;
    }

    /// The drill and nothing else: a majority is terminated and replaced.
    void drill(int size, int apart) {
        for (int i = 0; i <= size / 2; i++) {
            int goes = i;
            at(60 + (long) i * apart, () -> terminate(cloud.servers.get(goes)));
            at(100 + i * (10L + apart), () -> history.launch(cloud.newDisk(), 0));
        }
        sort();
    }

    void byChance(int size) {
        int majority = size / 2 + 1;
        long start = 30L + random.nextInt(100);
        int many = majority + (random.nextInt(4) == 0 ? random.nextInt(size - majority + 1) : 0);
        switch (random.nextInt(12)) {
            case 0 -> loss(start, many, 2);
            case 1 -> loss(start, many, 40);
            case 2 -> loss(start, many, 150);
            case 3 -> {
                at(start, this::partition);
                loss(start + random.nextInt(60), many, 60);
            }
            case 4 -> {
                for (int i = 0; i < many; i++) {
                    at(start + random.nextInt(40), this::stopOne);
                }
                at(start + 100 + random.nextInt(200), this::startOne);
            }
            case 5 -> {
                at(start, this::partition);
                at(
                        start + 20 + random.nextInt(40),
                        random.nextBoolean() ? this::glitch : () -> trouble(Trouble.FOREIGN));
                at(start + 100 + random.nextInt(300), this::join);
            }
            case 6 -> loss(start, size, 60);
            case 7 -> back(start, majority);
            case 8 -> reuse(start);
            case 9 -> again(start, majority);
            case 10 -> split(start);
            default -> {
                if (random.nextBoolean()) {
                    changeSides(start, size);
                }
            }
        }
        int noise = random.nextInt(8);
        for (int i = 0; i < noise; i++) {
            noise(10 + random.nextInt(430));
        }
        // People look in now and then.
        for (long second = start + 60; second < 470; second += 20 + random.nextInt(80)) {
            at(second, () -> any(history.launchers).order());
        }
        sort();
    }

    private void loss(long start, int many, int within) {
        for (int i = 0; i < many; i++) {
            long second = start + random.nextInt(within);
            at(second, this::terminateOne);
            at(second + 15 + random.nextInt(60), this::replaceOne);
        }
    }

    /// The majority goes one after the other, and then each new leader soon after its election.
    private void again(long start, int majority) {
        for (int i = 0; i < majority; i++) {
            at(start + i * 15L, this::terminateOne);
        }
        for (long second = start + majority * 15L; second < 400; second += 2 + random.nextInt(8)) {
            at(
                    second,
                    () -> cloud.servers.stream()
                            .filter(server -> server.leader && history.now - server.electedAt < 12)
                            .forEach(this::terminate));
        }
    }

    /// One server is cut off while the others go on; then all of those but one are terminated.
    private void split(long start) {
        at(start, this::terminateOne);
        long cut = start + 20 + random.nextInt(40);
        at(cut, () -> in(State.RUNNING).stream().limit(1).forEach(this::cutOff));
        at(
                cut + 5 + random.nextInt(20),
                () -> in(State.RUNNING).stream()
                        .filter(server -> server.group == 0)
                        .skip(1)
                        .forEach(this::terminate));
        at(cut + 100 + random.nextInt(150), this::join);
    }

    /// A newcomer answers as blank to a server that is cut off. Then it joins the others, and outlives them.
    private void changeSides(long start, int size) {
        at(start, () -> cutOff(cloud.servers.getFirst()));
        at(start, () -> history.launch(cloud.newDisk(), 1));
        at(start + 130, () -> {
            cloud.servers.getLast().group = 0;
            history.changed = true;
        });
        at(start + 170, () -> cloud.servers.subList(1, size).forEach(this::terminate));
    }

    /// One that was away is just back when the others go.
    private void back(long start, int majority) {
        int away = random.nextInt(majority);
        at(start, () -> cutOff(cloud.servers.get(away)));
        long joins = start + 20 + random.nextInt(60);
        at(joins, this::join);
        for (int i = 0; i <= majority; i++) {
            int goes = i;
            at(joins + random.nextInt(10), () -> {
                if (goes != away && goes < cloud.servers.size()) {
                    terminate(cloud.servers.get(goes));
                }
            });
            at(joins + 30 + random.nextInt(60), this::replaceOne);
        }
    }

    /// A living voter, without the tag and out of sight, whose old address went to an instance that is terminated.
    private void reuse(long start) {
        at(start, () -> {
            cloud.servers.get(1).tagged = false;
            stop(cloud.servers.get(1));
        });
        at(start + 60, () -> {
            cloud.servers.get(1).group = 1;
            start(cloud.servers.get(1));
            cloud.newAddress(cloud.servers.get(1));
            history.launch(cloud.newDisk(), 0);
        });
        at(start + 70 + random.nextInt(40), () -> terminate(cloud.servers.get(0)));
        at(start + 150 + random.nextInt(40), () -> terminate(cloud.servers.getLast()));
    }

    private void noise(long second) {
        switch (random.nextInt(16)) {
            case 0 -> at(second, this::terminateOne);
            case 1 -> at(second, this::replaceOne);
            case 2 -> at(second, this::stopOne);
            case 3 -> at(second, this::startOne);
            case 4, 5 -> at(second, this::partition);
            case 6 -> at(second, this::join);
            case 7, 8 -> at(second, () -> trouble(any(LASTING)));
            case 9, 10 -> at(second, this::kill);
            case 11 -> at(second, () -> any().disk.files.putIfAbsent("raft/peers.json", SimulatedLauncher.STRAY));
            case 12 -> at(second, () -> any().deniesAcl = true);
            case 13 -> at(second, () -> any().gossip.values().removeIf(known -> !known.alive()));
            case 14 -> at(second, this::glitch);
            default -> at(second, random.nextInt(3) == 0 ? history::sleep : this::startOne);
        }
    }

    private void at(long second, Runnable what) {
        happenings.add(new Happening(second, what));
    }

    private void sort() {
        happenings.sort(Comparator.comparingLong(Happening::second));
    }

    void happen(long second) {
        while (told < happenings.size() && happenings.get(told).second() <= second) {
            happenings.get(told++).what().run();
        }
    }

    private SimulatedServer any() {
        return any(cloud.servers);
    }

    private <T> T any(List<T> of) {
        return of.get(random.nextInt(of.size()));
    }

    private List<SimulatedServer> in(State state) {
        return cloud.servers.stream().filter(server -> server.state == state).toList();
    }

    private void terminate(SimulatedServer server) {
        cloud.terminate(server, history.now);
    }

    private void terminateOne() {
        List<SimulatedServer> running = in(State.RUNNING);
        List<SimulatedServer> holders =
                running.stream().filter(server -> !server.disk.isBlank()).toList();
        if (!running.isEmpty()) {
            terminate(any(holders.isEmpty() ? running : holders));
        }
    }

    /// A new instance, mostly with a new disk; once in a while with the disk of one that is terminated.
    private void replaceOne() {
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

    private void stopOne() {
        List<SimulatedServer> running = in(State.RUNNING);
        if (!running.isEmpty()) {
            stop(any(running));
        }
    }

    private void stop(SimulatedServer server) {
        if (server.state == State.RUNNING) {
            server.change(State.STOPPING, history.now);
            server.dies = history.now + random.nextInt(6);
            server.terminates = history.now + 6 + random.nextInt(30);
            server.boots = Long.MAX_VALUE;
        }
    }

    private void startOne() {
        List<SimulatedServer> stopped = in(State.STOPPED);
        if (!stopped.isEmpty()) {
            start(any(stopped));
        }
    }

    private void start(SimulatedServer server) {
        if (server.state == State.STOPPED) {
            server.change(State.RUNNING, history.now);
            server.dies = Long.MAX_VALUE;
            server.boots = history.now + SimulatedEc2.BOOT;
            if (random.nextBoolean()) {
                cloud.newAddress(server);
            }
        }
    }

    private void kill() {
        SimulatedLauncher launcher = any(history.launchers);
        if (launcher.isAlive()) {
            launcher.kill(history.now + 1 + random.nextInt(15));
        }
    }

    private void cutOff(SimulatedServer server) {
        server.group = 1;
        history.changed = true;
    }

    private void partition() {
        if (random.nextInt(3) == 0) {
            cutOff(any());
        } else {
            cloud.servers.forEach(server -> server.group = random.nextInt(2));
            history.changed = true;
        }
    }

    private void join() {
        cloud.servers.forEach(server -> server.group = 0);
        history.changed = true;
    }

    private void trouble(Trouble kind) {
        long until = history.now + 10 + random.nextInt(200);
        cloud.troubles.add(new Troubled(kind, history.now, until, ""));
    }

    private void glitch() {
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
            server.disk.files.remove("raft/peers.json", SimulatedLauncher.STRAY);
            start(server);
        }
    }
}

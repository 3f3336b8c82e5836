package consul.launcher.operator.recovery.simulator;

import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.recovery.simulator.SimulatedEc2.Trouble;
import java.util.EnumSet;
import java.util.List;
import java.util.SplittableRandom;

/// The kinds of trouble of which chance makes a [Story]: one plot, and some noise around it.
final class Plots {

    /// The troubles that last; a glitch has rules of its own.
    private static final List<Trouble> LASTING = List.copyOf(EnumSet.complementOf(EnumSet.of(Trouble.GLITCH)));

    /// The second at which a survivor returns after an hour, just before all faults end.
    private static final int LATE_RETURN = 470;

    private final SimulatedHistory history;
    private final SimulatedEc2 cloud;
    private final SplittableRandom random;
    private final Faults faults;

    /// Whether half of the survivors that are away stay away for over an hour.
    private final boolean hasLongAbsences;

    Plots(SimulatedHistory history, boolean hasLongAbsences) {
        this.hasLongAbsences = hasLongAbsences;
        this.history = history;
        this.cloud = history.cloud;
        this.random = history.random;
        this.faults = history.story.faults;
    }

    void chooseByChance() {
        int size = history.size;
        int majority = size / 2 + 1;
        long start = 30L + random.nextInt(100);
        int many = majority + (random.nextInt(4) == 0 ? random.nextInt(size - majority + 1) : 0);
        switch (random.nextInt(17)) {
            case 0 -> loss(start, many, 2);
            case 1 -> loss(start, many, 40);
            case 2 -> loss(start, many, 150);
            case 3 -> {
                at(start, faults::partition);
                loss(start + random.nextInt(60), many, 60);
            }
            case 4 -> {
                for (int i = 0; i < many; i++) {
                    at(start + random.nextInt(40), faults::stopOne);
                }
                at(start + 100 + random.nextInt(200), faults::startOne);
            }
            case 5 -> {
                at(start, faults::partition);
                at(
                        start + 20 + random.nextInt(40),
                        random.nextBoolean() ? faults::glitch : () -> faults.trouble(Trouble.FOREIGN));
                at(start + 100 + random.nextInt(300), faults::join);
            }
            case 6 -> loss(start, size, 60);
            case 7 -> back(start, majority);
            case 8 -> reuse(start);
            case 9 -> again(start, majority);
            case 10 -> split(start);
            case 11 -> stall(start, majority);
            case 12 -> hang(start, majority);
            case 13 -> lastCopy(start, size);
            case 14, 15 -> survivorAway(start, size);
            default -> {
                if (random.nextBoolean()) {
                    changeSides(start, size);
                }
            }
        }
        if (random.nextInt(3) == 0) {
            faults.changeCut(random.nextBoolean() ? SimulatedNetwork.Cut.TCP : SimulatedNetwork.Cut.GOSSIP);
        }
        int noise = random.nextInt(8);
        for (int i = 0; i < noise; i++) {
            noise(10 + random.nextInt(430));
        }
        // People look in now and then.
        for (long second = start + 60; second < 470; second += 20 + random.nextInt(80)) {
            at(second, () -> faults.any(history.launchers).order());
        }
    }

    private void loss(long start, int many, int within) {
        for (int i = 0; i < many; i++) {
            long second = start + random.nextInt(within);
            at(second, faults::terminateOne);
            at(second + 15 + random.nextInt(60), faults::replaceOne);
        }
    }

    /// The majority goes one after the other, and then each new leader soon after its election.
    private void again(long start, int majority) {
        for (int i = 0; i < majority; i++) {
            at(start + i * 15L, faults::terminateOne);
        }
        for (long second = start + majority * 15L; second < 400; second += 2 + random.nextInt(8)) {
            at(
                    second,
                    () -> cloud.servers.stream()
                            .filter(server -> server.leader && history.now - server.electedAt < 12)
                            .forEach(faults::terminate));
        }
    }

    /// One server is cut off while the others go on; then all of those but one are terminated.
    private void split(long start) {
        at(start, faults::terminateOne);
        long cut = start + 20 + random.nextInt(40);
        at(cut, () -> faults.in(State.RUNNING).stream().limit(1).forEach(faults::cutOff));
        at(
                cut + 5 + random.nextInt(20),
                () -> faults.in(State.RUNNING).stream()
                        .filter(server -> server.group == 0)
                        .skip(1)
                        .forEach(faults::terminate));
        at(cut + 100 + random.nextInt(150), faults::join);
    }

    /// A newcomer answers as blank to a server that is cut off. Then it joins the others, and outlives them.
    private void changeSides(long start, int size) {
        at(start, () -> faults.cutOff(cloud.servers.getFirst()));
        at(start, () -> history.launch(cloud.newDisk(), 1));
        at(start + 130, () -> {
            cloud.servers.getLast().group = 0;
            history.changed = true;
        });
        at(start + 170, () -> cloud.servers.subList(1, size).forEach(faults::terminate));
    }

    /// One that was away is just back when the others go.
    private void back(long start, int majority) {
        int away = random.nextInt(majority);
        at(start, () -> faults.cutOff(cloud.servers.get(away)));
        long joins = start + 20 + random.nextInt(60);
        at(joins, faults::join);
        for (int i = 0; i <= majority; i++) {
            int goes = i;
            at(joins + random.nextInt(10), () -> {
                if (goes != away && goes < cloud.servers.size()) {
                    faults.terminate(cloud.servers.get(goes));
                }
            });
            at(joins + 30 + random.nextInt(60), faults::replaceOne);
        }
    }

    /// A living voter, without the tag and out of sight, whose old address went to an instance that is terminated.
    private void reuse(long start) {
        at(start, () -> {
            cloud.servers.get(1).tagged = false;
            faults.stop(cloud.servers.get(1));
        });
        at(start + 60, () -> {
            cloud.servers.get(1).group = 1;
            faults.start(cloud.servers.get(1));
            cloud.newAddress(cloud.servers.get(1));
            faults.launchBlank();
        });
        at(start + 70 + random.nextInt(40), () -> faults.terminate(cloud.servers.get(0)));
        at(start + 150 + random.nextInt(40), () -> faults.terminate(cloud.servers.getLast()));
    }

    /// The first server's disk stalls while the others write on. Then a majority of those is terminated.
    private void stall(long start, int majority) {
        int seconds = random.nextInt(20, 150);
        at(start, () -> faults.stall(cloud.servers.getFirst(), seconds));
        for (SimulatedServer server : cloud.servers.subList(1, majority + 1)) {
            long ends = start + seconds - random.nextInt(20);
            at(ends, () -> faults.terminate(server));
            at(start + random.nextInt(seconds + 60), faults::launchBlank);
        }
    }

    /// A majority hangs, and the hook holds their instances.
    private void hang(long start, int majority) {
        for (SimulatedServer server : cloud.servers.subList(0, majority)) {
            long hangs = start + random.nextInt(20);
            at(hangs, () -> faults.hang(server));
            at(hangs + random.nextInt(30), faults::launchBlank);
        }
    }

    /// All servers but the first are terminated, and that one gets a termination notice. The group replaces them all.
    private void lastCopy(long start, int size) {
        loseAllButFirst(start, size);
        long notice = start + random.nextInt(60);
        at(notice, () -> history.group.takeOut(cloud.servers.getFirst()));
        at(notice + random.nextInt(30), faults::launchBlank);
    }

    /// All servers but the first are terminated, and that one is away while the replacements come. Half of the time
    /// the group takes it for dead, and replaces it too.
    private void survivorAway(long start, int size) {
        loseAllButFirst(start, size);
        SimulatedServer survivor = cloud.servers.getFirst();
        long leaves = start + random.nextInt(120);
        boolean isLong = hasLongAbsences && random.nextBoolean();
        long returns = isLong ? LATE_RETURN : leaves + random.nextInt(60, 200);
        int absence = (int) (returns - leaves) + (isLong ? SimulatedHistory.SLEEP : 0);
        if (isLong) {
            at(LATE_RETURN - random.nextInt(60, 120), history::sleep);
        }
        switch (random.nextInt(4)) {
            case 0 -> at(leaves, () -> faults.restartTask(survivor));
            case 1 -> at(leaves, () -> faults.kill(survivor, absence));
            case 2 -> {
                at(leaves, () -> faults.stop(survivor));
                at(returns, () -> faults.start(survivor));
            }
            default -> {
                at(leaves, () -> faults.cutOff(survivor));
                at(returns, faults::join);
            }
        }
        if (random.nextBoolean()) {
            at(leaves + random.nextInt(60), faults::launchBlank);
        }
    }

    private void loseAllButFirst(long start, int size) {
        for (SimulatedServer server : cloud.servers.subList(1, size)) {
            at(start + random.nextInt(4), () -> faults.terminate(server));
            at(start + random.nextInt(90), faults::launchBlank);
        }
    }

    private void noise(long second) {
        switch (random.nextInt(19)) {
            case 0 -> at(second, faults::terminateOne);
            case 1 -> at(second, faults::replaceOne);
            case 2 -> at(second, faults::stopOne);
            case 3 -> at(second, faults::startOne);
            case 4, 5 -> at(second, faults::partition);
            case 6 -> at(second, faults::join);
            case 7, 8 -> at(second, () -> faults.trouble(faults.any(LASTING)));
            case 9, 10 -> at(second, faults::killOne);
            case 11 ->
                at(second, () -> faults.any().disk.files.putIfAbsent("raft/peers.json", SimulatedLauncher.STRAY));
            case 12 -> at(second, () -> faults.any().deniesAcl = true);
            case 13 -> at(second, () -> faults.any().gossip.reap(history.now));
            case 14 -> at(second, faults::glitch);
            case 15 -> at(second, () -> faults.restartTask(faults.any()));
            case 16 -> at(second, () -> faults.stall(faults.any(), random.nextInt(20, 150)));
            case 17 -> at(second, () -> history.group.takeOut(faults.any()));
            default -> at(second, random.nextInt(3) == 0 ? history::sleep : faults::startOne);
        }
    }

    private void at(long second, Runnable what) {
        history.story.at(second, what);
    }
}

package consul.launcher.operator.recovery.simulator;

import consul.launcher.operator.aws.Ec2Instance.State;
import consul.launcher.operator.recovery.simulator.SimulatedEc2.Trouble;
import consul.launcher.operator.restore.RestoreOrder;
import consul.launcher.operator.store.SnapshotName;
import java.util.List;
import java.util.SplittableRandom;

/// The [Story] of a total loss. A restore takes only seconds, so most faults wait for one of its moves instead of for
/// a time.
final class RestorePlots {

    /// About so many moves a server makes in a restore that nothing disturbs.
    private static final int MOVES = 18;

    private static final int KILLED = 137;
    private static final int PANIC = 2;

    private final SimulatedHistory history;
    private final SimulatedRestore restore;
    private final SplittableRandom random;
    private final Faults faults;

    RestorePlots(SimulatedHistory history, SimulatedRestore restore) {
        this.history = history;
        this.restore = restore;
        this.random = history.random;
        this.faults = history.story.faults;
    }

    void chooseByChance() {
        int start = 30 + random.nextInt(30);
        history.after(start, this::loseAll);
        switch (random.nextInt(12)) {
            case 0, 1, 2 -> history.after(start + random.nextInt(120, 320), this::loseAll);
            case 3 -> history.after(start, () -> restore.deadly.put(newest(), random.nextBoolean() ? PANIC : KILLED));
            case 4 -> history.after(start + random.nextInt(60), () -> restore.damaged.add(addNewerSnapshot()));
            case 5 -> history.after(start + 64, this::changeOneImage);
            default -> {}
        }
        restore.isBehindCut = random.nextBoolean();
        if (random.nextInt(3) == 0) {
            faults.changeCut(random.nextBoolean() ? SimulatedNetwork.Cut.TCP : SimulatedNetwork.Cut.GOSSIP);
        }
        for (int i = random.nextInt(5); i > 0; i--) {
            restore.ambushes.put(random.nextInt(MOVES * history.size), this::strike);
        }
        for (int i = random.nextInt(4); i > 0; i--) {
            history.after(start + random.nextInt(300), () -> strike(history.launcherOf(anyLiving())));
        }
    }

    /// Half of the time the new servers start in the same second. Once in a while they come an hour later, or one old
    /// server is only cut off.
    private void loseAll() {
        List<SimulatedServer> lost = living();
        boolean hasSurvivor = lost.size() > 1 && random.nextInt(12) == 0;
        if (hasSurvivor) {
            faults.cutOff(lost.getFirst());
        }
        lost.stream().skip(hasSurvivor ? 1 : 0).forEach(faults::terminate);
        boolean isLate = random.nextInt(10) == 0;
        if (isLate) {
            history.after(62, history::sleep);
        }
        boolean isTogether = random.nextBoolean();
        int together = random.nextInt(60);
        for (int i = 0; i < history.size; i++) {
            history.after((isLate ? 64 : 0) + (isTogether ? together : random.nextInt(60)), () -> {
                SimulatedServer server = history.launch(history.cloud.newDisk(), 0);
                if (isTogether) {
                    server.boots = history.now + SimulatedEc2.BOOT;
                }
            });
        }
    }

    private void strike(SimulatedLauncher launcher) {
        SimulatedServer server = launcher.server;
        switch (random.nextInt(18)) {
            case 0, 1 -> launcher.killOperator();
            case 2 -> faults.kill(server, 1 + random.nextInt(15));
            case 3 -> faults.restartTask(server);
            case 4 -> history.after(0, () -> launcher.endConsul(KILLED));
            case 5, 6 -> replace(server);
            case 7 -> living().stream().filter(other -> other != server).forEach(this::replace);
            case 8 -> {
                faults.stop(server);
                history.after(random.nextInt(40, 120), () -> faults.start(server));
            }
            case 9, 10 -> {
                faults.partition();
                history.after(random.nextInt(10, 200), faults::join);
            }
            case 11 -> troubleEc2();
            case 12 -> restore.failsUntil = history.now + random.nextInt(4, 120);
            case 13 -> restore.stallsUntil = history.now + random.nextInt(4, 120);
            case 14, 15 -> addNewerSnapshot();
            case 16 -> launcher.orderRestore(new RestoreOrder(oldest(), 1_000_000 + history.now, false));
            default -> history.after(0, faults::launchBlank);
        }
    }

    private void troubleEc2() {
        Trouble trouble = faults.any(List.of(Trouble.values()));
        if (trouble == Trouble.GLITCH) {
            faults.glitch();
        } else {
            faults.trouble(trouble);
        }
    }

    private void replace(SimulatedServer server) {
        faults.terminate(server);
        if (random.nextBoolean()) {
            server.dies = history.now;
        }
        history.after(random.nextInt(10, 90), faults::launchBlank);
    }

    /// As one that was still on its way, or that a person has imported.
    private SnapshotName addNewerSnapshot() {
        return restore.addSnapshot(newest().index() + 1);
    }

    private void changeOneImage() {
        faults.in(State.RUNNING).stream()
                .filter(server -> server.disk.isBlank())
                .limit(1)
                .forEach(restore.otherImages::add);
    }

    private SnapshotName newest() {
        return restore.snapshots.getFirst().name();
    }

    private SnapshotName oldest() {
        return restore.snapshots.getLast().name();
    }

    private SimulatedServer anyLiving() {
        return living().isEmpty() ? faults.any() : faults.any(living());
    }

    private List<SimulatedServer> living() {
        return history.cloud.servers.stream()
                .filter(server -> !server.isEnding())
                .toList();
    }
}

package consul.launcher.drill;

import consul.launcher.testkit.InstanceNetwork;
import consul.launcher.testkit.InstanceNetwork.Cut;
import consul.launcher.testkit.InstanceNetwork.Traffic;
import consul.launcher.testkit.LocalAgent;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// The faults of a random history. The group has three places, and fills each again whose instance is terminated.
final class HistoryFaults {

    enum Kind {
        TERMINATE,
        /// The instance is frozen, and EC2 says `terminated` only later.
        HANG,
        STOP,
        CUT_OFF,
        /// Nobody reaches its ports, but it reaches theirs.
        CUT_INBOUND,
        CUT_OUTBOUND,
        CUT_GOSSIP,
        /// Only gossip passes.
        CUT_RPC_AND_API,
        /// It and the server in the next place don't reach each other.
        CUT_PAIR,
        FULL_DISK,
        KILL_TASK,
        KILL_OPERATOR,
        EC2_DOWN,
        DEPLOY,
        /// All faults so far end.
        END
    }

    /// What a seed picks from. Mostly it takes two terminations to need a recovery.
    static final List<Kind> MIX = Stream.concat(
                    Stream.of(Kind.values()), Collections.nCopies(8, Kind.TERMINATE).stream())
            .toList();

    private static final Set<Kind> FATAL = Set.of(Kind.TERMINATE, Kind.HANG);
    private static final int HANG_SECONDS = 40;

    private final Stage stage;
    private final EcsService ecs;
    private final InstanceNetwork network;
    private final List<LocalAgent.Spec> places;
    private final Set<LocalAgent.Spec> holders;
    private final Set<LocalAgent.Spec> stopped = new HashSet<>();
    private final List<Runnable> remedies = new ArrayList<>();

    HistoryFaults(Stage stage, EcsService ecs) {
        this.stage = stage;
        this.ecs = ecs;
        this.network = stage.network();
        this.places =
                new ArrayList<>(stage.servers().stream().map(LocalAgent::spec).toList());
        this.holders = new HashSet<>(places);
    }

    /// The last server with the data is never terminated, since there are no snapshots: its task is killed instead.
    ///
    /// @return what was done
    String strike(Kind wanted, int place) {
        LocalAgent server = stage.cluster().agent(places.get(place).id());
        stage.servers().stream().filter(LocalAgent::isReady).forEach(ready -> holders.add(ready.spec()));
        boolean isLastHolder = holders.equals(Set.of(server.spec()));
        Kind kind = isLastHolder && FATAL.contains(wanted) ? Kind.KILL_TASK : wanted;
        String step = kind.name().toLowerCase(Locale.ROOT).replace('_', '-') + " " + (place + 1);
        stage.note("step: " + step);
        String address = server.spec().address();
        switch (kind) {
            case TERMINATE -> replace(place, () -> stage.lose(current(server), "terminate"));
            case HANG -> replace(place, () -> stage.terminateSlowly(current(server), HANG_SECONDS));
            case STOP -> stop(server.spec());
            case CUT_OFF -> lasting(stage.cutOff(server));
            case CUT_INBOUND -> lasting(network.cut(network.everyone(), address, Traffic.values()));
            case CUT_OUTBOUND -> lasting(network.cut(address, network.everyone(), Traffic.values()));
            case CUT_GOSSIP -> lasting(stage.cutOff(server, Traffic.GOSSIP));
            case CUT_RPC_AND_API -> lasting(stage.cutOff(server, Traffic.RPC, Traffic.API));
            case CUT_PAIR -> lasting(network.cutBetween(address, addressAfter(place), Traffic.values()));
            case FULL_DISK -> lasting(on -> stage.fillDisk(server, on));
            case KILL_TASK -> server.kill();
            case KILL_OPERATOR -> server.jvm("operate").ifPresent(ProcessHandle::destroyForcibly);
            case EC2_DOWN -> lasting(this::breakEc2);
            case DEPLOY -> ecs.beginDeployment();
            case END -> end();
        }
        return step;
    }

    /// Has the group replace an instance.
    void terminate(String id) {
        LocalAgent server = stage.cluster().agent(id);
        replace(places.indexOf(server.spec()), () -> stage.lose(current(server), "terminate"));
    }

    void end() {
        stage.note("all faults end");
        remedies.forEach(Runnable::run);
        remedies.clear();
        for (LocalAgent.Spec instance : stopped) {
            ecs.adopt(stage.restart(stage.cluster().agent(instance.id())));
        }
        stopped.clear();
    }

    /// ECS may have started another task meanwhile.
    private LocalAgent current(LocalAgent task) {
        return stage.cluster().agent(task.spec().id());
    }

    private void replace(int place, Runnable loss) {
        LocalAgent.Spec instance = places.get(place);
        if (!stopped.remove(instance)) {
            ecs.forget(instance);
        }
        holders.remove(instance);
        loss.run();
        places.set(place, ecs.adopt(stage.launch()).spec());
    }

    private void stop(LocalAgent.Spec instance) {
        if (stopped.add(instance)) {
            ecs.forget(instance);
            stage.lose(stage.cluster().agent(instance.id()), "stop");
        }
    }

    /// @param fault is begun by true, and ended by false
    private void lasting(Consumer<Boolean> fault) {
        fault.accept(true);
        remedies.add(() -> fault.accept(false));
    }

    private void lasting(Cut cut) {
        remedies.add(cut::heal);
    }

    private String addressAfter(int place) {
        return places.get((place + 1) % places.size()).address();
    }

    private void breakEc2(boolean broken) {
        if (broken) {
            stage.cluster().ec2().command("fault", "api=ec2,status=503,times=-1");
        } else {
            stage.cluster().ec2().command("clear", "");
        }
    }
}

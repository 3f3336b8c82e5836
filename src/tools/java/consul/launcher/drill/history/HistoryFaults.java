package consul.launcher.drill.history;

import consul.launcher.drill.history.HistoryPlan.ClientFault;
import consul.launcher.drill.history.HistoryPlan.ServerFault;
import consul.launcher.drill.stage.EcsService;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.InstanceNetwork;
import consul.launcher.testkit.InstanceNetwork.Cut;
import consul.launcher.testkit.InstanceNetwork.Traffic;
import consul.launcher.testkit.LocalAgent;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/// Carries out the faults of a [HistoryPlan]. The servers' group has three places, and fills each again whose instance
/// is terminated.
final class HistoryFaults {

    private static final int HANG_SECONDS = 40;

    /// The time between a fault and a retirement. A launcher sees a stalled voter only after the leader's next entry,
    /// and a cluster without application writes makes one within this time.
    private static final Duration BLIND_TIME = Duration.ofSeconds(20);

    private final Stage stage;
    private final EcsService servers;
    private final EcsService clients;
    private final InstanceNetwork network;
    private final Retirements retirements;
    private final List<LocalAgent.Spec> places;
    private final List<LocalAgent> clientAgents;
    private final Set<LocalAgent.Spec> stopped = new LinkedHashSet<>();
    private final Set<LocalAgent> stalled = new HashSet<>();
    private final List<Runnable> remedies = new ArrayList<>();

    HistoryFaults(Stage stage, EcsService servers, EcsService clients, List<LocalAgent> clientAgents) {
        this.stage = stage;
        this.servers = servers;
        this.clients = clients;
        this.clientAgents = List.copyOf(clientAgents);
        this.network = stage.faults().network();
        this.places =
                new ArrayList<>(stage.servers().stream().map(LocalAgent::spec).toList());
        this.retirements = new Retirements(stage);
        Collections.swap(places, 0, places.indexOf(stage.instances().leader().spec()));
    }

    void strike(ServerFault fault, int place) {
        LocalAgent server = stage.cluster().agent(places.get(place).id());
        String address = server.spec().address();
        switch (fault) {
            case TERMINATE -> replace(place, () -> stage.faults().lose(current(server), "terminate"));
            case RETIRE -> retire(place);
            case HANG -> replace(place, () -> stage.faults().terminateSlowly(current(server), HANG_SECONDS));
            case STOP -> stop(server.spec());
            case CUT_OFF -> lasting(stage.faults().cutOff(server));
            case CUT_INBOUND -> lasting(network.cut(network.everyone(), address, Traffic.values()));
            case CUT_OUTBOUND -> lasting(network.cut(address, network.everyone(), Traffic.values()));
            case CUT_GOSSIP -> lasting(stage.faults().cutOff(server, Traffic.GOSSIP));
            case CUT_RPC_AND_API -> lasting(stage.faults().cutOff(server, Traffic.RPC, Traffic.API));
            case CUT_PAIR -> lasting(network.cutBetween(address, addressAfter(place), Traffic.values()));
            case FULL_DISK -> lasting(on -> stage.faults().fillDisk(server, on));
            case STALLED_DISK -> stallDisk(server);
            case STALLED_LEADER ->
                stage.servers().stream().filter(HistoryFaults::leads).forEach(this::stallDisk);
            case KILL_TASK -> server.kill();
            case KILL_OPERATOR -> server.jvm("operate").ifPresent(ProcessHandle::destroyForcibly);
            case EC2_DOWN -> breakEc2("status=503");
            case DEPLOY -> servers.beginDeployment();
            case END -> end();
        }
        if (fault != ServerFault.RETIRE) {
            retirements.testQuorum();
        }
    }

    private static boolean leads(LocalAgent server) {
        return server.leader().equals(Optional.of(server.spec().raftAddress()));
    }

    private void stallDisk(LocalAgent server) {
        if (stalled.add(server)) {
            remedies.add(stage.faults().stallDisk(server));
            remedies.add(() -> stalled.remove(server));
        }
    }

    private void retire(int place) {
        letPass(BLIND_TIME);
        retirements.begin(stage.cluster().agent(places.get(place).id()));
    }

    /// A time without a new fault, in which the retirements go on.
    void letPass(Duration time) {
        stage.report().note("no new fault for " + time.toSeconds() + " s");
        Instant end = Instant.now().plus(time);
        while (Instant.now().isBefore(end)) {
            LockSupport.parkNanos(HistoryDrill.PACE.toNanos());
            continueRetirements();
        }
    }

    /// Checks each new leave, and replaces the instances whose termination hook has ended.
    void continueRetirements() {
        if (!isRetiring()) {
            return;
        }
        retirements.checkLeaves();
        retirements.released().forEach(instance -> terminate(instance.id()));
    }

    boolean isRetiring() {
        return !retirements.areOver();
    }

    void strike(ClientFault fault, int place) {
        LocalAgent client = clientAgents.get(place);
        switch (fault) {
            case KILL_CLIENT -> current(client).kill();
            case RESTART_CLIENT -> restart(client);
            case RESTART_CLIENT_THROTTLED -> {
                breakEc2("code=RequestLimitExceeded");
                restart(client);
            }
            case DEPLOY_CLIENTS -> clients.beginDeployment();
        }
    }

    private void restart(LocalAgent client) {
        clients.forget(client.spec());
        current(client).stop(clients.template().stopTimeout());
        clients.adopt(stage.instances().restart(current(client)));
    }

    /// Terminates all servers. Their places stay empty until [#replaceAll].
    void terminateAll() {
        places.forEach(this::release);
        for (LocalAgent.Spec instance : places) {
            stage.faults().lose(stage.cluster().agent(instance.id()), "terminate");
        }
    }

    void replaceAll() {
        places.replaceAll(_ -> servers.adopt(stage.instances().launch()).spec());
    }

    /// Has the group replace an instance.
    void terminate(String id) {
        LocalAgent server = stage.cluster().agent(id);
        replace(places.indexOf(server.spec()), () -> stage.faults().lose(current(server), "terminate"));
        retirements.testQuorum();
    }

    void end() {
        stage.report().note("all faults end");
        remedies.forEach(Runnable::run);
        remedies.clear();
        for (LocalAgent.Spec instance : stopped) {
            servers.adopt(stage.instances().restart(stage.cluster().agent(instance.id())));
        }
        stopped.clear();
    }

    /// ECS may have started another task meanwhile.
    private LocalAgent current(LocalAgent task) {
        return stage.cluster().agent(task.spec().id());
    }

    private void replace(int place, Runnable loss) {
        release(places.get(place));
        loss.run();
        places.set(place, servers.adopt(stage.instances().launch()).spec());
    }

    /// Makes sure that nothing starts a task on this instance again.
    private void release(LocalAgent.Spec instance) {
        retirements.forget(instance);
        if (!stopped.remove(instance)) {
            servers.forget(instance);
        }
    }

    private void stop(LocalAgent.Spec instance) {
        if (stopped.add(instance)) {
            servers.forget(instance);
            stage.faults().lose(stage.cluster().agent(instance.id()), "stop");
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

    /// @param answer what the mock answers to every call, in the words of its command `fault`
    private void breakEc2(String answer) {
        stage.cluster().ec2().command("fault", "api=ec2,times=-1," + answer);
        remedies.add(() -> stage.cluster().ec2().command("clear", ""));
    }
}

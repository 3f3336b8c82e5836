package consul.launcher.operator.recovery;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.NodeIdMark;
import consul.launcher.agent.data.RestoreJournal;
import consul.launcher.agent.servers.Agents;
import consul.launcher.common.json.Json;
import consul.launcher.common.log.Log;
import consul.launcher.common.protocol.ConsulControl;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.protocol.Message;
import consul.launcher.common.protocol.Message.Call;
import consul.launcher.common.settings.RecoverySettings;
import consul.launcher.common.settings.SnapshotSettings;
import consul.launcher.common.time.Timed;
import consul.launcher.host.process.AgentControl;
import consul.launcher.operator.aws.Ec2InstanceLookup;
import consul.launcher.operator.bootstrap.BootstrapPolicy;
import consul.launcher.operator.bootstrap.Restorer;
import consul.launcher.operator.cluster.ClusterObserver;
import consul.launcher.operator.evidence.RecoveryFacts;
import consul.launcher.operator.raft.RaftCopier;
import consul.launcher.operator.restore.RaftSeed;
import consul.launcher.operator.restore.RestoreContext;
import consul.launcher.operator.restore.RestoreWatch;
import consul.launcher.operator.store.SnapshotStore;
import consul.launcher.operator.task.Decision;
import consul.launcher.operator.task.Step;
import consul.launcher.watch.dispatch.ConsulPause;
import consul.launcher.watch.dispatch.DeferredBootstrap;
import consul.launcher.watch.dispatch.DutySchedule;
import consul.launcher.watch.duty.AgentState;
import consul.launcher.watch.duty.AgentStateTracker;
import consul.launcher.watch.duty.DutyProfile;
import consul.launcher.watch.duty.DutyProfiles;
import consul.launcher.watch.duty.WakeRule;
import consul.launcher.watch.health.AgentObservation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/// A server's launcher and its operators, of the parts that ship. Only the poll loop, the processes and their pipes
/// are replaced. A test may poll again while an operator's step takes time, as the launcher does.
public final class InProcessLauncher {

    /// All that the two processes talk to, beside the agents.
    public interface World extends Ec2InstanceLookup, AgentControl, NewerSnapshotSearch.Store, InstantSource {
        MemoryFiles disk();

        void log(Level level, String line);

        BootstrapPolicy.Goal goal();

        /// Whether the launcher has started Consul so that it only joins.
        boolean defersBootstrap();

        /// Whether Consul generates a random node id at this start.
        boolean isNewNode();

        /// Where the instance is in its life, as the metadata service tells it.
        default Timed<AgentState.Instance> lifecycle() {
            return new Timed<>(AgentState.Instance.RUNNING, Instant.EPOCH);
        }

        /// Empty if the server restores nothing.
        default Optional<Snapshots> snapshots() {
            return Optional.empty();
        }

        default Executor background() {
            return Runnable::run;
        }

        default Decision<RecoveryPlan> decide(RecoveryFacts facts) {
            return QuorumPolicy.decide(facts);
        }
    }

    /// What a server restores a lost cluster with.
    public record Snapshots(SnapshotSettings settings, Set<String> scope, SnapshotStore store, RaftSeed seed) {}

    private record Operator(SimulatedProcess process, QuorumTask task, Log log) {}

    /// Is told of each file operation and request of either process, just before it.
    public Consumer<String> beforeOperation = _ -> {};

    JsonNode lastNotes = Json.newObject();

    private final World world;
    private final Agents agents;
    private final RecoverySettings settings;
    private final DutyProfile profile;
    private final SimulatedProcess process;
    private final Log log;
    private final AgentStateTracker tracker;
    private final ConsulPause pause;
    private final NodeIdMark nodeId;
    private final DeferredBootstrap bootstrap;
    private final DutySchedule agenda = new DutySchedule();
    private @Nullable Operator operator;
    private boolean inStep;

    /// Time passes while that poll restarts Consul, and the launcher has only one thread for its polls.
    private boolean inBootstrapPoll;

    public InProcessLauncher(RecoverySettings settings, String instanceId, World world, Agents agents) {
        this.world = world;
        this.agents = agents;
        this.settings = settings;
        this.profile = DutyProfiles.of(AgentRole.SERVER, Set.of(Duty.QUORUM), 0, instanceId, 0);
        this.process = newProcess();
        this.log = process.log(world::log);
        LauncherFiles files = process.files(world.disk());
        this.tracker = new AgentStateTracker(profile, process.connect(Agents.class, agents), files, world, log);
        this.pause = new ConsulPause(process.connect(AgentControl.class, world), files, world, log);
        this.nodeId = new NodeIdMark(files, world.isNewNode());
        Optional<String> owner = profile.instanceId().filter(_ -> world.defersBootstrap());
        this.bootstrap = new DeferredBootstrap(
                world.defersBootstrap(),
                /* mayRestore= */ world.snapshots().isPresent(),
                owner,
                process.connect(Agents.class, agents),
                pause,
                files,
                log);
    }

    /// What a launcher does before it starts Consul.
    public void settle() {
        Map<String, String> texts = world.disk().texts;
        var files = new LauncherFiles(world.disk());
        Optional<String> store = world.snapshots()
                .filter(_ -> world.defersBootstrap())
                .flatMap(snapshots -> snapshots.settings().location())
                .map(Object::toString);
        try {
            if (texts.containsKey("launcher/journal") || texts.containsKey("launcher/peers.json")) {
                files.journal().cleanUpInterruptedRecovery(log);
            }
            new RestoreJournal(files).cleanUpInterruptedRestore(store, log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public void poll(AgentObservation status) {
        if (inBootstrapPoll) {
            return;
        }
        try {
            pause.retryFailedStart();
            nodeId.poll();
            if (!pause.isPaused()) {
                tracker.update(status);
            }
            AgentState agentState = tracker.agentState(world.lifecycle());
            inBootstrapPoll = true;
            agentState = agentState.withDeferredBootstrap(bootstrap.poll(agentState, agenda.hasReplied(Duty.QUORUM)));
            inBootstrapPoll = false;
            cleanUpAfterKilledOperator();
            agenda.takeDue(new WakeRule(profile, agentState).needs(), agentState)
                    .forEach(this::perform);
            cleanUpAfterKilledOperator();
            if (agenda.isIdle(world.instant())) {
                operator = null;
            }
        } catch (SimulatedProcess.Killed e) {
            // The next launcher starts on the same disk.
        }
    }

    public void kill() {
        process.kill();
        killOperator();
    }

    public void killOperator() {
        if (operator != null) {
            operator.process().kill();
        }
    }

    boolean isAlive() {
        return process.isAlive();
    }

    public boolean hasOperator() {
        return operator != null;
    }

    public boolean isInStep() {
        return inStep;
    }

    /// Returns whether Consul is to be started again.
    public boolean consulDied(int exitCode) {
        return pause.consulDied(exitCode);
    }

    private void perform(Call call) {
        if (operator == null) {
            operator = startOperator();
        }
        Operator running = operator;
        Step step = new Step(call, running.log());
        inStep = true;
        try {
            Message.Reply reply = step.reply(running.task().run(step));
            running.process().begin("reply");
            lastNotes = reply.notes();
            agenda.replied(reply, world.instant());
        } catch (SimulatedProcess.Killed e) {
            // There is no reply.
        } finally {
            inStep = false;
        }
    }

    private Operator startOperator() {
        SimulatedProcess started = newProcess();
        Agents asked = started.connect(Agents.class, agents);
        ClusterObserver observer = new ClusterObserver(
                profile.instanceId(), asked, started.connect(Ec2InstanceLookup.class, world), world);
        RecoveryContext context = new RecoveryContext(
                settings,
                world.goal(),
                world.snapshots().map(snapshots -> restorer(snapshots, started)).orElse(Restorer.NONE),
                observer,
                world::decide,
                started.files(world.disk()),
                started.connect(RaftCopier.class, world.disk()),
                world,
                started.connect(ConsulControl.class, pause),
                world.background(),
                started.log(world::log));
        return new Operator(started, new QuorumTask(context), context.log());
    }

    private Restorer restorer(Snapshots snapshots, SimulatedProcess started) {
        return new RestoreWatch(new RestoreContext(
                snapshots.settings(),
                world.goal().servers(),
                snapshots.scope(),
                started.connect(SnapshotStore.class, snapshots.store()),
                started.connect(RaftSeed.class, snapshots.seed()),
                started.connect(Agents.class, agents),
                started.connect(ConsulControl.class, pause),
                started.files(world.disk()),
                world,
                started.log(world::log)));
    }

    private void cleanUpAfterKilledOperator() {
        if (!inStep && operator != null && !operator.process().isAlive()) {
            operator = null;
            pause.operatorEnded();
            agenda.operatorFailed(world.instant());
            log.warn("the operator was killed");
        }
    }

    private SimulatedProcess newProcess() {
        return new SimulatedProcess(operation -> beforeOperation.accept(operation));
    }
}

package consul.launcher.drill.fault;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;

/// The steps at which a [ProcessFault] strikes, in the order in which an operator passes them. This is the only place
/// where the drills name methods of the product.
public enum FaultStep {
    // With a leader.
    SURVEY(State.OLD, "RecoveryEvidence.askLocalAgent"),

    // A recovery.
    FIRST_COPY(State.OLD, "RaftBackup.prepare > RecoveryEvidence.pollLeader"),
    BEFORE_STOP(State.OLD, "RemoteConsul.stop"),
    SECOND_CHECK(State.OLD, "RecoveryEvidence.gatherWithConsulStopped"),
    LAST_COPY(State.OLD, "RaftBackup.finish > DataFiles.rename"),
    BEFORE_PEERS_JSON(State.OLD, "DataFiles.link"),
    BEFORE_JOURNAL(State.OLD, "DataFiles.link > DataFiles.write"),
    BEFORE_START(State.OLD, "RemoteConsul.startWithPlan"),
    VERIFICATION(State.NEW, "RecoveryPlanVerifier.poll"),
    RESUMED_VERIFICATION(State.NEW, "RecoveryPlanVerifier.verifyInterruptedPlan"),

    // A restore.
    BEGINNING(State.OLD, "ConsulNewCluster.newClusterId"),
    CLAIM(State.OLD, "LostClusterRestore.claim"),
    LOCK(State.OLD, "ConsulNewCluster.lock"),
    DOWNLOAD(State.OLD, "LostClusterRestore.download"),
    BEFORE_RESTORE(State.OLD, "ConsulNewCluster.restore"),
    SETTLE(State.NEW, "ConsulNewCluster.restore > ConsulNewCluster.assignId"),
    UNLOCK(State.NEW, "ConsulNewCluster.restore > ConsulNewCluster.unlock");

    /// What Consul must have after a fault: the state from before the recovery or restore, or its result.
    enum State {
        OLD,
        NEW
    }

    private final State state;
    private final String methods;

    FaultStep(State state, String methods) {
        this.state = state;
        this.methods = methods;
    }

    State state() {
        return state;
    }

    /// The step is the entry of the last of these, by a thread that has entered the others before.
    List<String> methods() {
        return List.of(methods.split(" > ", -1));
    }

    /// The steps from this one to that one, both included.
    public List<FaultStep> through(FaultStep last) {
        return List.copyOf(EnumSet.range(this, last));
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}

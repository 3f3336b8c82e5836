package consul.launcher.drill.fault;

import java.util.EnumSet;
import java.util.List;
import java.util.Locale;

/// The steps at which a [ProcessFault] strikes, in the order in which an operator passes them. This is the only place
/// where the drills name methods of the product.
public enum FaultStep {
    // With a leader.
    SURVEY("RecoveryEvidence.askLocalAgent"),

    // A recovery.
    FIRST_COPY("RaftBackup.prepare > RecoveryEvidence.pollLeader"),
    BEFORE_STOP("RemoteConsul.stop"),
    SECOND_CHECK("RecoveryEvidence.gatherWithConsulStopped"),
    LAST_COPY("RaftBackup.finish > DataFiles.rename"),
    BEFORE_PEERS_JSON("DataFiles.link"),
    BEFORE_JOURNAL("DataFiles.link > DataFiles.write"),
    BEFORE_START("RemoteConsul.startWithPlan"),
    VERIFICATION("RecoveryPlanVerifier.poll"),
    RESUMED_VERIFICATION("RecoveryPlanVerifier.verifyInterruptedPlan"),

    // A restore. RestoreSigns has the server's state at each step.
    WAITING("RestoreNotes.write > PlanAgreement.decide"),
    PROPOSED("PlanFollower.propose > PlanAgreement.decide"),
    STAGING("RestoredSnapshot.stage > RestoredSnapshot.writeMeta"),
    PLACING("RestoredSnapshot.place"),
    TRIAL("RestoredSnapshot.place > DiskRaftSeed.state"),
    LOADED("PlanAgreement.awaitOthers"),
    PROMOTING("RestoredSnapshot.promote"),
    PROMOTED("RestoredSnapshot.promote > DiskRaftSeed.state"),
    ELECTED("RestoreNotes.deleteAll"),

    // Between the steps of a restore, where a server is held so that it doesn't get ahead of another.
    BEFORE_PROPOSAL("PlanFollower.propose"),
    END_OF_TRIAL("PlanFollower.load > RestoreJournal.endTrial"),
    BEFORE_PROMOTION("IndexHistory.noteRestore");

    private final String methods;

    FaultStep(String methods) {
        this.methods = methods;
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

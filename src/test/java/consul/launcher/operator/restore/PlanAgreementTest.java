package consul.launcher.operator.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import consul.launcher.common.json.JsonException;
import consul.launcher.operator.restore.PlanAgreement.Accept;
import consul.launcher.operator.restore.PlanAgreement.Idle;
import consul.launcher.operator.restore.PlanAgreement.Load;
import consul.launcher.operator.restore.PlanAgreement.Move;
import consul.launcher.operator.restore.PlanAgreement.Promote;
import consul.launcher.operator.restore.PlanAgreement.Propose;
import consul.launcher.operator.restore.PlanAgreement.WaitFor;
import consul.launcher.operator.restore.PlanAgreement.Withdraw;
import consul.launcher.operator.restore.RestoreNote.Failure;
import consul.launcher.operator.restore.RestoreNote.Loaded;
import consul.launcher.operator.restore.RestoreNote.Loading;
import consul.launcher.operator.restore.RestoreNote.Proposed;
import consul.launcher.operator.restore.RestoreNote.Stage;
import consul.launcher.operator.restore.RestoreNote.Waiting;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.StoreOwner.Server;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// The moves of server A, whose note is always the first.
final class PlanAgreementTest {

    private static final Server A = server(1, Instant.EPOCH);
    private static final Server B = server(2, Instant.EPOCH);
    private static final Server C = server(3, Instant.EPOCH);

    private static final RestorePlan EARLY = plan("1", A, B, C);
    private static final RestorePlan LATE = plan("2", A, B, C);

    private static final Stage WAITING = new Waiting();
    private static final Stage LOADED = new Loaded(EARLY, "sum");

    private final Set<Server> dead = new HashSet<>();

    @Test
    void leavesItToTheProposerWhileNobodyHasAPlan() {
        assertEquals(new Idle(), decide(WAITING, WAITING, WAITING));
    }

    @Test
    void changesToTheEarliestProposal() {
        assertEquals(new Propose(EARLY), decide(new Proposed(LATE), new Proposed(EARLY), WAITING));
    }

    @Test
    void prefersAnAcceptedPlanToAnEarlierProposal() {
        assertEquals(new Propose(LATE), decide(new Proposed(EARLY), new Loading(LATE), WAITING));
    }

    @Test
    void acceptsItsProposalOnlyWhenNoOtherPlanIsNamed() {
        assertEquals(
                new WaitFor(RestoreObstacle.OTHER_PLAN, List.of(B)),
                decide(new Proposed(EARLY), new Proposed(LATE), WAITING));
        assertEquals(new Accept(EARLY), decide(new Proposed(EARLY), new Proposed(EARLY), WAITING));
    }

    @Test
    void keepsAnAcceptedPlanBesideAnEarlierProposal() {
        assertEquals(new Load(LATE), decide(new Loading(LATE), new Proposed(EARLY), WAITING));
    }

    @Test
    void ignoresThePlanOfADeadServer() {
        dead.add(B);

        assertEquals(new Accept(LATE), decide(new Proposed(LATE), LOADED, WAITING));
    }

    @Test
    void staysOutOfAPlanWithOtherVoters() {
        Stage others = new Loading(plan("1", B, C));

        assertEquals(new Withdraw(), decide(new Proposed(LATE), others, WAITING));
        assertEquals(new WaitFor(RestoreObstacle.OTHER_PLAN, List.of(B)), decide(WAITING, others, WAITING));
    }

    @Test
    void becomesAVoterOnlyWhenEveryVoterHasLoadedTheSnapshot() {
        assertEquals(new WaitFor(RestoreObstacle.NOT_LOADED, List.of(C)), decide(LOADED, LOADED, new Loading(EARLY)));
        assertEquals(new Promote(EARLY), decide(LOADED, LOADED, LOADED));
    }

    @Test
    void becomesNoVoterBesideOtherBytes() {
        assertEquals(
                new WaitFor(RestoreObstacle.OTHER_STATE, List.of(C)),
                decide(LOADED, LOADED, new Loaded(EARLY, "other")));
    }

    @Test
    void waitsForNoDeadVoterWhileAMajorityIsLeft() {
        dead.add(C);

        assertEquals(new Promote(EARLY), decide(LOADED, LOADED, WAITING));
    }

    @Test
    void waitsForNoVoterWhoseAddressALaterServerHas() {
        RestoreNote later = note(server(3, Instant.EPOCH.plusSeconds(1)), WAITING);

        assertEquals(new Promote(EARLY), decide(List.of(note(A, LOADED), note(B, LOADED), later)));
    }

    @Test
    void givesUpAPlanWhoseMajorityIsDead() {
        dead.addAll(List.of(B, C));

        assertEquals(new Withdraw(), decide(LOADED, LOADED, LOADED));
    }

    @Test
    void givesUpAPlanThatAServerCouldNotLoadAlsoAfterThatServersDeath() {
        RestoreNote failed = note(C, WAITING).after(new Failure(EARLY, "Consul ended"));
        dead.add(C);

        assertEquals(new Withdraw(), decide(List.of(note(A, LOADED), note(B, LOADED), failed)));
    }

    @Test
    void acceptsNoNewPlanUntilAllHaveGivenUpTheFailedOne() {
        RestoreNote failed = note(C, WAITING).after(new Failure(EARLY, "Consul ended"));

        assertEquals(
                new WaitFor(RestoreObstacle.OTHER_PLAN, List.of(B)),
                decide(List.of(note(A, new Proposed(LATE)), note(B, LOADED), failed)));
    }

    @Test
    void catchesUpWhenTheOthersHaveFinishedAndDeletedTheNotes() {
        assertEquals(new Promote(EARLY), decide(List.of(note(A, LOADED))));
    }

    @Test
    void readsTheNotesThatItWrites() throws JsonException {
        for (Stage stage : List.of(WAITING, new Proposed(EARLY), new Loading(EARLY), LOADED)) {
            RestoreNote note =
                    note(A, WAITING).after(new Failure(LATE, "a \"cause\"\n")).at(stage);

            assertEquals(note, RestoreNote.parse(note.text()));
            assertEquals(1, note.text().lines().count());
        }
        assertThrows(JsonException.class, () -> RestoreNote.parse("{\"stage\": \"loading\"}"));
    }

    private Move decide(Stage ofA, Stage ofB, Stage ofC) {
        return decide(List.of(note(A, ofA), note(B, ofB), note(C, ofC)));
    }

    private Move decide(List<RestoreNote> notes) {
        return new PlanAgreement(notes.getFirst(), notes, dead::contains).decide();
    }

    private static RestoreNote note(Server server, Stage stage) {
        return new RestoreNote("dc1", server, "2.1.1", stage, Optional.empty());
    }

    private static RestorePlan plan(String id, Server... voters) {
        var snapshot = new SnapshotName(Instant.EPOCH, "dc1", 7, "2.1.1", "0123456789abcdef");
        return new RestorePlan(id, new RestoreOrder(snapshot, 1000, false), List.of(voters));
    }

    private static Server server(int number, Instant emptySince) {
        return new Server("id-" + number, "i-0000000" + number, "10.0.0." + number + ":8300", Optional.of(emptySince));
    }
}

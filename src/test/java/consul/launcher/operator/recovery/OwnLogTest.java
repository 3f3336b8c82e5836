package consul.launcher.operator.recovery;

import static consul.launcher.operator.recovery.Scene.address;
import static consul.launcher.operator.recovery.Scene.instance;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.command.AgentRole;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.time.Timed;
import consul.launcher.operator.ledger.LedgerFile;
import consul.launcher.operator.ledger.RecoveryLedger;
import consul.launcher.watch.duty.AgentState;
import consul.launcher.watch.duty.AgentStateTracker;
import consul.launcher.watch.duty.DutyProfile;
import consul.launcher.watch.duty.DutyProfiles;
import consul.launcher.watch.health.AgentCondition;
import consul.launcher.watch.raftlog.ServerStartRule;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// How the launcher learns until when its server's log is complete.
final class OwnLogTest {

    static final DutyProfile SERVER = DutyProfiles.of(AgentRole.SERVER, Set.of(Duty.QUORUM), 3, instance("a"), 0);

    private final Outage it = new Outage();
    private final AgentStateTracker tracker = new AgentStateTracker(SERVER, it, it.files, it, it.log);

    static Optional<Instant> completeAt(AgentStateTracker tracker) {
        return tracker.agentState(new Timed<>(AgentState.Instance.RUNNING, Instant.EPOCH))
                .logCompleteAt();
    }

    private void watchLog() {
        it.pass(Duration.ofSeconds(2));
        tracker.update(it.status());
    }

    private Optional<Instant> complete() {
        return completeAt(tracker);
    }

    @Test
    void keepsTheFirstTimeInTheLedgerWhichSurvivesAPowerFailure() throws IOException {
        it.calm(it.launcher());

        assertTrue(LedgerFile.read(it.files).completeAt().isPresent());
    }

    @Test
    void knowsALogThatIsCompleteByTheLeadersOwn() {
        it.raft("b", 101);
        watchLog();
        watchLog();
        assertEquals(Optional.empty(), complete(), "it lacks an entry");

        it.raft("a", 101);
        watchLog();
        assertTrue(complete().isPresent());
    }

    @Test
    void learnsNothingOfTheLogOfALeaderThatCanNotBeAsked() {
        it.reports.remove("b");
        for (int i = 0; i < 3; i++) {
            watchLog();
        }
        assertEquals(Optional.empty(), complete());
        assertEquals(Optional.empty(), tracker.raftLogFault());
    }

    @Test
    void waitsAWhileForTheLogOfAnUnknownLeaderThatIsSlow() {
        watchLog();
        it.leader(address("d"));
        it.late.add("d");

        watchLog();
        assertEquals(Optional.of(AgentCondition.LOG_BEHIND), tracker.raftLogFault(), "it may be another cluster's");

        it.pass(Duration.ofSeconds(15));
        watchLog();
        assertEquals(Optional.empty(), tracker.raftLogFault());
    }

    @Test
    void doesNotWaitForASlowLeaderThatIsInItsRaftConfiguration() {
        watchLog();
        it.leader(address("c"));
        it.late.add("c");

        watchLog();

        assertEquals(Optional.empty(), tracker.raftLogFault());
    }

    @Test
    void waitsForASlowLeaderOnlyUntilItHasGivenItsLogOnce() {
        it.late.add("b");
        watchLog();
        it.late.clear();
        watchLog();
        assertEquals(Optional.empty(), tracker.raftLogFault());

        it.late.add("b");
        watchLog();
        assertEquals(Optional.empty(), tracker.raftLogFault());
    }

    @Test
    void takesItselfForTheLeaderOnlyIfItsRaftSaysSoToo() {
        it.leader(address("a"));
        watchLog();
        watchLog();
        assertEquals(Optional.empty(), complete());
    }

    @Test
    void believesNoHeartbeatOfAFollowerThatStoresNothing() {
        watchLog();
        watchLog();
        Optional<Instant> before = complete();

        for (int i = 0; i < 10; i++) {
            it.raft("b", 101 + i);
            watchLog();
        }

        assertEquals(before, complete());
        assertEquals(Optional.of(AgentCondition.LOG_BEHIND), tracker.raftLogFault());
    }

    @Test
    void believesNoTimeOfAFormatBefore4() throws IOException {
        it.files.write("launcher/complete", it.now + "\n");
        it.files.write("launcher/ledger", RecoveryLedger.EMPTY.complete(it.now).text());
        LedgerFile ledger = new LedgerFile(it.files, it.log);

        ledger.load(it.now);

        assertEquals(Optional.empty(), ledger.get().completeAt());
        assertEquals(Optional.empty(), completeAt(new AgentStateTracker(SERVER, it, it.files, it, it.log)));
    }

    @Test
    void forgetsWhenAnEarlierLogWasCompleteIfOnlyTheRaftDirectoryIsEmptied() throws IOException {
        it.calm(it.launcher());

        new ServerStartRule(it.files, it).forgetEarlierLog();

        LedgerFile ledger = new LedgerFile(it.files, it.log);
        ledger.load(it.now);
        assertEquals(Optional.empty(), ledger.get().completeAt());
    }
}

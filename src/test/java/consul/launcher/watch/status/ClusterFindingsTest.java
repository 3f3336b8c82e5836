package consul.launcher.watch.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import consul.launcher.agent.data.ReportLine;
import consul.launcher.agent.servers.Voters;
import consul.launcher.watch.health.PendingRestore;
import consul.launcher.watch.protection.Protection;
import consul.launcher.watch.protection.ProtectionState;
import consul.launcher.watch.protection.ProtectionState.Kind;
import consul.launcher.watch.protection.Protections;
import consul.launcher.watch.status.ClusterStatus.Finding;
import consul.launcher.watch.status.ClusterStatus.Level;
import consul.launcher.watch.status.ClusterStatus.Question;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/// What `status` finds in a healthy cluster of three servers in which one thing is changed.
final class ClusterFindingsTest {

    private final Map<Protection, ProtectionState> states = new EnumMap<>(Protection.class);
    private final Set<Question> late = EnumSet.noneOf(Question.class);

    private boolean waits;
    private int tolerance = 1;
    private AlarmFacts.Certificates certificates = new AlarmFacts.Certificates(365, /* isOverdue= */ false);
    private List<ServerTable.Row> servers = List.of(answering("a"), answering("b"), answering("c"));
    private Optional<ClusterStatus.Clients> clients = Optional.of(new ClusterStatus.Clients(0, 0));
    private Optional<String> variablesWithoutEffect = Optional.empty();
    private Optional<MinQuorum> excessMinQuorum = Optional.empty();
    private Optional<String> agentFailure = Optional.empty();
    private Optional<String> otherCluster = Optional.empty();

    @Test
    void isCriticalIfTheLocalAgentCannotBeAsked() {
        agentFailure = Optional.of("connection refused");

        assertFindings(Level.CRITICAL, "first");
    }

    @Test
    void warnsOfAnotherClusterAfterWhatIsCritical() {
        otherCluster = Optional.of("two clusters");
        assertFindings(Level.WARNING, "another-cluster");

        waits = true;
        assertFindings(Level.CRITICAL, "waiting", "another-cluster");
    }

    @Test
    void warnsOfVariablesThatNoLauncherReads() {
        variablesWithoutEffect = Optional.of("CONSUL_SNAPSHOT_URL");

        assertFindings(Level.WARNING, "not-working");
    }

    @Test
    void warnsOfAMinQuorumThatIsTooHighBeforeAnyServerHasFailed() {
        excessMinQuorum = Optional.of(new MinQuorum(5, 3));

        assertFindings(Level.WARNING, "waiting");
    }

    @Test
    void onlyWarnsOnTheLastDayOfACertificate() {
        certificates = new AlarmFacts.Certificates(0, /* isOverdue= */ true);

        assertFindings(Level.WARNING, "certificate");
    }

    @Test
    void findsNothingOnTheLastDayOfACertificateWhoseRenewalIsNotDue() {
        certificates = new AlarmFacts.Certificates(0, /* isOverdue= */ false);

        assertEquals(List.of(), status().findings());
    }

    @ParameterizedTest
    @CsvSource({"SNAPSHOTS, old-snapshot", "HOOKS, not-working"})
    void namesTheRunbooksSectionForAProtectionThatDoesNotWork(Protection protection, String section) {
        states.put(protection, new ProtectionState(Kind.NOT_WORKING, "a fault"));

        assertFindings(Level.WARNING, section);
    }

    @ParameterizedTest
    @CsvSource({"ON, true", "OFF, true", "NOT_WORKING, false", "UNKNOWN, false"})
    void countsSnapshotsAsGoodOnlyIfTheyWorkOrAreOff(Kind kind, boolean good) {
        states.put(Protection.SNAPSHOTS, new ProtectionState(kind, ""));

        assertEquals(good, status().snapshots().good());
    }

    @ParameterizedTest
    @EnumSource
    void warnsOfALateAnswerOfTheLocalAgent(Question question) {
        late.add(question);

        assertFindings(Level.WARNING, "first");
    }

    @Test
    void warnsOfALateServerWithoutCountingItAsFailed() {
        servers = List.of(answering("a"), answering("b"), voter("c", Optional.empty(), /* isLate= */ true));

        assertFindings(Level.WARNING, "first");
    }

    @Test
    void warnsOfMembersThatCannotBeReadUnlessTheyAreOnlyLate() {
        clients = Optional.empty();
        assertFindings(Level.WARNING, "no-tolerance");

        late.add(Question.MEMBERS);
        assertFindings(Level.WARNING, "first");
    }

    @Test
    void doesNotClaimThatNothingWaitsIfTheAnswerIsLate() {
        assertEquals(Optional.of(false), status().waitsForDecision());

        late.add(Question.LEADER);
        assertEquals(Optional.empty(), status().waitsForDecision());

        waits = true;
        assertEquals(Optional.of(true), status().waitsForDecision());
    }

    @Test
    void warnsOfNoToleranceAndDistinguishesSlowVotersFromMissingOnes() {
        tolerance = 0;
        assertFindings(Level.WARNING, "no-tolerance");
        List<Finding> ofSlowVoters = status().findings();

        servers = List.of(answering("a"), answering("b"), voter("c", Optional.empty(), /* isLate= */ false));
        List<Finding> ofAMissingVoter = status().findings();
        assertNotEquals(ofSlowVoters, ofAMissingVoter);

        servers = List.of(answering("a"), answering("b"));
        assertEquals(ofAMissingVoter, status().findings());
    }

    private void assertFindings(Level level, String... sections) {
        assertEquals(
                List.of(sections),
                status().findings().stream().map(Finding::section).toList());
        assertEquals(level, status().level());
    }

    private ClusterStatus status() {
        Stream.of(Protection.values()).forEach(each -> states.putIfAbsent(each, new ProtectionState(Kind.ON, "")));
        var facts = new AlarmFacts(
                true,
                /* hasPlan= */ false,
                waits
                        ? Optional.of(new PendingRestore(/* isBlocked= */ true, new ReportLine("a line")))
                        : Optional.empty(),
                Optional.of(tolerance),
                Optional.empty(),
                Optional.of(certificates),
                Optional.of(10),
                excessMinQuorum);
        return new ClusterStatus(
                facts,
                new ServerTable(servers, 3, /* isClientShutOut= */ false),
                Voters.UNKNOWN,
                clients,
                new Protections(states),
                /* expectsRecovery= */ true,
                variablesWithoutEffect,
                agentFailure,
                /* leader= */ "",
                new WriteResult.Committed(),
                late,
                otherCluster,
                /* missingVoters= */ Optional.empty());
    }

    private static ServerTable.Row answering(String name) {
        return voter(name, Optional.of("zone-" + name), /* isLate= */ false);
    }

    /// Only a server that answers has a zone and a lag.
    private static ServerTable.Row voter(String name, Optional<String> zone, boolean isLate) {
        Optional<Long> lag = zone.map(_ -> 0L);
        return new ServerTable.Row(
                name, Optional.empty(), zone, Optional.empty(), "alive", ServerTable.Vote.VOTER, lag, isLate);
    }
}

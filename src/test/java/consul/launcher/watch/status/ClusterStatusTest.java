package consul.launcher.watch.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.servers.Voters;
import consul.launcher.watch.protection.Protection;
import consul.launcher.watch.protection.ProtectionState;
import consul.launcher.watch.protection.Protections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What follows from the facts of a cluster.
final class ClusterStatusTest {

    private static final AlarmFacts SOUND = new AlarmFacts(
            true,
            false,
            Optional.empty(),
            Optional.of(1),
            Optional.empty(),
            Optional.empty(),
            Optional.of(10),
            Optional.empty());

    private static final ProtectionState GOOD = new ProtectionState(ProtectionState.Kind.ON, "");

    /// An empty cell is a value that can't be read. Each letter of the zones is a voter; `-` is one that is silent.
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | false | 1 | 30 | 84 | abc   | OK       | ''
            true  | false | 2 |    | 10 | aabbc | OK       | ''
            true  | false | 1 | 30 | 10 | aab   | WARNING  | no-tolerance
            true  | false | 1 | 30 | 10 | aab-c | WARNING  | no-tolerance
            true  | false | 0 | 30 | 10 | ab-   | WARNING  | no-tolerance
            true  | false |   | 30 | 10 | abc   | WARNING  | no-tolerance
            true  | false | 1 | 29 | 85 | abc   | WARNING  | certificate disk
            true  | false | 1 | 30 |    | abc   | WARNING  | disk
            true  | false | 0 | -1 | 10 | ab-   | CRITICAL | certificate no-tolerance
            false | true  |   | 30 | 10 | a--   | CRITICAL | no-leader waiting
            """)
    void namesTheSectionsOfTheRunbook(
            boolean leader,
            boolean waits,
            Integer tolerance,
            Long days,
            Integer disk,
            String zones,
            ClusterStatus.Level level,
            String sections) {
        var facts = new AlarmFacts(
                leader,
                /* hasPlan= */ waits,
                Optional.empty(),
                Optional.ofNullable(tolerance),
                Optional.empty(),
                Optional.ofNullable(days).map(left -> new AlarmFacts.Certificates(left, left < 30)),
                Optional.ofNullable(disk),
                Optional.empty());
        var servers = new ServerTable(
                zones.chars().mapToObj(ClusterStatusTest::voterIn).toList(), 3, /* isClientShutOut= */ false);

        var status = status(facts, servers, GOOD);

        assertEquals(level, status.level());
        assertEquals(
                sections,
                status.findings().stream().map(ClusterStatus.Finding::section).collect(Collectors.joining(" ")));
    }

    @Test
    void namesASilentVoterInsteadOfBlamingTheZones() {
        assertEquals(
                List.of("the voter i-1 doesn't answer this command, although it is alive;"
                        + " 'consul-launcher doctor' may say why"),
                textsOf("ab-", GOOD));
    }

    @Test
    void findsNoFaultInTheClusterIfAClientCannotConnectToTheServers() {
        var status = status(SOUND, new ServerTable(List.of(), 3, /* isClientShutOut= */ true), GOOD);

        assertEquals(List.of(), status.findings());
    }

    @Test
    void blamesNoZoneIfNoServerHasAnswered() {
        assertEquals(List.of("the servers' zones aren't known"), textsOf("", GOOD));
    }

    @Test
    void doubtsNoRecoveryThatWasOnlyAskedTooLate() {
        assertEquals(
                List.of("no answer in time about the recovery, which shows no failure, so ask again with a longer"
                        + " --timeout, or on another server"),
                textsOf("abc", ProtectionState.LATE));
    }

    @Test
    void namesTheCauseOfARecoveryThatDoesNotWorkAndWarnsOfOneThatIsUnknown() {
        assertEquals(
                List.of("recovery not working: no right"),
                textsOf("abc", new ProtectionState(ProtectionState.Kind.NOT_WORKING, "no right")));
        assertEquals(
                List.of("a lost quorum may not be recovered"),
                textsOf("abc", new ProtectionState(ProtectionState.Kind.UNKNOWN, "no access")));
    }

    @Test
    void findsNothingInAHealthyClusterThatAsksForNoRecovery() {
        assertEquals(List.of(), textsOf("abc", new ProtectionState(ProtectionState.Kind.OFF, "no tag")));
    }

    /// Of a cluster whose leader says that it tolerates a failure.
    private static List<String> textsOf(String zones, ProtectionState recovery) {
        var servers = new ServerTable(
                zones.chars().mapToObj(ClusterStatusTest::voterIn).toList(), 3, /* isClientShutOut= */ false);
        var status = status(SOUND, servers, recovery);
        return status.findings().stream().map(ClusterStatus.Finding::text).toList();
    }

    private static ClusterStatus status(AlarmFacts facts, ServerTable servers, ProtectionState recovery) {
        var clients = Optional.of(new ClusterStatus.Clients(0, 0));
        Map<Protection, ProtectionState> states = new EnumMap<>(Protection.class);
        Stream.of(Protection.values()).forEach(protection -> states.put(protection, GOOD));
        states.put(Protection.RECOVERY, recovery);
        return new ClusterStatus(
                facts,
                servers,
                Voters.UNKNOWN,
                clients,
                new Protections(states),
                /* expectsRecovery= */ true,
                Optional.empty(),
                Optional.empty(),
                /* leader= */ "",
                new WriteResult.Committed(),
                Set.of(),
                Optional.empty(),
                /* missingVoters= */ Optional.empty());
    }

    private static ServerTable.Row voterIn(int letter) {
        Optional<String> zone = Optional.of(Character.toString(letter)).filter(name -> !name.equals("-"));
        return new ServerTable.Row(
                "i-1",
                Optional.empty(),
                zone,
                Optional.empty(),
                "alive",
                ServerTable.Vote.VOTER,
                zone.map(_ -> 0L),
                false);
    }
}

package consul.launcher.watch.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.api.SnapshotService;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.agent.command.Discovery;
import consul.launcher.agent.data.BootstrapReport;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.ReportLine;
import consul.launcher.agent.servers.VoterProgress;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Environment;
import consul.launcher.testkit.Answers;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.MockServers;
import consul.launcher.testkit.ServerCertificate;
import consul.launcher.watch.protection.ProtectionSetup;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The numbers that the alarms are set on, as read from an agent, its data directory and its variables.
final class AlarmFactsProbeTest {

    private static final String SNAPSHOT_SERVICE = "/v1/catalog/service/consul-snapshot";

    @AutoClose
    private final FakeAgent agent = new FakeAgent("1", 1);

    private final WriteProbe writes = new WriteProbe(agent.open());
    private final Map<String, String> variables = new HashMap<>();
    private final AtomicLong nanos = new AtomicLong();
    private final VoterProgress progress = new VoterProgress(nanos::get, _ -> fail("a status line waits"));

    @TempDir
    private Path data;

    @BeforeEach
    void electLeader() {
        agent.leader = agent.raftAddress();
        agent.state = "Leader";
        agent.configuration = List.of(agent.asVoter());
    }

    /// `V` is a healthy voter, `v` an unhealthy one, and `N` a healthy server without a vote.
    @ParameterizedTest
    @CsvSource({"V, 0", "VVV, 1", "VVv, 0", "Vvv, 0", "VVVV, 1", "VVVVV, 2", "VVVVv, 1", "VVvNN, 0", "VVVNN, 1", "N,"})
    void countsOnlyHealthyVotersTowardsTheFailureTolerance(String servers, Integer tolerance) {
        List<RaftServer> configuration = new ArrayList<>();
        for (int i = 0; i < servers.length(); i++) {
            configuration.add(new RaftServer("id-" + i, "10.0.0." + i + ":8300", servers.charAt(i) != 'N'));
            if (servers.charAt(i) == 'v') {
                agent.unhealthy.add("id-" + i);
            }
        }
        agent.configuration = configuration;

        assertEquals(Optional.ofNullable(tolerance), probe().read(writes).failureTolerance());
    }

    @ParameterizedTest
    @CsvSource({"5, 3, 3, 1", "5, 3, 4, 1", "3, 3, 3, 0", "0, 3, 3, 0", "5, 3, 5, 0", "5, 5, 4, 0", "5, '', 4, 0"})
    void raisesTheAlarmWaitingIfMinQuorumIsAboveTheExpectedServersAndTheVoters(
            int minQuorum, String expected, int voters, long waiting) {
        variables.put("BOOTSTRAP_EXPECT", expected);
        agent.keys.put("/v1/operator/autopilot/configuration", "{\"MinQuorum\": " + minQuorum + "}");
        agent.configuration = IntStream.range(0, voters)
                .mapToObj(i -> new RaftServer("id-" + i, "10.0.0." + i + ":8300", true))
                .toList();

        assertEquals(waiting, probe().read(writes).figures().get("waiting"));
    }

    @Test
    void countsNoVoterWhoseLogHasStayedBehindSinceTheLastLine() {
        agent.configuration = List.of(
                agent.asVoter(),
                new RaftServer("id-2", "10.0.0.2:8300", true),
                new RaftServer("id-3", "10.0.0.3:8300", true));
        agent.lastIndexes.put("id-3", 99L);
        assertEquals(1, probe().read(writes).figures().get("tolerance"));

        nanos.set(Duration.ofMinutes(1).toNanos());
        assertEquals(0, probe().read(writes).figures().get("tolerance"));
    }

    @Test
    void reportsNoLeaderIfTheLeaderAnswersNoRead() {
        agent.denied.add("/v1/txn");
        agent.next.put(
                "/v1/catalog/service/consul-launcher-none?leader", MockServers.reply(500, "i/o deadline reached"));

        assertEquals(0, probe().read(writes).figures().get("leader"));
    }

    @Test
    void reportsAWaitingRecoveryPlanWhileThereIsNoLeader() throws IOException {
        agent.leader = "";
        assertFalse(probe().read(writes).hasLeader());
        assertFalse(probe().read(writes).waitsForDecision());

        new LauncherFiles(data).write(LauncherFiles.REPORT, "{\"plan\": {}}");
        assertTrue(probe().read(writes).waitsForDecision());
    }

    @ParameterizedTest
    @CsvSource({"BLOCKED_RESTORE, 1", "RESTORE, 0", "EARLIER_CLUSTER, 0"})
    void raisesTheAlarmWaitingOnlyForABlockedRestoreWithoutALeader(BootstrapReport.Cause cause, long waiting) {
        new BootstrapReport(new LauncherFiles(data)).write(new BootstrapReport.Wait(cause, new ReportLine("a line")));
        assertEquals(0, probe().read(writes).figures().get("waiting"));

        agent.leader = "";
        assertEquals(waiting, probe().read(writes).figures().get("waiting"));
    }

    @ParameterizedTest
    @CsvSource({"-1, true", "1, false"})
    void reportsWhetherTheNextSnapshotIsOverdue(long secondsLeft, boolean overdue) {
        askForSnapshots();
        registerSnapshotService(
                "overdue", Instant.ofEpochSecond(secondsLeft + 60).toString());

        assertEquals(
                Optional.of(overdue),
                probeAt(Instant.ofEpochSecond(60)).read(writes).snapshotOverdue());
    }

    @Test
    void reportsAnOverdueSnapshotIfTheLeaderCannotReadTheService() {
        askForSnapshots();
        agent.denied.add(SNAPSHOT_SERVICE);

        assertEquals(
                Optional.of(true),
                probeAt(Instant.ofEpochSecond(60)).read(writes).snapshotOverdue());
    }

    @Test
    void reportsNothingAboutSnapshotsWithoutAStoreOrOnAFollower() {
        assertEquals(Optional.empty(), probe().read(writes).snapshotOverdue());

        askForSnapshots();
        agent.state = "Follower";
        assertEquals(Optional.empty(), probe().read(writes).snapshotOverdue());
    }

    @ParameterizedTest
    @CsvSource({"failure, false", "other, true"})
    void reportsWhetherTheLastRoundOfSnapshotsHasWorked(String metaKey, boolean worked) {
        askForSnapshots();
        registerSnapshotService(metaKey, "the bucket is gone");

        var failure = new SnapshotService(agent.open(), InstantSource.system()).failure();

        assertEquals(worked, Answers.value(failure).isEmpty());
    }

    /// The authority is valid for 365 days.
    @ParameterizedTest
    @CsvSource({"PT240H, 10", "PT23H, 0", "PT-1H, -1", "P400D, 365"})
    void countsTheWholeDaysUntilTheCertificateOrItsAuthorityExpires(Duration left, long days) {
        variables.putAll(ServerCertificate.of("server.dc1.consul", left).variables());

        assertEquals(Optional.of(days), probe().read(writes).certificateDays());
    }

    @Test
    void countsTheAuthorityThatExpiresLastButTheLinkOfTheChainThatExpiresFirst() {
        String bundle = Stream.of(10, 100)
                .map(days -> ServerCertificate.of("server.dc1.consul", Duration.ofDays(days)))
                .map(certificate -> certificate.own().certificatePem())
                .collect(Collectors.joining());

        variables.put("CONSUL_TLS_CA", bundle);
        assertEquals(Optional.of(100L), probe().read(writes).certificateDays());

        variables.put("CONSUL_TLS_CERT", bundle);
        assertEquals(Optional.of(10L), probe().read(writes).certificateDays());
    }

    @ParameterizedTest
    @CsvSource({"P1D, P2D, 0", "P3D, PT1H, 1", "P3D, PT-1H, 1", "P365D, P31D, 0", "P365D, P29D, 1"})
    void raisesTheAlarmOnlyForACertificateWhoseRenewalIsOverdue(Duration age, Duration left, long overdue) {
        variables.putAll(ServerCertificate.of("server.dc1.consul", age, left).variables());

        assertEquals(overdue, probe().read(writes).figures().get("certificate_overdue"));
    }

    @Test
    void raisesTheAlarmForAnOverdueLinkBehindAShortLivedCertificate() {
        var fresh = ServerCertificate.of("server.dc1.consul", Duration.ofDays(1), Duration.ofDays(2));
        var old = ServerCertificate.of("intermediate", Duration.ofDays(20));
        variables.put(
                "CONSUL_TLS_CERT", fresh.own().certificatePem() + old.own().certificatePem());

        Map<String, Long> figures = probe().read(writes).figures();

        assertEquals(2, figures.get("certificate_days"));
        assertEquals(1, figures.get("certificate_overdue"));
    }

    /// Other processes write to the same disk, so the two readings may differ by a point.
    @Test
    void reportsTheUsedShareOfTheDiskAsDfDoes() {
        String report = Command.of("df", "-P", data).run().exits(0).stdout();
        String[] columns = report.lines().toList().getLast().split(" +");
        int expected = Integer.parseInt(columns[4].replace("%", ""));

        assertEquals(expected, probe().read(writes).diskPercent().orElseThrow(), 1.0);
    }

    @Test
    void writesEachKnownFactAsANumberUnderTheNameThatTheTemplatesUse() {
        var known = new AlarmFacts(
                true,
                false,
                Optional.empty(),
                Optional.of(2),
                Optional.of(true),
                Optional.of(new AlarmFacts.Certificates(-3, /* isOverdue= */ true)),
                Optional.of(40),
                Optional.empty());
        var unknown = new AlarmFacts(
                false,
                true,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());

        assertEquals(
                "{leader=1, waiting=0, tolerance=2, snapshot_overdue=1, certificate_days=-3, certificate_overdue=1,"
                        + " disk_percent=40}",
                known.figures().toString());
        assertEquals(Map.of("leader", 0L, "waiting", 1L), unknown.figures());
    }

    private void askForSnapshots() {
        variables.put("CONSUL_SNAPSHOT_URL", "file:///snapshots");
    }

    private void registerSnapshotService(String metaKey, String value) {
        agent.keys.put(SNAPSHOT_SERVICE, """
                [{"Node": "%s", "Address": "%s", "ServiceMeta": {"%s": "%s"}}]
                """.formatted(agent.name, agent.ip, metaKey, value));
    }

    private AlarmFactsProbe probe() {
        return probeAt(Instant.EPOCH);
    }

    private AlarmFactsProbe probeAt(Instant now) {
        var setup = new ProtectionSetup(
                Settings.read(new Environment(variables)),
                AgentRole.SERVER,
                ProtectionSetup.Start.SUPERVISED,
                Optional.empty(),
                Discovery.NONE,
                /* hasKeyring= */ false,
                Optional.empty());
        return new AlarmFactsProbe(setup, agent.open(), progress, new LauncherFiles(data), InstantSource.fixed(now));
    }
}

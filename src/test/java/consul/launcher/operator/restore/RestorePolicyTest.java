package consul.launcher.operator.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.data.LauncherFiles.DataState;
import consul.launcher.agent.data.RecoveryJournal.PeersFile;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.common.settings.RecoverySettings;
import consul.launcher.common.settings.SnapshotSettings;
import consul.launcher.operator.aws.DescribeInstancesResult.Instances;
import consul.launcher.operator.bootstrap.BootstrapFindings;
import consul.launcher.operator.bootstrap.BootstrapPolicy.Permit;
import consul.launcher.operator.cluster.Ec2Answers;
import consul.launcher.operator.evidence.RecoveryFacts;
import consul.launcher.operator.ledger.RecoveryLedger;
import consul.launcher.operator.restore.RaftSeed.Inspection;
import consul.launcher.operator.restore.RestoreNote.Failure;
import consul.launcher.operator.restore.RestoreNote.Waiting;
import consul.launcher.operator.restore.RestorePolicy.Candidate;
import consul.launcher.operator.store.ClusterMarker;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.operator.store.StoreOwner;
import consul.launcher.operator.store.StoreOwner.Server;
import consul.launcher.operator.task.Decision;
import consul.launcher.testkit.AgentReports;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each test changes one fact of a lost cluster that may be restored.
final class RestorePolicyTest {

    private static final Instant NOW = Instant.parse("2027-01-09T12:00:00Z");
    private static final Server SELF = new Server("id-1", "i-00000001", "10.0.0.1:8300", Optional.empty());

    private final List<SnapshotName> snapshots = new ArrayList<>(List.of(snapshot(30, "dc1", "1.22.7", 1000)));
    private final List<AgentReport> answers = new ArrayList<>();

    private RecoveryMode mode = RecoveryMode.AUTO;
    private Set<String> unknown = Set.of();
    private boolean hasOwner = true;
    private Set<String> ownersScope = Set.of("tag:production", "region:eu-west-1");
    private boolean isDamaged;
    private List<String> changedSecrets = List.of();
    private long index = 2_000_000;
    private RestoreNote note = new RestoreNote("dc1", SELF, "1.22.3", new Waiting(), Optional.empty());

    @Test
    void restoresTheNewestSnapshotOfALostCluster() {
        assertEquals(new Decision.Do<>(new RestoreOrder(snapshots.getFirst(), index, false)), decide());
    }

    @Test
    void onlyNamesTheSnapshotAndTheCommandWithAdvise() {
        mode = RecoveryMode.ADVISE;

        String line = assertBlockedBy(RestoreObstacle.ADVICE);

        assertTrue(line.contains("taken 1800 s ago") && line.contains("3 KVS"), line);
        assertTrue(line.contains("'consul-launcher snapshot restore " + snapshots.getFirst() + "'"), line);
    }

    @Test
    void restoresNothingFromAStoreThatAnotherDatacenterUses() {
        snapshots.add(snapshot(60, "dc2", "1.22.7", 1000));

        assertBlockedBy(RestoreObstacle.FOREIGN_DATACENTER);
    }

    @Test
    void restoresNothingWhereABootstrapWouldGiveUpOnASilentInstance() {
        unknown = Set.of("i-00000009");

        assertTrue(assertBlockedBy(RestoreObstacle.EARLIER_CLUSTER).contains("i-00000009"));
    }

    @Test
    void restoresNothingFromAStoreWithoutAnOwnerHoweverOldItsSnapshotsAre() {
        hasOwner = false;
        snapshots.set(0, snapshot(120, "dc1", "1.22.7", 1000));

        assertTrue(assertBlockedBy(RestoreObstacle.UNKNOWN_OWNER).contains("'consul-launcher snapshot restore'"));
    }

    @Test
    void namesFormerTokensAlsoAtAStoreWithoutAnOwner() {
        hasOwner = false;
        changedSecrets = List.of("CONSUL_ACL_MANAGEMENT_TOKEN");

        assertTrue(assertBlockedBy(RestoreObstacle.FORMER_TOKENS).contains("CONSUL_ACL_MANAGEMENT_TOKEN"));
    }

    @Test
    void restoresNothingOfAClusterThatHadNoTag() {
        ownersScope = Set.of("region:eu-west-1");

        assertTrue(assertBlockedBy(RestoreObstacle.UNKNOWN_OWNER).contains("doesn't record the tag"));
    }

    @Test
    void restoresNothingBesideANewServerThatHasNotJoined() {
        answers.add(blankServer("i-00000007"));

        assertBlockedBy(RestoreObstacle.NOT_JOINED);
    }

    @Test
    void restoresNothingThatCannotBeVerified() {
        isDamaged = true;

        assertBlockedBy(RestoreObstacle.DAMAGED);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1.23.0", "2.0.4", "2.1.1-ent"})
    void namesTheNewestSnapshotThatFitsInsteadOfRestoringANewerConsuls(String version) {
        SnapshotName fitting = snapshots.getFirst();
        snapshots.addFirst(snapshot(10, "dc1", version, 1100));
        snapshots.add(snapshot(90, "dc1", "1.15.4", 900));

        assertTrue(assertBlockedBy(RestoreObstacle.NEWER_CONSUL).contains("snapshot restore " + fitting));
    }

    @Test
    void saysSoIfNoSnapshotFitsThisConsul() {
        snapshots.set(0, snapshot(10, "dc1", "2.1.1", 1000));

        assertBlockedBy(RestoreObstacle.ONLY_NEWER_CONSUL);
    }

    @Test
    void triesNoSnapshotAgainThatAServerCouldNotLoadAndTakesNoOlderOne() {
        snapshots.add(snapshot(90, "dc1", "1.22.7", 900));
        var plan = new RestorePlan("1", new RestoreOrder(snapshots.getFirst(), index, false), List.of(SELF));
        note = note.after(new Failure(plan, "Consul ended"));

        assertTrue(assertBlockedBy(RestoreObstacle.NOT_LOADABLE).contains("on i-00000001, Consul ended"));
    }

    @Test
    void bringsNoFormerTokenBack() {
        changedSecrets = List.of("CONSUL_ACL_MANAGEMENT_TOKEN");

        assertBlockedBy(RestoreObstacle.FORMER_TOKENS);
    }

    @Test
    void raisesNoIndexPast32BitsUnlessTheSnapshotsIsPastThemAlready() {
        index = Integer.MAX_VALUE + 1L;

        assertBlockedBy(RestoreObstacle.HIGH_INDEX);
        snapshots.set(0, snapshot(30, "dc1", "1.22.7", index));
        assertInstanceOf(Decision.Do.class, decide());
    }

    /// Returns the log's line.
    private String assertBlockedBy(RestoreObstacle obstacle) {
        Decision.Blocked<?> blocked = assertInstanceOf(Decision.Blocked.class, decide());
        assertEquals(obstacle, blocked.reason());
        return blocked.line("restore");
    }

    private Decision<RestoreOrder> decide() {
        var marker = new ClusterMarker("lost", NOW, Set.of("i-dead0001"));
        var owner = new StoreOwner(marker, Set.of(), Set.of(), ownersScope, Optional.empty());
        var policy = new RestorePolicy(
                new SnapshotSettings(Optional.empty(), Duration.ofHours(1), 30, mode),
                "dc1",
                new BootstrapFindings(facts(), Map.of(), false, new Decision.Do<>(new Permit(unknown))),
                new StoreContent(snapshots, Optional.of(owner).filter(_ -> hasOwner)),
                List.of(note),
                NOW);
        var candidate = new Candidate(snapshots.getFirst(), new Inspection("3 KVS", changedSecrets), index);
        return policy.decide(Optional.of(candidate).filter(_ -> !isDamaged));
    }

    private RecoveryFacts facts() {
        var none = new Instances(List.of());
        return new RecoveryFacts(
                NOW,
                new RecoverySettings(RecoveryMode.AUTO, Duration.ZERO, Duration.ZERO, Optional.empty()),
                Optional.of(SELF.instance()),
                Optional.of(blankServer(SELF.instance())),
                new DataState("/consul/data", Optional.empty(), PeersFile.ABSENT),
                NOW,
                List.of(),
                List.of(),
                answers,
                List.of(),
                new Ec2Answers(NOW, none, none),
                RecoveryLedger.EMPTY);
    }

    private static AgentReport blankServer(String instance) {
        return AgentReports.of(instance, "raft-" + instance, "10.0.0.7:8300", AgentReport.NO_RAFT_DATA, "");
    }

    private static SnapshotName snapshot(int minutesAgo, String datacenter, String version, long index) {
        return new SnapshotName(
                NOW.minus(Duration.ofMinutes(minutesAgo)), datacenter, index, version, "0123456789abcdef");
    }
}

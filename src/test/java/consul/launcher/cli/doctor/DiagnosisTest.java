package consul.launcher.cli.doctor;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.cli.CommandLine;
import consul.launcher.common.json.Json;
import consul.launcher.host.container.DataDirectoryLock;
import consul.launcher.host.process.ProcessIdentity;
import consul.launcher.operator.evidence.BlockedReason;
import consul.launcher.operator.store.SnapshotName;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.ServerCertificate;
import consul.launcher.watch.health.AgentCondition;
import consul.launcher.watch.health.HealthCheck;
import consul.launcher.watch.health.HealthFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What the commands say on the first of three supervised servers.
final class DiagnosisTest {

    private static final Instant NOW = Instant.parse("2027-01-01T18:21:59Z");
    private static final String BLOCKED = "restore blocked: the store is gone. Next: mount it";
    private static final String NO_RECOVERY = "there is a leader, so the quorum needs no recovery\n";

    @TempDir
    Path home;

    @AutoClose
    private final FakeAgent own = FakeAgent.at("a", "127.0.195.1", 0);

    @AutoClose
    private final FakeAgent follower = FakeAgent.at("b", "127.0.195.2", own.port());

    @AutoClose
    private final FakeAgent leader = FakeAgent.at("c", "127.0.195.3", own.port());

    private DataDirectoryLock launcher;

    private final CommandLine line = new CommandLine();

    @BeforeEach
    void formCluster() throws IOException {
        List<FakeAgent> servers = List.of(own, follower, leader);
        leader.state = "Leader";
        for (FakeAgent server : servers) {
            server.leader = leader.raftAddress();
            server.configuration = servers.stream().map(FakeAgent::asVoter).toList();
            server.members =
                    servers.stream().map(each -> each.as(Member.Status.ALIVE)).toList();
        }
        write("proc/self/status", "Uid:\t1234\t1234\t1234\t1234\nCapEff:\t0000000000000000\n");
        write("proc/6/cmdline", "java\0consul.launcher.cli.Main\0run\0agent\0-server\0");
        write("proc/6/stat", "6 (java) S" + " 1".repeat(20));
        write("proc/7/cmdline", "consul\0agent\0-server\0-node=a\0-bootstrap-expect=3\0-retry-join=127.0.195.3\0");
        write("proc/7/status", "PPid:\t6\n");
        write("data/raft/peers.info", "");
        Files.createDirectory(home.resolve("data/launcher"));
        launcher = ((DataDirectoryLock.Taken) DataDirectoryLock.take(home.resolve("data"), NOW)).lock();
        line.clock = () -> NOW;
        line.variables.put("CONSUL_DATA_DIR", home.resolve("data").toString());
        line.variables.put(
                "CONSUL_CONFIG_DIR",
                Files.createDirectory(home.resolve("config")).toString());
        line.variables.put("CONSUL_HTTP_ADDR", own.url());
        line.variables.put("CONSUL_METADATA", "none");
    }

    @AfterEach
    void endLauncher() {
        launcher.close();
    }

    /// The switches make a new condition a compile error here.
    @ParameterizedTest
    @EnumSource
    void doctorGivesTheReasonOfEachConditionAndARemedy(AgentCondition condition) throws IOException {
        publish(condition);
        own.leader = switch (condition) {
            case SURVIVING,
                    AWAITS_RESTORE,
                    CUT_OFF,
                    NO_SERVER,
                    LOCKED_OUT,
                    SERVERS_REPLACED,
                    API_CLOSED,
                    CLIENT_CLOSED,
                    HUNG,
                    EXPIRED -> "";
            case WORKING, WAITING, LOG_BEHIND, LOG_DIVERGED, NOT_VOTING, VOTE_UNKNOWN, STUCK -> own.leader;
        };
        int expected = switch (condition) {
            case WORKING, WAITING, LOG_BEHIND, NOT_VOTING, VOTE_UNKNOWN -> 0;
            case LOG_DIVERGED, STUCK, SURVIVING, CUT_OFF, NO_SERVER, LOCKED_OUT, SERVERS_REPLACED -> 1;
            case API_CLOSED, CLIENT_CLOSED, HUNG, EXPIRED, AWAITS_RESTORE -> 1;
        };

        assertEquals(expected, run("doctor"), this::said);

        boolean works = condition == AgentCondition.WORKING;
        String reason = condition.text().split(": ", -1)[0];
        assertEquals(!works, said().lines().anyMatch(row -> row.matches(".*\\Q" + reason + "\\E: \\w.*")), this::said);
        assertEquals(works, !said().contains("see above"), this::said);
    }

    @Test
    void oneServerInBootstrapModeMakesNoSurplusOfTheOthers() {
        Map<String, String> tags = Map.of("id", own.id, "port", "8300", "role", "consul", "bootstrap", "1");
        own.members = List.of(
                new Member(own.name, own.ip, own.gossipPort, Member.Status.ALIVE, tags),
                follower.as(Member.Status.ALIVE),
                leader.as(Member.Status.ALIVE));
        own.encryptsGossip = false;

        assertEquals(0, run("doctor"), this::said);

        assertFalse(said().contains("more are alive"), this::said);
    }

    @ParameterizedTest
    @CsvSource({"/v1/agent/members, servers", "/v1/agent/self, ACL rules"})
    void doctorSaysWhatAFailedRequestHasLeftUnchecked(String path, String subject) {
        own.keys.put("/v1/internal/acl/authorize", "ACL support disabled");
        own.failing.add(path);

        run("doctor");

        assertTrue(said().matches("(?s).*verdict: [^\n]*not checked: [^\n]*" + subject + ".*"), this::said);
    }

    @Test
    void doctorSaysThatItCannotListTheServicesThatLackAToken() throws IOException {
        write("proc/7/cmdline", "consul\0agent\0-data-dir=" + home.resolve("data") + "\0-hcl=acl{enabled=true}\0");
        own.failing.add("/v1/agent/services");

        run("doctor");

        assertTrue(said().matches("(?s).*verdict: [^\n]*not checked: [^\n]*services.*"), this::said);
    }

    @Test
    void doctorDoesNotTakeAFailedRequestForAMissingLeader() {
        own.failing.add("/v1/status/leader");

        new WriteExam(own.open(), new DoctorReport(line.context(home, home, ""))).run(AgentRole.SERVER);

        assertTrue(said().matches("(?s)writes +- .*HTTP 503.*"), this::said);
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "doctor"})
    void snapshotsAreNotCalledSoundWhileTheLeadersLastRoundCannotBeRead(String command) throws IOException {
        Path store = Files.createDirectory(home.resolve("store"));
        Files.createFile(store.resolve(new SnapshotName(NOW, "dc1", 100, "1.8.7", "0123456789abcdef").toString()));
        line.variables.put("CONSUL_SNAPSHOT_URL", "file://" + store);
        own.failing.add("/v1/catalog/service/consul-snapshot");

        run(command);

        assertTrue(said().lines().anyMatch(row -> row.matches("snapshots .*HTTP 503.*")), this::said);
    }

    @Test
    void doctorShowsAFewCriticalChecksWithoutTheLaunchersOwn() {
        Stream<String> services = Stream.of("a", "b", "c", "consul-snapshot", "d", "e", "f");
        String check = """
                "%1$s": {"CheckID": "%1$s", "ServiceID": "%1$s", "Notes": "", "Output": "dial tcp 127.0.0.1:80\\u001b"}""";
        own.keys.put("/v1/agent/checks", services.map(check::formatted).collect(joining(",", "{", "}")));

        assertEquals(0, run("doctor"), this::said);

        assertEquals(5, line.out.count("localhost is the agent's own network"), this::said);
        line.out.assertHas("1 more critical");
        assertFalse(said().contains("consul-snapshot") || said().contains("\u001b"), this::said);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            HTTP GET http://db/beef/health: 503 beef Output: pw=beef, password 'beef'    | critical (HTTP 503):
            Get "http://db/beef": dial tcp 10.0.0.1:80: connect: connection refused      | critical (connection refused):
            TTL expired (last output before timeout follows): beef: connection refused   | critical (TTL expired):
            the key beef is wrong                                                        | critical:
            """)
    void doctorShowsNothingThatACheckHasChosen(String output, String shown) {
        own.keys.put("/v1/agent/checks", criticalChecks(1, output));

        assertEquals(0, run("doctor"), this::said);

        line.out.assertHas(shown);
        assertFalse(said().contains("beef"), this::said);
    }

    @Test
    void doctorCallsTooManyChecksNotCheckedAndTheAgentNotSilent() {
        own.keys.put("/v1/agent/checks", criticalChecks(1000, "x".repeat(4200)));

        assertEquals(0, run("doctor"), this::said);

        assertTrue(said().matches("(?s).*verdict: .*not checked: .*checks, dns\n"), this::said);
        assertFalse(said().contains("no answer"), this::said);
    }

    private static String criticalChecks(int count, String output) {
        ObjectNode checks = Json.newObject();
        for (int i = 0; i < count; i++) {
            checks.putObject("check" + i)
                    .put("CheckID", "check" + i)
                    .put("ServiceID", "web")
                    .put("Notes", "")
                    .put("Output", output);
        }
        return checks.toString();
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "doctor", "recovery status", "ready", "wait --timeout=1s"})
    void aBlockedRestoreComesFirstWithItsStepAlthoughTheAgentDeniesRequests(String command) throws IOException {
        awaitBootstrap(BLOCKED + "\nBLOCKED_RESTORE", NOW);
        own.denied.addAll(List.of("/v1/agent/self", "/v1/agent/members"));
        line.useTerminal(home, 200);

        run(command);

        String all = (said() + line.err).replaceAll("\\s+", " ");
        assertTrue(all.matches("[^.]{0,70}restore blocked: the store is gone(\\. Next:| →) mount it.*"), all);
        assertFalse(all.matches(".*(security group|missing|CONSUL_HTTP_|no report).*"), all);
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "doctor", "recovery status", "ready"})
    void aRestoreThatIsUnderWayExplainsAClosedApi(String command) throws IOException {
        awaitBootstrap("restoring the snapshot: waiting until i-1 has loaded it\nRESTORE", NOW);
        own.close();
        line.useTerminal(home, 200);

        run(command);

        assertTrue(said().lines().findFirst().orElseThrow().contains("restoring the snapshot: waiting"), this::said);
        assertFalse(said().contains("CONSUL_HTTP_ADDR"), this::said);
    }

    @Test
    void theJsonOfStatusHasABlockedRestoreWithItsStep() throws IOException {
        awaitBootstrap(BLOCKED + "\nBLOCKED_RESTORE", NOW);

        assertEquals(2, run("status --json"), this::said);

        JsonNode status = new ObjectMapper().readTree(said());
        assertEquals(BLOCKED, status.at("/findings/0/text").asText());
        assertTrue(status.path("waiting").asBoolean(), this::said);
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "doctor", "recovery status", "ready"})
    void theReportOfARestoreIsIgnoredOnceThereIsALeader(String command) throws IOException {
        write("data/launcher/bootstrap", BLOCKED + "\nBLOCKED_RESTORE\n");
        Files.setLastModifiedTime(home.resolve("data/launcher/bootstrap"), FileTime.from(NOW));

        run(command);

        assertFalse(said().contains("restore blocked"), this::said);
    }

    @Test
    void doctorFindsTheConditionItselfWithoutALauncher() throws IOException {
        write("proc/6/cmdline", "init\0");
        own.leader = "";

        assertEquals(1, run("doctor"), this::said);

        line.out.assertHas(AgentCondition.LOCKED_OUT.text());
        assertFalse(Files.exists(home.resolve("data").resolve(HealthFile.NAME)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "doctor", "recovery status"})
    void anOutageBeginsWithTheMissingVotersAndTheirStart(String command) throws IOException {
        loseQuorum();
        line.useTerminal(home, 80);

        run(command);

        String beginning = "[a-z: ]*no leader: 1 of 3 voters is alive; missing: i-0000000b, i-0000000c"
                + " → keep the remaining servers running, and start the missing ones again.*security group.*";
        assertTrue(said().replaceAll("\\s+", " ").matches(beginning), this::said);
        assertFalse(said().contains("there is a leader"), this::said);
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "doctor", "recovery status"})
    void aServerThatIsLockedOutCallsNoVoterMissing(String command) throws IOException {
        loseQuorum();
        publish(AgentCondition.LOCKED_OUT);

        run(command);

        assertFalse(said().contains("missing:"), this::said);
    }

    @Test
    void aSoundRecoveryStatusBeginsWithTheLeaderAndClaimsNothingAboutWrites() throws IOException {
        line.useTerminal(home, 80);

        assertEquals(0, run("recovery status"));

        String ifWritesHang = "if writes hang, run 'consul-launcher status'\n";
        assertTrue(said().startsWith(NO_RECOVERY + ifWritesHang + "\ndata directory"), this::said);
    }

    @Test
    void aSoundRecoveryStatusInAPipeBeginsWithTheLineThatScriptsMatch() throws IOException {
        write("data/launcher/complete", NOW + "\n");

        assertEquals(0, run("recovery status"));

        assertTrue(said().startsWith("no report: there is a leader\n"), this::said);
        line.out.assertHas("\npeers.json      ABSENT\n");
    }

    @Test
    void recoveryStatusDoesNotCallTheQuorumSoundWithoutTheAgentsAnswer() throws IOException {
        line.useTerminal(home, 80);
        write("data/launcher/complete", NOW + "\n");
        own.close();

        assertEquals(0, run("recovery status"));

        assertFalse(said().contains(NO_RECOVERY), this::said);
    }

    @Test
    void statusTellsAnUnsetCertificateFromAnUnreadableOne() throws IOException {
        line.useTerminal(home, 120);
        run("status");
        line.out.assertHas("certificate  CONSUL_TLS_CERT is not set\n");

        line.variables.put("CONSUL_TLS_CERT_FILE", home.resolve("missing.pem").toString());
        run("status");
        line.out.assertHas("certificate  CONSUL_TLS_CERT_FILE is not readable as a certificate\n");
    }

    @Test
    void statusNamesAnUnreadableCertificateBesideTheExpiryOfItsAuthority() {
        line.variables.put(
                "CONSUL_TLS_CA", ServerCertificate.valid().authority().certificatePem());
        line.variables.put("CONSUL_TLS_CERT_FILE", home.resolve("missing.pem").toString());

        run("status");

        line.out.assertHas(
                "CONSUL_TLS_CA expired at 1971-01-01T00:00:00Z; CONSUL_TLS_CERT_FILE is not readable as a certificate\n");
    }

    @Test
    void recoveryStatusClaimsNoLeaderBeforeGossipMissesTheVoters() {
        own.leader = "";

        assertEquals(0, run("recovery status"));

        assertTrue(said().startsWith("no leader: "), this::said);
        assertFalse(said().contains("there is a leader"), this::said);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anUnlistedVoterIsMissingOnlyIfTheTokenReadsAllNodes(boolean readsNodes) {
        loseQuorum();
        own.members = List.of(own.as(Member.Status.ALIVE));
        own.keys.put("/v1/internal/acl/authorize", "[{\"Allow\": " + readsNodes + "}]");

        run("recovery status");

        assertEquals(readsNodes, said().contains("missing: " + follower.raftAddress()), this::said);
    }

    @Test
    void recoveryStatusAdvisesNoWaitWhereNoPlanCanCome() {
        loseQuorum();
        line.variables.put("CONSUL_QUORUM_RECOVERY", "off");

        run("recovery status");

        line.out.assertHas("gone for good, ask on a server whose launcher watches the quorum");
    }

    @Test
    void doctorNamesAClosedApiOfAnAgentThatWasLockedOut() throws IOException {
        publish(AgentCondition.LOCKED_OUT);
        own.close();

        assertEquals(1, run("doctor"));

        assertTrue(said().lines().anyMatch(row -> row.matches("agent +problem .*CONSUL_HTTP_ADDR.*")), this::said);
    }

    @Test
    void doctorPassesIfTheOutageEndsWhileItRuns() {
        List<Member> alive = own.members;
        own.leader = "";
        own.members = List.of(own.as(Member.Status.ALIVE));
        line.clock = () -> {
            if (said().contains("missing:")) {
                own.members = alive;
                own.leader = leader.raftAddress();
            }
            return NOW;
        };

        assertEquals(0, run("doctor"), this::said);

        line.out.assertHas("was elected meanwhile");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            bootstrap blocked: i-d is silent. Next: start it | bootstrap blocked: i-d is silent: start it
            no bootstrap yet: EC2 is waited for              | no bootstrap yet: EC2 is waited for: wait, and ask again in a minute
            """)
    void doctorNamesOnlyWhatTheBootstrapWaitsFor(String reported, String shown) throws IOException {
        awaitBootstrap(reported, NOW);

        assertEquals(1, run("doctor"), this::said);

        List<String> rows =
                said().lines().filter(row -> row.startsWith("leader")).toList();
        assertEquals(List.of("leader      problem  the agent knows no leader: " + shown), rows);
    }

    @Test
    void doctorNamesNoWaitThatAnEarlierTaskHasLeft() throws IOException {
        awaitBootstrap("bootstrap blocked: i-d is silent", NOW.minus(Duration.ofMinutes(2)));

        assertEquals(1, run("doctor"), this::said);

        assertFalse(said().contains("bootstrap blocked"), this::said);
    }

    @Test
    void doctorNamesNoWaitOfAServerThatHasJustJoinedACluster() throws IOException {
        awaitBootstrap("bootstrap blocked: i-d is silent", NOW);
        own.configuration = List.of(own.asVoter(), follower.asVoter(), leader.asVoter());

        assertEquals(1, run("doctor"), this::said);

        assertFalse(said().contains("bootstrap blocked"), this::said);
    }

    private void awaitBootstrap(String reported, Instant at) throws IOException {
        for (FakeAgent server : List.of(own, follower, leader)) {
            server.leader = "";
            server.state = "Follower";
            server.configuration = List.of();
        }
        write("data/launcher/bootstrap", reported + "\n");
        Files.setLastModifiedTime(home.resolve("data/launcher/bootstrap"), FileTime.from(at));
    }

    @Test
    void theTagComesSecondForServersThatAreGoneForGood() {
        String step = BlockedReason.NO_TAG.nextStep().orElseThrow();

        assertTrue(step.matches("start the missing servers again.*gone for good.*TAG_KEY.*restart.*"), step);
    }

    @ParameterizedTest
    @EnumSource(names = {"ALIVE", "NO_ANSWER"})
    void aSilentServerIsTerminatedOnlyIfItIsGoneForGood(BlockedReason reason) {
        String step = reason.nextStep().orElse("");

        assertTrue(step.matches("don't terminate.*gone for good.*EBS snapshot.*terminate.*"), step);
    }

    @ParameterizedTest
    @ValueSource(strings = {"status", "doctor"})
    void anOutageLeavesTheStateOfTheRecoveryToRecoveryStatus(String command) {
        loseQuorum();
        line.variables.put("TAG_KEY", "Role");
        line.variables.put("TAG_VALUE", "consul");

        run(command);

        String row = "recovery +(warning +)?unknown: see 'consul-launcher recovery status'";
        assertTrue(said().lines().anyMatch(each -> each.matches(row)), this::said);
    }

    @Test
    void recoveryStatusFitsTheTerminalAndCountsFromOneTime() throws IOException {
        loseQuorum();
        write("data/launcher/report", "2027-01-01T18:21:16Z\nleaderless 2027-01-01T18:21:05Z 2027-01-01T18:22:05Z\n");
        line.useTerminal(home, 80);

        assertEquals(0, run("recovery status"));

        line.out.assertHas("as of " + NOW + "\nthere has been no leader for at least 54 s, since 2027-01-01T18:21:05Z");
        assertTrue(said().lines().allMatch(row -> row.length() <= 80 || row.contains("/")), this::said);
        line.out.assertHas("\npeers.json      none, as is normal\n");
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 40, 60, 80, 100})
    void noWidthBreaksACommand(int width) throws IOException {
        String apply = "consul-launcher recovery apply 0123456789ab";
        write("data/launcher/report", NOW + "\nIt asks you to confirm:\n  " + apply + "\n");
        own.keys.put("/v1/operator/autopilot/configuration", "{\"MinQuorum\": 5}");
        line.useTerminal(home, width);

        for (String command : List.of("status", "doctor")) {
            run(command);
            line.out.assertHas("consul operator autopilot set-config -min-quorum=3");
        }
        run("recovery plan");
        line.out.assertHas(apply);
        run("help");
        line.out.assertHas("consul-launcher run agent -server");
    }

    private void loseQuorum() {
        own.leader = "";
        own.members = List.of(
                own.as(Member.Status.ALIVE), follower.as(Member.Status.FAILED), leader.as(Member.Status.FAILED));
        follower.close();
        leader.close();
    }

    /// As the launcher does, whose check has never passed unless the agent works.
    private void publish(AgentCondition condition) throws IOException {
        Instant since = NOW.minus(Duration.ofHours(1));
        var file = new HealthFile(home.resolve("data"), new ProcessIdentity("6", "1"));
        file.publish(HealthCheck.starting(since).after(condition, since), NOW);
    }

    private void write(String name, String text) throws IOException {
        Files.createDirectories(home.resolve(name).resolveSibling(""));
        Files.writeString(home.resolve(name), text);
    }

    private int run(String command) {
        String[] words = command.split(" ", -1);
        line.out.clear();
        return line.run(home, "", words[0], Arrays.copyOfRange(words, 1, words.length));
    }

    private String said() {
        return line.out.toString();
    }
}

package consul.launcher.cli.status;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import consul.launcher.agent.api.Member;
import consul.launcher.cli.CommandLine;
import consul.launcher.cli.CommandsPage;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.MockServers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `status` on the first of three servers, where answers are slow or missing. The last one leads.
final class StatusTest {

    private static final String SELF = "/v1/agent/self";
    private static final String WRITE = "PUT /v1/txn";
    private static final String STALLED = " stores none of the leader's writes";

    @TempDir
    Path home;

    @AutoClose
    private final FakeAgent own = FakeAgent.at("a", "127.0.196.1", 0);

    @AutoClose
    private final FakeAgent follower = FakeAgent.at("b", "127.0.196.2", own.port());

    @AutoClose
    private final FakeAgent leader = FakeAgent.at("c", "127.0.196.3", own.port());

    private final List<FakeAgent> servers = List.of(own, follower, leader);
    private final Map<String, String> variables = new TreeMap<>();
    private final CompletableFuture<Boolean> release = new CompletableFuture<>();

    private record Said(int exitCode, String text) {

        JsonNode json() throws IOException {
            return new ObjectMapper().readTree(text);
        }
    }

    @BeforeEach
    void formCluster() throws IOException {
        leader.state = "Leader";
        for (FakeAgent server : servers) {
            server.leader = leader.raftAddress();
            server.meta.put("availability-zone", "zone-" + server.id);
            server.configuration = servers.stream().map(FakeAgent::asVoter).toList();
            server.members =
                    servers.stream().map(each -> each.as(Member.Status.ALIVE)).toList();
        }
        Files.createDirectories(home.resolve("proc"));
        variables.put("CONSUL_DATA_DIR", home.toString());
        variables.put("CONSUL_HTTP_ADDR", own.url());
        variables.put("TAG_KEY", "Role");
        variables.put("TAG_VALUE", "consul");
    }

    @AfterEach
    void releaseAnswers() {
        release.complete(true);
    }

    @Test
    void printsTheJsonFieldsOfTheManual() throws IOException {
        own.leader = "";

        CommandsPage.assertDescribes("status", status("--json").json());
    }

    @Test
    void promisesNoRestoreOnAServerWithoutATag() throws IOException {
        variables.remove("TAG_KEY");
        variables.remove("TAG_VALUE");
        variables.put("CONSUL_SNAPSHOT_URL", "file://" + Files.createDirectory(home.resolve("snapshots")));
        own.keys.put("consul-launcher/restore-waits", "left by 0.12.0");

        Said said = status("--json");

        assertEquals("false", said.json().path("waiting").toString(), said::text);
        assertEquals(-1, said.text().indexOf("by itself"), said::text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            1 | true  | the loss of 1 server, or of one zone
            2 | false | the loss of 2 servers, but not of a zone
            1 |       | the loss of 1 server; the zones are unknown
            0 | false | no further failure
              | false | unknown
            """)
    void saysWhatTheQuorumSurvives(Integer failures, Boolean zone, String expected) {
        assertEquals(expected, StatusText.tolerance(Optional.ofNullable(failures), Optional.ofNullable(zone)));
    }

    @Test
    void waitsByDefaultForAnAgentThatHoldsItsAnswerForSeconds() throws IOException {
        own.leader = "";
        own.onAsked = question -> {
            if (question.equals(SELF)) {
                release.completeOnTimeout(true, 4, TimeUnit.SECONDS).join();
            }
        };

        JsonNode status = status("--json").json();

        assertEquals(List.of("0", "0", "0"), status.findValuesAsText("lag"), status::toString);
        assertEquals("false", status.path("leader").toString());
    }

    @Test
    void showsTheOtherServersWhileTheOwnAgentsDescriptionIsLate() {
        own.leader = "";
        hold(own, SELF);

        JsonNode status = statusWithLate(own.name);

        assertEquals(List.of("null", "0", "0"), status.findValuesAsText("lag"));
        assertEquals(List.of("voter", "voter", "leader"), status.findValuesAsText("vote"));
    }

    @Test
    void callsALateAgentUnknownAndNotCritical() {
        hold(own, "/");

        JsonNode status = statusWithLate("the leader", "the members", "the recovery");

        assertEquals("warning", status.path("level").asText());
        assertTrue(status.path("leader").isNull(), status::toString);
        assertTrue(status.path("waiting").isNull(), status::toString);
    }

    @Test
    void claimsNoMissingLeaderWhereOnlyThatAnswerIsLate() {
        hold(own, "/v1/status/leader");

        JsonNode status = statusWithLate("the leader", "the recovery");

        assertEquals("warning", status.path("level").asText());
        assertEquals(List.of("voter", "voter", "leader"), status.findValuesAsText("vote"));
    }

    @Test
    void keepsTheLeaderWhereOnlyAutopilotIsLate() {
        hold(own, "/v1/operator/autopilot");

        JsonNode status = statusWithLate("the failure tolerance");

        assertTrue(status.path("leader").asBoolean(), status::toString);
        assertTrue(status.path("failureTolerance").isNull(), status::toString);
        assertEquals(List.of("no answer in time"), findings(status));
    }

    @Test
    void onlyWarnsOfAWriteThatIsLateWithinAShortTimeout() {
        hold(own, WRITE);

        JsonNode status = statusWithLate("a write");

        assertEquals("warning", status.path("level").asText());
        assertTrue(status.path("writes").isNull(), status::toString);
    }

    @Test
    void saysThatWritesWereNotCheckedAndKeepsItsVerdict() {
        int exitCode = status().exitCode();
        own.denied.add("/v1/txn");

        Said said = status();

        assertTrue(said.text().contains("writes       not checked: "), said::text);
        assertEquals(exitCode, said.exitCode());
    }

    @Tag("slow")
    @Test
    void namesALeaderThatAnswersNoReadAndNotTheFollowersThatWaitForIt() throws IOException {
        hold(own, "/v1/catalog/service/consul-launcher-none", WRITE);
        hold(follower, SELF);

        Said said = status("--json", "--timeout", "15s");

        assertEquals(2, said.exitCode(), said::text);
        assertEquals("false", said.json().path("leader").toString());
        assertEquals(
                List.of("the leader " + leader.name + " answers no read from this agent"),
                said.json().path("findings").findValuesAsText("text"));
    }

    @Test
    void blamesNothingOnAServerThatIsLate() {
        hold(leader, "/");

        JsonNode status = statusWithLate(leader.name, "the recovery");

        assertEquals(List.of("voter", "voter", "leader"), status.findValuesAsText("vote"));
        assertTrue(status.path("survivesZone").isNull(), status::toString);
        assertEquals(List.of("no answer in time"), findings(status));
    }

    @Test
    void showsTheVotersWhileTheMembersAreLate() {
        hold(own, "/v1/agent/members");

        JsonNode status = statusWithLate("the members", "the recovery");

        assertEquals(List.of(follower.raftAddress(), leader.raftAddress(), own.name), status.findValuesAsText("name"));
        assertEquals(List.of("no answer in time"), findings(status));
    }

    @Test
    void namesAServerWhosePortIsClosed() {
        follower.close();

        String text = status().text();

        assertTrue(text.contains("the voter " + follower.name + " doesn't answer"), text);
        assertTrue(text.contains("the HTTP API of " + follower.name + " can't be read"), text);
        assertFalse(text.contains("in time"), text);
    }

    @Test
    void namesAClosedPortOfTheOwnAgentAndDoesNotCallItLate() {
        own.close();

        Said said = status();

        assertEquals(2, said.exitCode());
        assertTrue(
                said.text().contains("critical: this agent can't be asked (no answer from " + own.url()), said::text);
        assertFalse(said.text().contains("in time") || said.text().contains("ask again"), said::text);
    }

    @Test
    void saysThatAVoterWhichAutopilotFindsUnhealthyIsAlive() {
        own.unhealthy.add(follower.id);

        String text = status().text();

        assertTrue(text.contains("warning: all voters are alive, but autopilot finds some slow or behind"), text);
    }

    @Test
    void namesAVoterThatStoresNothingAndDoesNotCountIt() throws IOException {
        stall(follower);

        Said said = status("--json");

        assertEquals(0, said.json().path("failureTolerance").asInt(-1), said::text);
        assertFalse(said.json().path("survivesZone").asBoolean(true), said::text);
        assertTrue(said.text().contains(follower.name + STALLED), said::text);
    }

    @Test
    void namesAStalledVoterWithinAShortTimeoutWhileAWriteHangs() {
        stall(follower);
        hold(own, WRITE);

        // A busy machine can use up the time that shows a stall.
        Eventually.value(
                () -> "the stalled voter in " + status("--timeout=9s").text(),
                () -> Optional.of(status("--timeout=9s").text())
                        .filter(text -> text.contains(follower.name + STALLED)));
    }

    @Tag("slow")
    @Test
    void blamesFollowersWhoseStallShowsOnlyAfterTheWrite() {
        // Otherwise the fake would report its own index for the leader.
        own.lastIndexes.put(leader.id, leader.index);
        var rounds = new AtomicInteger();
        own.onAsked = question -> {
            if (question.startsWith("/v1/operator/autopilot/health") && rounds.incrementAndGet() > 1) {
                stall(own);
                stall(follower);
            }
            if (question.startsWith(WRITE)) {
                release.join();
            }
        };

        String text = status().text();

        assertTrue(text.contains("takes no write, since too few voters store its entries"), text);
    }

    @Test
    void namesAServerThatDeniesTheTokenAndHasAnotherLeader() {
        own.configuration = List.of(own.asVoter(), leader.asVoter());
        leader.configuration = own.configuration;
        follower.leader = follower.raftAddress();
        follower.denied.add(SELF);

        String text = status().text();

        assertTrue(text.contains("gossip has servers of another cluster (" + follower.name + ")"), text);
    }

    @Test
    void takesAServerThatOnlyDeniesTheTokenForItsOwn() {
        follower.denied.add(SELF);

        String text = status().text();

        assertTrue(text.contains("the HTTP API of " + follower.name + " can't be read"), text);
        assertFalse(text.contains("another cluster"), text);
    }

    @Test
    void callsItNormalThatAClientMayNotWrite() {
        own.isServer = false;
        own.next.put("/v1/txn", MockServers.reply(409, "Permission denied"));

        String text = status().text();

        assertTrue(text.contains("not checked: the token may not write, which is normal on a client"), text);
    }

    @Test
    void doubtsNoRecoveryOnAClientThatMayNotAskTheServers() {
        own.isServer = false;
        own.members = List.of(own.as(Member.Status.ALIVE), leader.as(Member.Status.ALIVE));
        leader.denied.add(SELF);

        String text = status().text();

        assertTrue(text.contains("this is a client, so ask a server"), text);
        assertFalse(text.contains("may not be recovered"), text);
    }

    @Test
    void namesTheCauseBehindSeveralProtectionsOnce() {
        variables.put("AWS_ENDPOINT_URL_EC2", "ftp://x");
        variables.put("CONSUL_LAUNCH_HOOK", "in");

        String text = status().text();

        assertEquals(
                1,
                text.lines()
                        .filter(line -> line.contains("AWS_ENDPOINT_URL_EC2"))
                        .count(),
                text);
        assertTrue(text.contains("warning: rejoin, recovery, hooks not working: "), text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"soon", "0s", "-1s", "25h"})
    void refusesAWrongTimeout(String timeout) {
        assertEquals(64, status("--timeout=" + timeout).exitCode());
    }

    private void stall(FakeAgent voter) {
        own.lastIndexes.put(voter.id, 98L);
        voter.index = 99;
    }

    /// Keeps the agent from answering the requests whose path begins so.
    private void hold(FakeAgent agent, String... paths) {
        agent.onAsked = question -> {
            if (Stream.of(paths).anyMatch(question::startsWith)) {
                release.join();
            }
        };
    }

    /// Asks until nothing else is late, as it may be on a busy machine.
    private JsonNode statusWithLate(String... subjects) {
        JsonNode expected = new ObjectMapper().valueToTree(subjects);
        return Eventually.value(
                () -> expected + " late in " + status("--timeout=1s").text(),
                () -> Optional.of(status("--json", "--timeout=1s").json())
                        .filter(status -> status.path("late").equals(expected)));
    }

    /// Their beginnings, without those about this machine's disk.
    private static List<String> findings(JsonNode status) {
        return status.path("findings").findValuesAsText("text").stream()
                .filter(text -> !text.contains("disk"))
                .map(text -> text.replaceFirst(" about .*", ""))
                .toList();
    }

    private Said status(String... words) {
        var line = new CommandLine();
        line.variables.putAll(variables);
        int exitCode = line.run(home, "", "status", words);
        return new Said(exitCode, line.out.toString());
    }
}

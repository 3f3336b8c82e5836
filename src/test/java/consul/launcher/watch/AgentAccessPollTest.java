package consul.launcher.watch;

import static consul.launcher.testkit.MockServers.reply;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.command.AgentRole;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.settings.LeaveMode;
import consul.launcher.host.process.SupervisorListener.Way;
import consul.launcher.testkit.Eventually;
import consul.launcher.watch.duty.ApiFeature;
import java.nio.file.Files;
import java.util.EnumSet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class AgentAccessPollTest extends WithWatch {

    /// `CONSUL_HTTP_ADDR` leads to another agent.
    @ParameterizedTest
    @EnumSource(
            value = LeaveMode.class,
            names = {"AUTO", "ALWAYS"})
    void doesNothingToAnotherAgentThanItsOwnAndSaysItOnce(LeaveMode setting) {
        features = EnumSet.allOf(ApiFeature.class);
        duties.add(Duty.QUORUM);

        ownNodeId = "another";
        agent.state = "Leader";
        AgentWatch watch = watch(AgentRole.SERVER, setting);
        awaitPolls(30);
        assertTrue(Files.notExists(ready()), "ready by another agent's leader");
        announceTheEndOfAServerThatMayLeave();
        awaitNotice();
        watch.decide(ways::add);
        Eventually.until("the decision", () -> ways.contains(Way.SIGNAL));
        watch.beforeStopSignal();

        assertEquals(0, asked("/v1/agent/leave") + asked("/v1/operator/raft/transfer-leader"));
        assertEquals(List.of(), operators.causes());
        log.assertHas("is not the one that this launcher started: its node id is id-1");
        assertEquals(1, log.count("won't make it leave"), log::toString);
    }

    /// Learnt in the first polls, not in the incident.
    @Test
    void saysWhichFeatureLacksWhichRuleAndWhenItIsMended() {
        features = EnumSet.complementOf(EnumSet.of(ApiFeature.SNAPSHOTS));
        agent.keys.put(AUTHORIZE, allowed(true, false, false, true));
        watch(AgentRole.SERVER);
        awaitLog("the launcher's token lacks rules: ");
        log.assertHas("leaving at the end of the instance needs agent_prefix \"\" { policy = \"write\" };"
                + " quorum recovery needs node_prefix \"\" { policy = \"read\" };"
                + " finding lost servers by their tag needs agent_prefix \"\" { policy = \"write\" }, node_prefix \"\" { policy = \"read\" }:"
                + " set CONSUL_HTTP_TOKEN or CONSUL_HTTP_TOKEN_FILE");

        agent.keys.put(AUTHORIZE, allowed(true, true, true, true));
        awaitLog("its token has the rules that are needed");
        long asked = asked(AUTHORIZE);
        awaitPolls(70);
        assertEquals(asked, asked(AUTHORIZE), "idle again");
        assertEquals(1, log.count("lacks rules"), log::toString);
    }

    @Test
    void saysThatConsulDoesNotKnowTheToken() {
        features = EnumSet.of(ApiFeature.RECOVERY);
        agent.next.put(AUTHORIZE, reply(403, "ACL not found"));
        watch(AgentRole.SERVER);
        awaitLog("Consul doesn't know the launcher's token: quorum recovery");
    }

    @ParameterizedTest
    @ValueSource(ints = {429, 500, 503})
    void asksForTheRulesAgainAfterAFailedRequest(int status) {
        features = EnumSet.of(ApiFeature.RECOVERY);
        agent.next.put(AUTHORIZE, reply(status, "try again"));
        agent.keys.put(AUTHORIZE, "[{\"Allow\": false}, {\"Allow\": false}]");
        maxPolls = 20;

        watch(AgentRole.SERVER);
        Eventually.until("the polls", () -> pauses.size() == maxPolls);

        log.assertHas("the launcher's token lacks rules");
    }

    /// A token may have its rules only for its own node.
    @Test
    void asksForNoRulesWhileTheNodesNameCannotBeRead() {
        features = EnumSet.of(ApiFeature.RECOVERY);
        agent.failing.add("/v1/agent/self");

        watch(AgentRole.SERVER);
        awaitPolls(5);

        assertEquals(0, asked(AUTHORIZE));
    }

    /// Consul logs each such request.
    @Test
    void asksLessAndLessOftenWhileTheNodesNameCannotBeRead() {
        features = EnumSet.of(ApiFeature.RECOVERY);
        agent.failing.add("/v1/agent/self");
        maxPolls = 100;

        watch(AgentRole.SERVER);
        Eventually.until("the polls", () -> pauses.size() == maxPolls);

        assertTrue(asked("/v1/agent/self") < maxPolls / 4, agent.asked::toString);
    }

    @Test
    void findsAUselessTokenAlthoughTheQuestionForItsRulesIsForbidden() {
        features = EnumSet.of(ApiFeature.RECOVERY);
        agent.denied.add("/v1/agent/self");
        agent.next.put(AUTHORIZE, reply(403, "Access is restricted"));
        watch(AgentRole.SERVER);
        awaitLog("quorum recovery needs agent_prefix");
    }

    @Test
    void namesTheSettingThatForbidsItsWritesAndOnlyTheFeaturesThatWrite() {
        features = EnumSet.of(ApiFeature.LEAVE, ApiFeature.LAUNCH_HOOK);
        agent.next.put(AUTHORIZE, reply(403, "Access is restricted"));
        watch(AgentRole.SERVER);
        awaitLog("[WARN]");
        log.assertHas("leaving at the end of the instance can't work: http_config.allow_write_http_from");
        assertFalse(log.has("doesn't know the launcher's token"), log::toString);
    }

    @ParameterizedTest
    @CsvSource({
        "200, '[{\"Allow\": true}]'",
        "404, ''",
        "401, ACL support disabled",
        "403, Endpoint is blocked by agent configuration",
        "403, Access is restricted"
    })
    void saysNothingOfRulesWhereNothingIsKnownOfThem(int status, String body) {
        features = EnumSet.of(ApiFeature.RECOVERY);
        agent.next.put(AUTHORIZE, reply(status, body));
        watch(AgentRole.SERVER);
        awaitPolls(3);
        assertEquals(1, asked(AUTHORIZE));
        assertFalse(log.has("[WARN]"), log::toString);
    }

    private static String allowed(boolean agentRead, boolean agentWrite, boolean nodeRead, boolean operatorRead) {
        return Stream.of(agentRead, agentWrite, nodeRead, operatorRead)
                .map(allow -> "{\"Resource\":\"x\",\"Access\":\"y\",\"Allow\":" + allow + "}")
                .collect(Collectors.joining(",", "[", "]"));
    }
}

package consul.launcher.watch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.common.protocol.Prerequisite;
import consul.launcher.common.protocol.Prerequisite.Observation;
import consul.launcher.common.time.Timed;
import consul.launcher.testkit.ClusterSecrets;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.watch.duty.AgentState;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TokenPollTest {

    private static final Instant ELECTION = Instant.parse("2026-12-17T12:00:00Z");
    private static final String TOKEN_SELF = "/v1/acl/token/self";

    @AutoClose
    private final FakeAgent agent = new FakeAgent("1", 1);

    private final RecordedLog log = new RecordedLog();
    private final List<Observation> observations = new ArrayList<>();
    private final TokenPoll tokens = new TokenPoll(agent.open(ClusterSecrets.tokens()), observations::add, log.log());

    @ParameterizedTest
    @CsvSource({"10, true, 0", "59, true, 0", "60, true, 1", "10, false, 1"})
    void warnsOfAMissingTokenOnlyAfterTheOperatorHasTriedOrAMinuteHasPassed(
            int seconds, boolean awaitsOperator, int warnings) {
        agent.denied.add(TOKEN_SELF);

        tokens.poll(leaderAfter(seconds), /* isLogBehind= */ false, awaitsOperator);

        assertEquals(warnings, log.count("holds a token that the cluster doesn't know"), log::toString);
        assertEquals(warnings, observations.size(), observations::toString);
    }

    @Test
    void confirmsKnownTokensWithoutWaitingForTheOperator() {
        agent.keys.put(TOKEN_SELF, "{}");

        tokens.poll(leaderAfter(10), /* isLogBehind= */ false, /* awaitsOperator= */ true);

        assertEquals(List.of(Prerequisite.TOKENS.holds("")), observations);
    }

    private static AgentState leaderAfter(int seconds) {
        return new AgentState(
                ELECTION.plusSeconds(seconds),
                new Timed<>(AgentState.Leader.SELF, ELECTION),
                new Timed<>(AgentState.Servers.UNKNOWN, ELECTION),
                new Timed<>(AgentState.Instance.RUNNING, ELECTION),
                Optional.empty(),
                /* hasReport= */ false,
                Optional.empty(),
                /* defersBootstrap= */ false);
    }
}

package consul.launcher.watch.duty;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import consul.launcher.agent.api.Member;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.protocol.Need;
import consul.launcher.common.protocol.Need.Cause;
import consul.launcher.common.time.Timed;
import consul.launcher.watch.duty.AgentState.Instance;
import consul.launcher.watch.duty.AgentState.Leader;
import consul.launcher.watch.duty.AgentState.Servers;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// An agent in a cluster of three servers.
final class WakeRuleTest {

    private static final Instant START = Instant.EPOCH;

    private Timed<Servers> servers = new Timed<>(Servers.UNKNOWN, START);
    private Instance instance = Instance.RUNNING;
    private Optional<Instant> logCompleteAt = Optional.empty();
    private String instanceId = "i-00000001";
    private boolean hasReport;
    private double jitter;

    @ParameterizedTest
    @CsvSource(delimiter = '|', nullValues = "-", textBlock = """
            FIRST_JOIN       | CLIENT | NOT_YET   | 1   | 0 | RUNNING     | -
            FIRST_JOIN       | CLIENT | NOT_YET   | 2   | 0 | RUNNING     | STARTING
            FIRST_JOIN       | CLIENT | NOT_YET   | 2   | 1 | RUNNING     | -
            FIRST_JOIN       | CLIENT | NOT_YET   | 120 | 0 | RUNNING     | -
            FIRST_JOIN       | CLIENT | LOST      | 10  | 0 | RUNNING     | -
            FIRST_JOIN       | SERVER | NOT_YET   | 2   | 2 | RUNNING     | STARTING
            FIRST_JOIN       | SERVER | NOT_YET   | 2   | 3 | RUNNING     | -
            TAG_CHECK        | SERVER | NOT_YET   | 1   | 3 | RUNNING     | -
            TAG_CHECK        | SERVER | NOT_YET   | 2   | 3 | RUNNING     | STARTING
            TAG_CHECK        | SERVER | KNOWN     | 0   | 3 | RUNNING     | STARTING
            TAG_CHECK        | CLIENT | NOT_YET   | 9   | 0 | RUNNING     | -
            TAG_CHECK        | CLIENT | NOT_YET   | 10  | 0 | RUNNING     | NO_LEADER
            TAG_CHECK        | CLIENT | NOT_YET   | 600 | 1 | RUNNING     | -
            TAG_CHECK        | CLIENT | KNOWN     | 600 | 3 | RUNNING     | -
            REJOIN           | CLIENT | LOST      | 19  | 0 | RUNNING     | -
            REJOIN           | CLIENT | LOST      | 20  | 0 | RUNNING     | NO_LEADER
            REJOIN           | CLIENT | LOST      | 600 | 1 | RUNNING     | -
            REJOIN           | CLIENT | KNOWN     | 600 | 0 | RUNNING     | -
            REJOIN           | SERVER | LOST      | 20  | 3 | RUNNING     | NO_LEADER
            REJOIN           | SERVER | LOST      | 20  | 1 | TERMINATING | NO_LEADER
            REJOIN           | SERVER | KNOWN     | 19  | 1 | RUNNING     | -
            REJOIN           | SERVER | KNOWN     | 20  | 1 | RUNNING     | ALONE
            REJOIN           | SERVER | KNOWN     | 600 | 2 | RUNNING     | -
            QUORUM           | SERVER | KNOWN     | 0   | 3 | RUNNING     | SERVERS_CHANGED
            QUORUM           | SERVER | LOST      | 0   | 1 | RUNNING     | -
            QUORUM           | SERVER | LOST      | 1   | 1 | RUNNING     | NO_LEADER
            QUORUM           | SERVER | LOST      | 600 | 1 | TERMINATING | NO_LEADER
            QUORUM           | SERVER | KNOWN     | 600 | 3 | TERMINATING | -
            QUORUM           | SERVER | NOT_YET   | 14  | 1 | RUNNING     | -
            QUORUM           | SERVER | NOT_YET   | 15  | 1 | RUNNING     | STARTING
            QUORUM           | SERVER | UNWATCHED | 600 | 1 | RUNNING     | -
            SNAPSHOT         | SERVER | SELF      | 0   | 3 | RUNNING     | LEADING
            SNAPSHOT         | SERVER | SELF      | 0   | 3 | TERMINATING | LEADING
            SNAPSHOT         | SERVER | KNOWN     | 0   | 3 | RUNNING     | -
            LAUNCH_HOOK      | SERVER | NOT_YET   | 0   | 1 | IN_SERVICE  | IN_SERVICE
            LAUNCH_HOOK      | SERVER | KNOWN     | 0   | 3 | RUNNING     | -
            TERMINATION_HOOK | SERVER | KNOWN     | 0   | 3 | IN_SERVICE  | -
            TERMINATION_HOOK | SERVER | KNOWN     | 0   | 3 | TERMINATING | TERMINATING
            TERMINATION_HOOK | SERVER | UNWATCHED | 0   | 0 | LEFT        | LEFT
            """)
    void wakesAnOperatorOnlyForACause(
            Duty duty,
            AgentRole role,
            Leader leader,
            int seconds,
            int livingServers,
            Instance state,
            @Nullable Cause cause) {
        servers = new Timed<>(alive(livingServers), START);
        instance = state;

        assertEquals(cause == null ? null : new Need(cause, START), need(duty, role, leader, seconds));
    }

    @Test
    void wakesNoneForAClientWhoseMembersAreUnknown() {
        assertNull(need(Duty.FIRST_JOIN, AgentRole.CLIENT, Leader.NOT_YET, 60));
        assertNull(need(Duty.REJOIN, AgentRole.CLIENT, Leader.LOST, 60));
    }

    @Test
    void spreadsTheRejoinsOfAFleet() {
        jitter = 1;

        assertNull(need(Duty.REJOIN, AgentRole.SERVER, Leader.LOST, 24));
        assertNotNull(need(Duty.REJOIN, AgentRole.SERVER, Leader.LOST, 25));
    }

    @Test
    void waitsLessForARestartedServerThanForANewOne() {
        logCompleteAt = Optional.of(START);

        assertNull(need(Duty.QUORUM, AgentRole.SERVER, Leader.NOT_YET, 4));
        assertEquals(new Need(Cause.NO_LEADER, START), need(Duty.QUORUM, AgentRole.SERVER, Leader.NOT_YET, 5));
    }

    @Test
    void hasANewNeedWhenTheServersChange() {
        servers = new Timed<>(alive(2), START.plusSeconds(30));

        assertEquals(
                new Need(Cause.SERVERS_CHANGED, servers.since()),
                need(Duty.QUORUM, AgentRole.SERVER, Leader.KNOWN, 60));
    }

    @Test
    void wakesAHealthyServerOutsideEc2OnlyToCloseAReport() {
        instanceId = "";
        assertNull(need(Duty.QUORUM, AgentRole.SERVER, Leader.KNOWN, 60));

        hasReport = true;
        assertNotNull(need(Duty.QUORUM, AgentRole.SERVER, Leader.KNOWN, 60));
    }

    @Test
    void rejoinsByNameIfItHasJoinedServersThatNeverHadALeader() {
        servers = new Timed<>(alive(0), START);

        assertNotNull(need(Duty.REJOIN_BY_NAME, AgentRole.CLIENT, Leader.NOT_YET, 60));
    }

    @Test
    void leavesTheFirstJoinByNameToConsul() {
        servers = new Timed<>(new Servers(true, Set.of(), Map.of()), START);

        assertNull(need(Duty.REJOIN_BY_NAME, AgentRole.CLIENT, Leader.NOT_YET, 60));
        assertEquals(new Need(Cause.NO_LEADER, START), need(Duty.REJOIN_BY_NAME, AgentRole.CLIENT, Leader.LOST, 60));
    }

    @Test
    void looksForOtherServersUnlessThisOneIsMeantToBeTheOnlyOne() {
        AgentState leading = stateOfLoneServer(Leader.SELF, /* defersBootstrap= */ false);
        AgentState starting = stateOfLoneServer(Leader.NOT_YET, /* defersBootstrap= */ false);

        assertEquals(Set.of(), dutiesOfServer(Duty.REJOIN, 1, leading));
        assertEquals(Set.of(Duty.REJOIN), dutiesOfServer(Duty.REJOIN, 2, leading));
        assertEquals(Set.of(), dutiesOfServer(Duty.FIRST_JOIN, 1, starting));
        assertEquals(Set.of(Duty.FIRST_JOIN), dutiesOfServer(Duty.FIRST_JOIN, 0, starting));
    }

    @Test
    void wakesAnOperatorToDecideADeferredBootstrap() {
        var profile = DutyProfiles.of(AgentRole.SERVER, Set.of(Duty.QUORUM), 3, instanceId, 0);
        AgentState state = stateOfLoneServer(Leader.NOT_YET, /* defersBootstrap= */ true);

        assertEquals(Map.of(Duty.QUORUM, new Need(Cause.NO_RAFT_DATA, START)), new WakeRule(profile, state).needs());
    }

    @Test
    void wakesTheLeadersOperatorForTheTokensOnceAndAgainWhenOneIsMissing() {
        assertNull(need(Duty.TOKENS, AgentRole.SERVER, Leader.KNOWN, 60));
        assertEquals(new Need(Cause.LEADING, START), need(Duty.TOKENS, AgentRole.SERVER, Leader.SELF, 60));

        Instant missingSince = START.plusSeconds(30);
        var state = new AgentState(
                START.plusSeconds(60),
                new Timed<>(Leader.SELF, START),
                servers,
                new Timed<>(instance, START),
                logCompleteAt,
                hasReport,
                Optional.of(missingSince),
                /* defersBootstrap= */ false);
        var profile = DutyProfiles.of(AgentRole.SERVER, Set.of(Duty.TOKENS), 3, instanceId, 0);
        assertEquals(
                Map.of(Duty.TOKENS, new Need(Cause.TOKEN_MISSING, missingSince)), new WakeRule(profile, state).needs());
    }

    private Set<Duty> dutiesOfServer(Duty duty, int expectedServers, AgentState state) {
        var profile = DutyProfiles.of(AgentRole.SERVER, Set.of(duty), expectedServers, instanceId, 0);
        return new WakeRule(profile, state).needs().keySet();
    }

    /// A minute after its start.
    private static AgentState stateOfLoneServer(Leader leader, boolean defersBootstrap) {
        return new AgentState(
                START.plusSeconds(60),
                new Timed<>(leader, START),
                new Timed<>(alive(1), START),
                new Timed<>(Instance.RUNNING, START),
                Optional.empty(),
                /* hasReport= */ false,
                Optional.empty(),
                defersBootstrap);
    }

    private @Nullable Need need(Duty duty, AgentRole role, Leader leader, int seconds) {
        DutyProfile profile = DutyProfiles.of(role, Set.of(duty), 3, instanceId, jitter);
        AgentState health = new AgentState(
                START.plusSeconds(seconds),
                new Timed<>(leader, START),
                servers,
                new Timed<>(instance, START),
                logCompleteAt,
                hasReport,
                Optional.empty(),
                /* defersBootstrap= */ false);
        return new WakeRule(profile, health).needs().get(duty);
    }

    private static Servers alive(int count) {
        Set<Member> members = new HashSet<>();
        for (int i = 1; i <= 3; i++) {
            Member.Status status = i <= count ? Member.Status.ALIVE : Member.Status.FAILED;
            members.add(new Member("s" + i, "10.0.0." + i, 8301, status, Map.of("role", "consul")));
        }
        return new Servers(true, members, Map.of());
    }
}

package consul.launcher.watch;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.command.AgentRole;
import consul.launcher.common.log.Log;
import consul.launcher.common.time.Backoff;
import consul.launcher.watch.duty.DutyProfile;
import consul.launcher.watch.health.AgentObservation;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.BooleanSupplier;

/// Asks the agent for its leader, and warns once if the agent's API stays unreachable.
final class LeaderPoll {

    private static final int POLLS_BEFORE_WARNING = 10;

    /// A client that gets its certificate from a server has no API until the cluster has a leader.
    private static final int POLLS_FOR_CERTIFICATE = 60;

    /// Limits how late the launcher notices that a client is ready, if the token may not list members.
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(10);

    private static final ApiAnswer<String> NO_LEADER = new ApiAnswer.Ok<>("");

    private final DutyProfile profile;
    private final ConsulClient agent;
    private final BooleanSupplier mayCloseApi;
    private final InstantSource clock;
    private final Log log;
    private final int pollsBeforeWarning;
    private final Backoff backoff = Backoff.afterFailures(LONGEST_PAUSE);

    private int pollsWithoutAnswer;
    private boolean hasEverAnswered;

    /// @param mayCloseApi whether the agent is stopping or loads a snapshot, so that a closed API deserves no warning
    LeaderPoll(DutyProfile profile, ConsulClient agent, BooleanSupplier mayCloseApi, InstantSource clock, Log log) {
        this.profile = profile;
        this.agent = agent;
        this.mayCloseApi = mayCloseApi;
        this.clock = clock;
        this.log = log;
        this.pollsBeforeWarning = agent.security().usesAutoEncrypt() ? POLLS_FOR_CERTIFICATE : POLLS_BEFORE_WARNING;
    }

    boolean hasEverAnswered() {
        return hasEverAnswered;
    }

    AgentObservation observeReadyAgent() {
        backoff.reset();
        return counted(AgentObservation.of(agent.leader()));
    }

    AgentObservation observeUnreadyAgent() {
        boolean isClient = profile.role() == AgentRole.CLIENT;
        return counted(AgentObservation.of(isClient ? leaderOfUnreadyClient() : agent.leader()));
    }

    /// Consul logs an error whenever a client that knows no server is asked for its leader. So the client is asked only
    /// if it sees a server that is alive. It is asked less and less often if ACLs hide the members or no server
    /// answers.
    private ApiAnswer<String> leaderOfUnreadyClient() {
        if (backoff.isPaused(clock.instant())) {
            return NO_LEADER;
        }
        return switch (agent.servers()) {
            case Ok(List<Member> servers) when servers.stream().anyMatch(Member::isLiveServer) -> askForLeader();
            case Ok<List<Member>> _ -> {
                backoff.reset();
                yield NO_LEADER;
            }
            case ApiAnswer.Denied<?> _ -> {
                backoff.failed(clock.instant());
                yield agent.leader();
            }
            case ApiAnswer.Refused<?> _ -> askForLeader();
            case Failed<?> failure -> {
                backoff.reset();
                yield failure.retyped();
            }
        };
    }

    private ApiAnswer<String> askForLeader() {
        ApiAnswer<String> leader = agent.leaderOrRefusal();
        if (leader.isRefusedWith(500)) {
            backoff.failed(clock.instant());
            return NO_LEADER;
        }
        backoff.reset();
        return leader;
    }

    private AgentObservation counted(AgentObservation seen) {
        if (seen.hasAnswered() || seen.leader() instanceof ApiAnswer.Denied) {
            hasEverAnswered = true;
        }
        pollsWithoutAnswer = seen.hasAnswered() ? 0 : pollsWithoutAnswer + 1;
        if (pollsWithoutAnswer == pollsBeforeWarning && !mayCloseApi.getAsBoolean()) {
            log.warn("the agent's API can't be reached, so its readiness is unknown and it can't leave the cluster: "
                    + seen.leader().describe()
                    + ": if its API is elsewhere, set CONSUL_HTTP_ADDR, to https://… for HTTPS, and CONSUL_CACERT."
                    + " Otherwise run 'consul-launcher doctor'");
        }
        return seen;
    }
}

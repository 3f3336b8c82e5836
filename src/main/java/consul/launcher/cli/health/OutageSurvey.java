package consul.launcher.cli.health;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.agent.api.Deadline;
import consul.launcher.agent.servers.ServerAnswers;
import consul.launcher.common.tls.TlsException;
import consul.launcher.start.context.LaunchException;
import consul.launcher.start.context.TargetAgent;
import consul.launcher.watch.status.MissingVoters;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/// Finds the [MissingVoters] for `status`, `doctor` and `recovery status`.
public record OutageSurvey(TargetAgent target) {

    /// For what a server answers from memory.
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(2);

    /// Without a leader, an agent can take 7 s to describe itself.
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /// What the agent says of its leader.
    public enum Leader {
        KNOWN,
        NONE,
        /// `doctor` says why.
        NO_ANSWER
    }

    /// Empty unless the agent knows no leader.
    public Optional<MissingVoters> findMissingVoters() {
        return leader() == Leader.NONE ? answers().flatMap(this::missingVotersIn) : Optional.empty();
    }

    public Leader leader() {
        return switch (askBriefly(ConsulClient::leader)) {
            case Ok(String address) -> address.isEmpty() ? Leader.NONE : Leader.KNOWN;
            case Failed<?> _ -> Leader.NO_ANSWER;
        };
    }

    public Optional<ServerAnswers> answers() {
        return agent().map(agent -> ServerAnswers.take(agent, new Deadline(TIMEOUT)));
    }

    /// Empty for a server that is locked out: the voters are missing only from its own gossip pool.
    ///
    /// @param answers of an agent that knows no leader
    public Optional<MissingVoters> missingVotersIn(ServerAnswers answers) {
        boolean isLockedOut = new SavedHealth(target)
                .published()
                .filter(health -> health.condition().state().isLockedOut())
                .isPresent();
        if (isLockedOut) {
            return Optional.empty();
        }
        return MissingVoters.of(answers).filter(voters -> voters.areAllListed() || !mayHideMembers());
    }

    /// Consul leaves out the members that the token may not read, although they may be alive.
    private boolean mayHideMembers() {
        return switch (askBriefly(ConsulClient::mayHideMembers)) {
            case Ok(Boolean mayHide) -> mayHide;
            // Without a leader Consul often can't check a token, and an outage must still be explained.
            case Failed<?> _ -> false;
        };
    }

    private <T> ApiAnswer<T> askBriefly(Function<ConsulClient, ApiAnswer<T>> request) {
        return agent().map(agent -> new Deadline(SHORT_TIMEOUT)
                        .ask(() -> request.apply(agent))
                        .join())
                .orElse(new ApiAnswer.Unreachable<>("the settings of the agent's API are wrong", /* sent= */ false));
    }

    /// Empty if the settings of its API are wrong.
    public Optional<ConsulClient> agent() {
        try {
            return Optional.of(target.client(TIMEOUT));
        } catch (LaunchException | TlsException e) {
            return Optional.empty();
        }
    }
}

package consul.launcher.common.settings;

import consul.launcher.common.time.Durations;
import consul.launcher.common.variable.Environment;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/// How quorum recovery behaves.
///
/// @param confirmation how long all agents must have been without a leader before the quorum counts as lost
/// @param maxLoss the longest period of acknowledged writes that a recovery may lose
/// @param tag `TAG_KEY=TAG_VALUE`, which every server's instance carries
public record RecoverySettings(RecoveryMode mode, Duration confirmation, Duration maxLoss, Optional<String> tag) {

    /// The value `any` of `maxLoss`: there is no limit.
    public static final Duration ANY_LOSS = Duration.ofSeconds(Long.MAX_VALUE);

    /// An ordinary election is over in this time: Consul needs 6 to 8 s with its default `raft_multiplier`.
    static final long ELECTION_SECONDS = 10;

    public static final Duration LEAST_CONFIRMATION = Duration.ofSeconds(ELECTION_SECONDS);

    public static RecoverySettings from(Environment environment) {
        return new RecoverySettings(
                readMode(environment),
                environment.valueOrDefault(Variables.CONSUL_QUORUM_RECOVERY_CONFIRM),
                environment.valueOrDefault(Variables.CONSUL_QUORUM_RECOVERY_MAX_LOSS),
                new AgentSettings(environment).tag().map(tag -> tag.key() + "=" + tag.value()));
    }

    /// Reads a time, or `any`.
    public static Optional<Duration> parseLoss(String text) {
        return text.equalsIgnoreCase("any") ? Optional.of(ANY_LOSS) : Durations.parse(text.toLowerCase(Locale.ROOT));
    }

    /// If a limit is wrong, `auto` falls back to `advise`, so that the user decides.
    private static RecoveryMode readMode(Environment environment) {
        RecoveryMode mode = environment.valueOrDefault(Variables.CONSUL_QUORUM_RECOVERY);
        boolean hasWrongLimit = environment.isWrong(Variables.CONSUL_QUORUM_RECOVERY_CONFIRM)
                || environment.isWrong(Variables.CONSUL_QUORUM_RECOVERY_MAX_LOSS);
        return mode == RecoveryMode.AUTO && hasWrongLimit ? RecoveryMode.ADVISE : mode;
    }
}

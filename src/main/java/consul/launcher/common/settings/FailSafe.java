package consul.launcher.common.settings;

import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.Problem;
import consul.launcher.common.variable.Variable;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;

/// Decides what happens to a feature whose variable is wrong. The agent still starts, and no feature acts on a guessed
/// value.
public record FailSafe(Settings settings) {

    /// Longer than any container runtime waits after a stop signal.
    private static final Duration NEVER = Duration.ofDays(1);

    /// Adds to the problem what applies until the variable is corrected.
    public static Problem explained(Problem problem) {
        String effect = problem.variable().map(FailSafe::effect).orElse("");
        return effect.isEmpty() ? problem : problem.untilThen(effect);
    }

    private static String effect(Variable<?> variable) {
        return variable.ifWrong().map(Variable.IfWrong::effect).orElseGet(() -> effect(variable.part()));
    }

    private static String effect(Part part) {
        return switch (part) {
            case RECOVERY -> "no quorum is recovered automatically";
            case SNAPSHOT -> "no snapshot is taken or restored";
            case HOOKS -> "no hook is completed";
            case EC2_API -> "the launcher's features that need AWS are off";
            case CONTAINER, AGENT, SECRETS, METADATA, PROXY, CONSUL_API, STARTER -> "";
        };
    }

    public boolean allowsAws() {
        return settings.problems(Part.EC2_API).isEmpty();
    }

    public boolean allowsHooks() {
        return allowsService(Variables.AWS_ENDPOINT_URL_AUTO_SCALING)
                && !settings.environment().isWrong(Variables.CONSUL_AUTOSCALING_GROUP);
    }

    /// Whether a snapshot store is set, and no wrong value turns the snapshots off.
    public boolean takesSnapshots() {
        Optional<SnapshotSettings.Location> store = settings.snapshot().location();
        if (store.isEmpty() || settings.environment().isWrong(Variables.CONSUL_SNAPSHOT_INTERVAL)) {
            return false;
        }
        boolean usesS3 = store.get() instanceof SnapshotSettings.Location.Bucket;
        return !usesS3 || allowsService(Variables.AWS_ENDPOINT_URL_S3);
    }

    /// Whether a server without raft data looks into the store before it bootstraps a cluster.
    public boolean restoresSnapshots() {
        return takesSnapshots() && settings.snapshot().restore() != RecoveryMode.OFF;
    }

    /// How long after a stop signal Consul is killed.
    public Duration killTimeout() {
        return settings.environment().isWrong(Variables.CONSUL_STOP_TIMEOUT)
                ? NEVER
                : settings.container().stopTimeout();
    }

    private boolean allowsService(Variable<URI> endpoint) {
        Environment environment = settings.environment();
        boolean isIgnored = environment.valueOrDefault(Variables.AWS_IGNORE_CONFIGURED_ENDPOINT_URLS);
        return allowsAws() && (isIgnored || !environment.isWrong(endpoint));
    }
}

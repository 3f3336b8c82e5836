package consul.launcher.operator.snapshot;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.operator.archive.SnapshotException;
import java.util.List;

/// Turns Consul's answers during a snapshot or a restore into values, or into failures that say what to do.
public final class ConsulAnswers {

    /// Raft's errors while its state lacks the last change of the configuration, and while nothing is applied at all.
    private static final List<String> AWAITS_WRITE = List.of("cannot take snapshot now", "nothing new to snapshot");

    private ConsulAnswers() {}

    /// The value of Consul's answer. Any other outcome is thrown, with its remedy.
    ///
    /// @param what completes "Consul can't be asked …"
    public static <T> T value(ApiAnswer<T> answer, String what) throws SnapshotException {
        if (answer instanceof ApiAnswer.Ok<T>(T value)) {
            return value;
        }
        if (answer.isTokenDenied()) {
            throw new SnapshotException("Consul denied permission when asked " + what
                    + ": set CONSUL_HTTP_TOKEN or CONSUL_HTTP_TOKEN_FILE to a"
                    + " management token, which has acl = \"write\"");
        }
        if (answer instanceof ApiAnswer.Refused<T> refused
                && AWAITS_WRITE.stream().anyMatch(refused.text()::contains)) {
            throw new SnapshotException(
                    "Consul takes no snapshot after a change of its servers, as by a recovery, until"
                            + " something is written: try again in half a minute, or write any key first ('consul kv put')");
        }
        String message = "Consul can't be asked " + what + ": " + answer.describe();
        if (answer instanceof ApiAnswer.Unreachable<T> unreachable && !unreachable.sent()) {
            message += ": start the agent, or set CONSUL_HTTP_ADDR to where it listens";
        }
        throw new SnapshotException(message);
    }
}

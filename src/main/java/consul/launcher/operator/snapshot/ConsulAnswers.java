package consul.launcher.operator.snapshot;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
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
        return switch (answer) {
            case Ok(T value) -> value;
            case Failed<T> failure -> throw new SnapshotException(explain(failure, what));
        };
    }

    private static String explain(Failed<?> failure, String what) {
        String unasked = "Consul can't be asked " + what + ": " + failure.describe();
        return switch (failure) {
            case ApiAnswer.Denied<?> denial
            when denial.isTokenDenied() ->
                "Consul denied permission when asked " + what
                        + ": set CONSUL_HTTP_TOKEN or CONSUL_HTTP_TOKEN_FILE to a management token, which has acl = \"write\"";
            case ApiAnswer.Refused<?> refusal
            when AWAITS_WRITE.stream().anyMatch(refusal.text()::contains) ->
                "Consul takes no snapshot after a change of its servers, as by a recovery, until something is written:"
                        + " try again in half a minute, or write any key first ('consul kv put')";
            case ApiAnswer.Unreachable<?> closed
            when !closed.sent() -> unasked + ": start the agent, or set CONSUL_HTTP_ADDR to where it listens";
            case Failed<?> _ -> unasked;
        };
    }
}

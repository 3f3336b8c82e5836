package consul.launcher.agent.api;

import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/// The outcome of a request to an agent's API.
///
/// A failure must never pass for "there is none". So no method gives the value or a default. A caller passes the
/// failure on with [#then] or [#map], says in a `switch` what follows from it, or ends at a guard clause.
///
/// @param <T> what was asked for
public sealed interface ApiAnswer<T> {

    /// With `http_config.allow_write_http_from`, Consul answers each write on a Unix socket with this, and status 500.
    String FORBIDDEN_ON_SOCKET = "unable to parse remote addr";

    /// Consul's words when it has waited for a server for `limits.rpc_client_timeout`.
    String RPC_TIMED_OUT = "i/o deadline reached";

    /// The statuses that Consul or the launcher explains. Any other may bring another program's page and secrets.
    Set<Integer> EXPLAINED = Set.of(200, 400, 413, 426, 429, 500, 503, 507);

    record Ok<T>(T value) implements ApiAnswer<T> {}

    /// Any outcome without a value. It says nothing about what was asked for.
    sealed interface Failed<T> extends ApiAnswer<T> {

        /// The same failure, as the answer to another question.
        @SuppressWarnings("unchecked") // a failure has no value
        default <U> Failed<U> retyped() {
            return (Failed<U>) this;
        }

        /// Whether the same request may succeed later, without any change of the settings.
        default boolean isTemporary() {
            return switch (this) {
                case Unreachable<T> _ -> true;
                case Refused(int status, String _) -> status == 429 || (status >= 500 && !isForbiddenOnSocket());
                case Denied<T> _, Foreign<T> _ -> false;
            };
        }
    }

    /// No answer, or not in time.
    ///
    /// @param sent whether the agent may have acted on the request
    /// @param isRpcTimeout whether it is the agent that got no answer in time, from a server
    record Unreachable<T>(String why, boolean sent, boolean isRpcTimeout) implements Failed<T> {
        public Unreachable(String why, boolean sent) {
            this(why, sent, /* isRpcTimeout= */ false);
        }
    }

    /// The agent that answers is not the agent that this launcher started, or its identity can't be checked. No request
    /// that changes anything was sent to it.
    record Foreign<T>(String why) implements Failed<T> {}

    /// The token is missing or lacks a rule, or the agent's `http_config` forbids the request.
    ///
    /// @param rule the ACL rule that the call needs, such as `operator = "read"`
    /// @param restriction empty if the token is the cause
    record Denied<T>(String rule, Optional<HttpRestriction> restriction) implements Failed<T> {
        public Denied(String rule) {
            this(rule, Optional.empty());
        }
    }

    /// The agent returned an error: there is no leader, its version lacks the endpoint, or it had an internal error.
    ///
    /// @param status the HTTP status
    /// @param text the beginning of the response's body
    record Refused<T>(int status, String text) implements Failed<T> {}

    /// Continues with the value if this is `Ok`. A failure is returned unchanged.
    default <U> ApiAnswer<U> then(Function<T, ApiAnswer<U>> next) {
        return switch (this) {
            case Ok(T value) -> next.apply(value);
            case Failed<T> failure -> failure.retyped();
        };
    }

    /// Converts the value, if there is one.
    default <U> ApiAnswer<U> map(Function<T, U> conversion) {
        return then(value -> new Ok<>(conversion.apply(value)));
    }

    /// Whether the agent accepted the request but didn't answer in time. This shows that the agent is running.
    default boolean isLate() {
        return this instanceof Unreachable<T> unreachable && unreachable.sent();
    }

    /// Whether the answer is late because the agent got none from a server.
    default boolean isRpcTimeout() {
        return false;
    }

    /// What has forbidden the request whatever its token; empty for any other outcome.
    default Optional<HttpRestriction> restriction() {
        return Optional.empty();
    }

    default boolean forbidsWrites() {
        return restriction().equals(Optional.of(HttpRestriction.WRITES));
    }

    default boolean isForbiddenOnSocket() {
        return errorText().filter(text -> text.contains(FORBIDDEN_ON_SOCKET)).isPresent();
    }

    /// Whether another token might be allowed.
    default boolean isTokenDenied() {
        return this instanceof Denied && restriction().isEmpty();
    }

    default boolean isRefusedWith(int httpStatus) {
        return this instanceof Refused<T> refused && refused.status() == httpStatus;
    }

    /// Consul's own words for a request that has failed in it; empty for any other outcome.
    default Optional<String> errorText() {
        return this instanceof Refused(int status, String text) && status == 500 ? Optional.of(text) : Optional.empty();
    }

    /// Whether the agent has refused the connection because of its [ConnectionLimit].
    default boolean exceedsConnectionLimit() {
        return this instanceof Refused(int status, String text)
                && status == 429
                && text.contains(ConnectionLimit.REFUSAL);
    }

    /// One line that explains why there is no value. For `Ok` it is the value.
    default String describe() {
        return switch (this) {
            case Ok(T value) -> String.valueOf(value);
            case Unreachable<T> unreachable -> unreachable.why();
            case Foreign(String why) -> why;
            case Denied(String rule, Optional<HttpRestriction> restriction) ->
                restriction
                        .map(it -> it.cause() + ": " + it.remedy())
                        .orElse("permission denied: the token needs " + rule);
            case Refused(int status, String text) -> "HTTP " + status + (EXPLAINED.contains(status) ? " " + text : "");
        };
    }
}

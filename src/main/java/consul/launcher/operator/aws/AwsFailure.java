package consul.launcher.operator.aws;

import java.util.Optional;

/// Why an AWS API did not do what it was asked for. A failure never proves that an instance is dead.
///
/// @param detail distinguishes two failures of one kind: the denied action, the endpoint, AWS's error code. It is the
///     same when another request fails in the same way, so that the log can leave out repetitions
/// @param message one line for the user: what was asked, what came back, what to do
/// @param isTimeout whether the request got no answer in time
public record AwsFailure(Kind kind, String detail, String message, boolean isTimeout)
        implements DescribeInstancesResult {

    public AwsFailure(Kind kind, String detail, String message) {
        this(kind, detail, message, /* isTimeout= */ false);
    }

    /// Each kind needs a different fix.
    public enum Kind {
        /// There are no credentials, or their policy doesn't allow the action.
        DENIED,
        /// The account calls the API too often; also after the last retry.
        THROTTLED,
        /// No answer of the API: no connection, a timeout or a server error; also after the last retry.
        UNREACHABLE,
        /// The API doesn't accept the credentials: another partition or region, expired keys, a wrong clock.
        WRONG_REGION,
        /// The API doesn't know an id: forgotten, just launched, or of another account or region.
        NOT_FOUND,
        /// Any other error, an answer that is not the API's, or only a part of one.
        INCOMPLETE
    }

    /// The failure of a request that wasn't made, or wasn't finished.
    public static AwsFailure incomplete(String what) {
        return new AwsFailure(Kind.INCOMPLETE, what, what);
    }

    /// Whether the same request can succeed soon.
    public boolean isTransient() {
        return kind == Kind.THROTTLED || kind == Kind.UNREACHABLE;
    }

    /// An [AwsFailure] as an exception.
    public static final class AwsException extends Exception {

        private static final long serialVersionUID = 1;

        public final transient AwsFailure failure;

        /// Empty unless AWS itself has answered with an error.
        final transient Optional<ErrorAnswer> answer;

        public AwsException(Kind kind, String detail, String message) {
            this(new AwsFailure(kind, detail, message));
        }

        AwsException(AwsFailure failure) {
            this(failure, Optional.empty());
        }

        AwsException(AwsFailure failure, Optional<ErrorAnswer> answer) {
            super(failure.message);
            this.failure = failure;
            this.answer = answer;
        }

        /// AWS's own message, if its error has this code, such as `NoSuchKey`.
        public Optional<String> messageOf(String code) {
            return answer.filter(error -> error.code().equals(code)).map(ErrorAnswer::message);
        }

        public boolean hasCode(String code) {
            return messageOf(code).isPresent();
        }

        static AwsException incomplete(String what) {
            return new AwsException(AwsFailure.incomplete(what));
        }
    }
}

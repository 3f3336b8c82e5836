package consul.launcher.operator.aws;

import consul.launcher.common.log.ScreenText;
import consul.launcher.common.log.ShellWords;
import consul.launcher.operator.aws.AwsFailure.AwsException;
import consul.launcher.operator.aws.AwsFailure.Kind;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.SdkHttpResponse;

/// Turns what went wrong with a request into an [AwsException] that says what to do.
///
/// @param route names the proxy, and is appended to a cause; empty without a proxy
/// @param trustRemedy what to do about a certificate that was refused
record AwsErrors(AwsService service, String route, String trustRemedy) {

    /// Signatures are good for five minutes, so a smaller difference between the clocks explains no failure.
    private static final Duration TOLERATED_SKEW = Duration.ofMinutes(4);

    private static final String ENCODED = "Encoded authorization failure message:";

    /// The failure of a call by one of the SDK's clients.
    ///
    /// @param action as IAM policies name it
    AwsException of(String action, SdkException exception) {
        int attempts = Objects.requireNonNullElse(exception.numAttempts(), 1);
        if (exception instanceof AwsServiceException answered && answered.awsErrorDetails() != null) {
            return answered(action, ErrorAnswer.of(answered), attempts);
        }
        if (isCausedBy(exception, IOException.class)) {
            return unanswered(exception, attempts);
        }
        return unexpected(reason(exception));
    }

    /// The server answered with an error.
    AwsException answered(String action, ErrorAnswer answer, int attempts) {
        String code = answer.code();
        if (code.isEmpty()) {
            return unreadable(answer.head(), "it has no error code", attempts);
        }
        String status = "HTTP " + answer.head().statusCode();
        String said = code + ": " + ScreenText.shortened(answer.message());
        AwsFailure failure = switch (answer.kind()) {
            case DENIED -> denied(service.id() + ":" + action, answer);
            case THROTTLED -> throttled(code, attempts);
            case UNREACHABLE -> unreachable(status + " " + said, attempts, service.networkRemedy());
            case WRONG_REGION -> notAccepted(answer, said);
            // The detail is the whole message, which may name many ids.
            case NOT_FOUND ->
                new AwsFailure(
                        Kind.NOT_FOUND, answer.message(), api() + " doesn't know what was asked for (" + said + ")");
            case INCOMPLETE ->
                new AwsFailure(
                        Kind.INCOMPLETE, code, api() + " refuses the request with " + status + " (" + said + ")");
        };
        return new AwsException(failure, Optional.of(answer));
    }

    /// There was no connection, or no complete response in time.
    AwsException unanswered(Exception exception, int attempts) {
        String cause = reason(exception);
        boolean isTimeout = isCausedBy(exception, InterruptedIOException.class);
        if (isTimeout) {
            cause = "no answer in time";
        } else if (isCausedBy(exception, UnknownHostException.class)) {
            cause = "unknown host " + cause;
        }
        String remedy = isCausedBy(exception, CertificateException.class) ? trustRemedy : service.networkRemedy();
        AwsFailure failure = unreachable(cause + route, attempts, remedy);
        return new AwsException(new AwsFailure(failure.kind(), failure.detail(), failure.message(), isTimeout));
    }

    /// The API has answered page after page, until the time was over.
    AwsException tooManyInstances(Duration limit) {
        String message = api() + " answers, but needs more than " + limit.toSeconds() + " s to list the instances: "
                + Ec2Client.TAG_ONLY_SERVERS;
        return new AwsException(Kind.UNREACHABLE, "too many instances", message);
    }

    /// The body is not a document of the API, so only the status tells what happened.
    AwsException unreadable(SdkHttpResponse head, String why, int attempts) {
        String type = head.firstMatchingHeader("Content-Type").orElse("no content type");
        String what = "HTTP " + head.statusCode() + ", " + type + ": " + why;
        return switch (head.statusCode()) {
            case 429 -> new AwsException(throttled("HTTP 429", attempts));
            case 500, 502, 503, 504 -> new AwsException(unreachable(what + route, attempts, service.networkRemedy()));
            default -> unexpected(what);
        };
    }

    /// An answer that the API doesn't document, as from a proxy.
    AwsException unexpected(String what) {
        String message = "the answer from %s is not one of %s (%s%s): check %s, AWS_ENDPOINT_URL and any proxy"
                .formatted(service.endpoint(), api(), ScreenText.shortened(what), route, service.variable());
        return new AwsException(Kind.INCOMPLETE, "no answer of " + api() + " at " + service.endpoint(), message);
    }

    /// @param source where the credentials were expected
    AwsException noCredentials(String source, String cause) {
        String message = "no credentials for " + api() + " from " + source + " (" + ScreenText.shortened(cause)
                + "): give the task a task role, or the instance an instance profile";
        return new AwsException(Kind.DENIED, "no credentials from " + source, message);
    }

    private AwsFailure throttled(String code, int attempts) {
        String message = api() + " throttles this account (" + code + " after " + attempts
                + " attempts): asked again later; find out who else calls it that often";
        return new AwsFailure(Kind.THROTTLED, code, message);
    }

    private AwsFailure unreachable(String cause, int attempts, String remedy) {
        String tries = attempts == 1 ? "1 attempt" : attempts + " attempts";
        String message = "%s at %s can't be reached (%s, %s): %s"
                .formatted(api(), service.endpoint(), ScreenText.shortened(cause), tries, remedy);
        return new AwsFailure(Kind.UNREACHABLE, service.endpoint().toString(), message);
    }

    private AwsFailure denied(String action, ErrorAnswer answer) {
        String reason = service.name() + " said: " + ScreenText.shortened(answer.message());
        int at = answer.message().indexOf(ENCODED);
        if (at >= 0) {
            String encoded = answer.message().substring(at + ENCODED.length()).strip();
            reason = "this tells why: "
                    + ShellWords.command("aws", "sts", "decode-authorization-message", "--encoded-message", encoded);
        }
        String message = api() + " denies " + action + " (request " + answer.requestId()
                + "): allow it in the policy of the task role or the instance profile; " + reason;
        return new AwsFailure(Kind.DENIED, action, message);
    }

    private AwsFailure notAccepted(ErrorAnswer answer, String said) {
        String remedy = "check that the region is right and enabled, and where the credentials come from";
        Duration skew = answer.clockSkew();
        if (skew.abs().compareTo(TOLERATED_SKEW) >= 0) {
            String side = skew.isNegative() ? "ahead of" : "behind";
            remedy = "this clock is %s s %s %s's, correct it"
                    .formatted(skew.abs().toSeconds(), side, service.name());
        }
        String message = "%s at %s doesn't accept the credentials for region %s (%s): %s"
                .formatted(api(), service.endpoint(), service.region(), said, remedy);
        return new AwsFailure(Kind.WRONG_REGION, answer.code() + " at " + service.endpoint(), message);
    }

    private String api() {
        return "the " + service.name() + " API";
    }

    private static boolean isCausedBy(Throwable exception, Class<? extends Exception> type) {
        for (Throwable cause = exception; cause != null; cause = cause.getCause()) {
            if (type.isInstance(cause)) {
                return true;
            }
        }
        return false;
    }

    /// The message of the root cause.
    static String reason(Throwable exception) {
        Throwable cause = exception;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        String message = cause instanceof SdkException sdk ? sdk.rawMessage() : cause.getMessage();
        return Objects.requireNonNullElse(message, cause.getClass().getSimpleName());
    }
}

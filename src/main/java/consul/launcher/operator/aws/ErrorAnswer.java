package consul.launcher.operator.aws;

import static java.util.Objects.requireNonNullElse;

import consul.launcher.operator.aws.AwsFailure.Kind;
import java.time.Duration;
import java.time.Instant;
import software.amazon.awssdk.awscore.exception.AwsErrorDetails;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.retry.ClockSkew;
import software.amazon.awssdk.http.SdkHttpResponse;

/// An error that an AWS API answered with.
/// <https://docs.aws.amazon.com/AWSEC2/latest/APIReference/errors-overview.html>
///
/// @param code empty if the body is not an error document
record ErrorAnswer(SdkHttpResponse head, String code, String message, String requestId) {

    static ErrorAnswer of(AwsServiceException exception) {
        AwsErrorDetails details = exception.awsErrorDetails();
        return new ErrorAnswer(
                details.sdkHttpResponse(),
                requireNonNullElse(details.errorCode(), ""),
                requireNonNullElse(details.errorMessage(), ""),
                requireNonNullElse(exception.requestId(), ""));
    }

    Kind kind() {
        return switch (code) {
            case "UnauthorizedOperation", "AccessDenied", "AccessDeniedException" -> Kind.DENIED;
            case "RequestLimitExceeded", "BandwidthLimitExceeded", "SlowDown" -> Kind.THROTTLED;
            case "InternalError", "InternalFailure", "Unavailable", "ServiceUnavailable", "RequestTimeout" ->
                Kind.UNREACHABLE;
            // Auto Scaling answers ValidationError for every name and id that it doesn't know.
            case "InvalidInstanceID.NotFound", "ValidationError", "NoSuchBucket", "NoSuchKey" -> Kind.NOT_FOUND;
            case "AuthFailure", "RequestExpired", "ExpiredToken", "MissingAuthenticationToken", "OptInRequired" ->
                Kind.WRONG_REGION;
            default -> kindOfOtherCode();
        };
    }

    private Kind kindOfOtherCode() {
        int status = head.statusCode();
        if (status == 401 || status == 403) {
            return Kind.WRONG_REGION;
        }
        if (status == 429 || code.contains("Throttl")) {
            return Kind.THROTTLED;
        }
        return status >= 500 ? Kind.UNREACHABLE : Kind.INCOMPLETE;
    }

    /// How far the server's clock is ahead of ours; zero if the answer has no date.
    Duration clockSkew() {
        Instant now = Instant.now();
        return Duration.between(now, ClockSkew.getServerTime(head).orElse(now));
    }
}

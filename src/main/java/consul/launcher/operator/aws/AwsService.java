package consul.launcher.operator.aws;

import consul.launcher.config.AwsRegion;
import consul.launcher.config.Ec2ApiSettings;
import consul.launcher.config.Sourced;
import consul.launcher.operator.aws.AwsFailure.AwsException;
import consul.launcher.operator.aws.AwsFailure.Kind;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import software.amazon.awssdk.regions.EndpointTag;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.ServiceEndpointKey;
import software.amazon.awssdk.regions.ServiceMetadata;
import software.amazon.awssdk.regions.servicemetadata.AutoscalingServiceMetadata;
import software.amazon.awssdk.regions.servicemetadata.Ec2ServiceMetadata;
import software.amazon.awssdk.regions.servicemetadata.S3ServiceMetadata;

/// An AWS service at one endpoint, and what its errors mean.
/// <https://docs.aws.amazon.com/AWSEC2/latest/APIReference/errors-overview.html>
///
/// @param name for people; signatures, IAM actions and variables have it in other spellings
/// @param version of the API
record AwsService(String name, String version, URI endpoint, String region) {

    /// Signatures are good for five minutes; below this the clock is not what is wrong.
    private static final Duration TOLERATED_SKEW = Duration.ofMinutes(4);

    private static final String ENCODED = "Encoded authorization failure message:";
    private static final int MAX_TEXT = 400;

    /// An error document of the API.
    ///
    /// @param date the server's clock
    record ErrorAnswer(int status, String code, String message, String requestId, Optional<Instant> date) {

        private Kind kind() {
            return switch (code) {
                case "UnauthorizedOperation", "AccessDenied", "AccessDeniedException" -> Kind.DENIED;
                case "RequestLimitExceeded", "BandwidthLimitExceeded", "SlowDown" -> Kind.THROTTLED;
                case "InternalError", "InternalFailure", "Unavailable", "ServiceUnavailable", "RequestTimeout" ->
                    Kind.UNREACHABLE;
                // Auto Scaling has one code for every name and id that it doesn't know.
                case "InvalidInstanceID.NotFound", "ValidationError", "NoSuchBucket", "NoSuchKey" -> Kind.NOT_FOUND;
                case "AuthFailure", "RequestExpired", "ExpiredToken", "MissingAuthenticationToken", "OptInRequired" ->
                    Kind.WRONG_REGION;
                default -> {
                    if (status == 401 || status == 403) {
                        yield Kind.WRONG_REGION;
                    }
                    if (status == 429 || code.contains("Throttl")) {
                        yield Kind.THROTTLED;
                    }
                    yield status >= 500 ? Kind.UNREACHABLE : Kind.INCOMPLETE;
                }
            };
        }
    }

    static AwsService ec2(Ec2ApiSettings settings, String region) {
        return of("EC2", "2016-11-15", new Ec2ServiceMetadata(), settings.endpoint(), settings, region);
    }

    static AwsService autoScaling(Optional<Sourced<URI>> own, Ec2ApiSettings settings, String region) {
        return of("Auto Scaling", "2011-01-01", new AutoscalingServiceMetadata(), own, settings, region);
    }

    static AwsService s3(Optional<Sourced<URI>> own, Ec2ApiSettings settings, String region) {
        return of("S3", "2006-03-01", new S3ServiceMetadata(), own, settings, region);
    }

    /// @param own the user's endpoint
    /// @throws IllegalArgumentException if `region` can't be the name of a region
    private static AwsService of(
            String name,
            String version,
            ServiceMetadata metadata,
            Optional<Sourced<URI>> own,
            Ec2ApiSettings settings,
            String region) {
        if (!AwsRegion.isUsable(region, own.isPresent())) {
            throw new IllegalArgumentException("'" + region + "' is no region");
        }
        URI endpoint = own.map(Sourced::value).orElseGet(() -> {
            List<EndpointTag> tags = new ArrayList<>();
            if (settings.fips()) {
                tags.add(EndpointTag.FIPS);
            }
            if (settings.dualStack()) {
                tags.add(EndpointTag.DUALSTACK);
            }
            // The SDK knows the exceptions: host names in China, for example, end in another way.
            return URI.create("https://"
                    + metadata.endpointFor(ServiceEndpointKey.builder()
                            .region(Region.of(region))
                            .tags(tags)
                            .build()));
        });
        return new AwsService(name, version, endpoint, region);
    }

    /// The name in signatures and IAM actions.
    String id() {
        return name.toLowerCase(Locale.ROOT).replace(" ", "");
    }

    /// @param attempts how often it was tried so far
    AwsException error(String action, ErrorAnswer answer, int attempts) {
        String code = answer.code();
        String said = code + ": " + shortened(answer.message());
        Kind kind = answer.kind();
        return switch (kind) {
            case DENIED -> denied(id() + ":" + action, answer);
            case THROTTLED -> throttled(code, attempts);
            case UNREACHABLE -> unreachable("HTTP " + answer.status() + " " + said, attempts);
            case WRONG_REGION ->
                new AwsException(
                        kind,
                        code + " at " + endpoint,
                        api() + " at " + endpoint + " doesn't accept the credentials for region " + region + " (" + said
                                + "): "
                                + answer.date()
                                        .flatMap(this::wrongClock)
                                        .orElse("check that the region is right and enabled, and where the credentials"
                                                + " come from"));
            // The ids are in what the API said, which may name many.
            case NOT_FOUND ->
                new AwsException(kind, answer.message(), api() + " doesn't know what was asked for (" + said + ")");
            case INCOMPLETE ->
                new AwsException(
                        kind, code, api() + " refuses the request with HTTP " + answer.status() + " (" + said + ")");
        };
    }

    AwsException throttled(String code, int attempts) {
        return new AwsException(
                Kind.THROTTLED,
                code,
                api() + " throttles this account (" + code + " after " + attempts
                        + " attempts): asked again later; find out who else calls it that often");
    }

    /// No connection, a timeout or a server error.
    AwsException unreachable(String cause, int attempts) {
        return new AwsException(
                Kind.UNREACHABLE,
                endpoint.toString(),
                api() + " at " + endpoint + " can't be reached (" + shortened(cause) + ", " + attempts
                        + (attempts == 1 ? " attempt" : " attempts")
                        + "): check the region, the route (NAT or a VPC endpoint for " + id()
                        + ") and the security group");
    }

    /// An answer that the API doesn't document, as from a proxy.
    AwsException unexpected(String what) {
        return new AwsException(
                Kind.INCOMPLETE,
                "no answer of " + api() + " at " + endpoint,
                "the answer from " + endpoint + " is not one of " + api() + " (" + shortened(what)
                        + "): check AWS_ENDPOINT_URL_"
                        + name.toUpperCase(Locale.ROOT).replace(' ', '_')
                        + ", AWS_ENDPOINT_URL and any proxy");
    }

    /// @param source where credentials were looked for
    AwsException noCredentials(String source, String cause) {
        return new AwsException(
                Kind.DENIED,
                "no credentials from " + source,
                "no credentials for " + api() + " from " + source + " (" + shortened(cause)
                        + "): give the task a task role, or the instance an instance profile");
    }

    private AwsException denied(String action, ErrorAnswer answer) {
        int at = answer.message().indexOf(ENCODED);
        String reason = at < 0
                ? "; " + name + " said: " + shortened(answer.message())
                : "; 'aws sts decode-authorization-message --encoded-message "
                        + answer.message().substring(at + ENCODED.length()).strip() + "' tells why";
        return new AwsException(
                Kind.DENIED,
                action,
                api() + " denies " + action + " (request " + answer.requestId()
                        + "): allow it in the policy of the task role or the instance profile" + reason);
    }

    private Optional<String> wrongClock(Instant theirs) {
        Duration skew = Duration.between(Instant.now(), theirs);
        return skew.abs().compareTo(TOLERATED_SKEW) < 0
                ? Optional.empty()
                : Optional.of("this clock is " + skew.abs().toSeconds() + " s "
                        + (skew.isNegative() ? "ahead of " : "behind ") + name + "'s, set it right");
    }

    private String api() {
        return "the " + name + " API";
    }

    /// One line of a length that suits a log.
    private static String shortened(String text) {
        String line = text.strip().replace('\n', ' ').replace('\r', ' ');
        return line.length() <= MAX_TEXT ? line : line.substring(0, MAX_TEXT) + "…";
    }
}

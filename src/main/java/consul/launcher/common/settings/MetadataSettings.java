package consul.launcher.common.settings;

import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Origin;
import consul.launcher.common.variable.Sourced;
import consul.launcher.common.variable.Variable;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;

/// How to read this instance's identity from EC2 and ECS: the launcher's own variable and those of every AWS SDK.
///
/// @param ec2Endpoint a URL without a trailing slash; the same goes for `ecsEndpoint`
/// @param attemptTimeout how long to wait for a connection, and then for an answer
/// @param attempts how often one request is tried, the first time included
/// @param probesFirst whether a lookup ends at once if EC2's service takes no connection
public record MetadataSettings(
        Mode mode,
        Sourced<String> ec2Endpoint,
        boolean ec2Disabled,
        boolean v1Disabled,
        Duration attemptTimeout,
        int attempts,
        Optional<String> ecsEndpoint,
        Optional<Sourced<String>> region,
        boolean probesFirst) {

    /// The metadata services to ask.
    public enum Mode {
        /// ECS where its variable is set, and EC2 for what an instance knows.
        AUTO,
        EC2,
        ECS,
        NONE
    }

    /// EC2's own addresses of its metadata service.
    /// <https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/instancedata-data-retrieval.html>
    public enum EndpointMode {
        IPV4("http://169.254.169.254"),
        IPV6("http://[fd00:ec2::254]");

        private final String url;

        EndpointMode(String url) {
            this.url = url;
        }

        public String url() {
            return url;
        }
    }

    public static final String ENDPOINT = Variables.AWS_EC2_METADATA_SERVICE_ENDPOINT.name();
    public static final String DISABLED = Variables.AWS_EC2_METADATA_DISABLED.name();

    /// How long all requests of one start may take together: enough for two requests that use all their attempts,
    /// but at least 10 seconds and at most 2 minutes.
    public Duration deadline() {
        return Duration.ofMillis(Math.clamp(2 * attemptTimeout.toMillis() * attempts, 10_000, 120_000));
    }

    /// The same, but each request is tried once.
    public MetadataSettings tryingOnce() {
        return with(1, probesFirst);
    }

    /// The same, for a machine that is probably no EC2 instance.
    public MetadataSettings probingFirst() {
        return with(attempts, true);
    }

    private MetadataSettings with(int tries, boolean probes) {
        return new MetadataSettings(
                mode, ec2Endpoint, ec2Disabled, v1Disabled, attemptTimeout, tries, ecsEndpoint, region, probes);
    }

    public static MetadataSettings from(Environment environment) {
        return new MetadataSettings(
                environment.valueOrSafe(Variables.CONSUL_METADATA, Mode.NONE),
                readEc2Endpoint(environment),
                environment.valueOrDefault(Variables.AWS_EC2_METADATA_DISABLED),
                environment.valueOrDefault(Variables.AWS_EC2_METADATA_V1_DISABLED),
                environment.valueOrDefault(Variables.AWS_METADATA_SERVICE_TIMEOUT),
                environment.valueOrDefault(Variables.AWS_METADATA_SERVICE_NUM_ATTEMPTS),
                environment.value(Variables.ECS_CONTAINER_METADATA_URI_V4).map(URI::toString),
                AwsRegion.read(environment).value(),
                /* probesFirst= */ false);
    }

    /// The endpoint takes precedence over the endpoint mode, as in the SDKs.
    private static Sourced<String> readEc2Endpoint(Environment environment) {
        Optional<URI> given = environment.value(Variables.AWS_EC2_METADATA_SERVICE_ENDPOINT);
        if (given.isPresent()) {
            return new Sourced<>(given.get().toString(), Variables.AWS_EC2_METADATA_SERVICE_ENDPOINT.origin());
        }
        Variable<EndpointMode> mode = Variables.AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE;
        Origin origin = environment.has(mode) ? mode.origin() : Origin.byDefault("EC2's own address");
        return new Sourced<>(environment.valueOrDefault(mode).url, origin);
    }
}

package consul.launcher.common.settings;

import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Sourced;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Where snapshots of the cluster's state are kept, how often one is taken, and what becomes of them.
///
/// @param location empty if no snapshots are taken
/// @param interval time between two snapshots
/// @param retain how many are kept; 0 keeps all
/// @param restore whether new servers restore a lost cluster's snapshot before their first election
public record SnapshotSettings(Optional<Location> location, Duration interval, int retain, RecoveryMode restore) {

    /// A place for snapshots. Printed as its URL.
    public sealed interface Location {

        record Directory(Path path) implements Location {
            @Override
            public String toString() {
                return "file://" + path;
            }
        }

        /// @param prefix what the keys begin with; empty, or with a slash at its end and none at its beginning
        /// @param encryption `AES256`, `aws:kms` or `aws:kms:KEY`; empty where the bucket decides
        /// @param endpoint the user's; empty where the bucket's region decides
        record Bucket(String name, String prefix, Optional<String> encryption, Optional<Sourced<URI>> endpoint)
                implements Location {
            private static final Pattern URL =
                    Pattern.compile("s3://(?<bucket>[A-Za-z0-9][A-Za-z0-9._-]{1,254})(?<prefix>/[!-~&&[^?#]]*)?"
                            + "(\\?sse=(?<encryption>AES256|aws:kms(:[A-Za-z0-9:/_-]+)?))?");

            @Override
            public String toString() {
                return "s3://" + name + "/" + prefix;
            }
        }
    }

    public static SnapshotSettings from(Environment environment) {
        return new SnapshotSettings(
                readLocation(environment),
                environment.valueOrDefault(Variables.CONSUL_SNAPSHOT_INTERVAL),
                environment.valueOrSafe(Variables.CONSUL_SNAPSHOT_RETAIN, 0),
                environment.valueOrSafe(Variables.CONSUL_SNAPSHOT_RESTORE, RecoveryMode.ADVISE));
    }

    /// When the next snapshot is overdue, given the time of the newest one. The limit allows for one failed round.
    public Instant overdueAfter(Instant newest) {
        return newest.plus(interval.multipliedBy(2));
    }

    private static Optional<Location> readLocation(Environment environment) {
        Optional<Location> location = environment.value(Variables.CONSUL_SNAPSHOT_URL);
        if (location.isPresent() && location.get() instanceof Location.Bucket bucket) {
            Optional<Sourced<URI>> endpoint = Ec2ApiSettings.readEndpoint(environment, Variables.AWS_ENDPOINT_URL_S3);
            return Optional.of(new Location.Bucket(bucket.name(), bucket.prefix(), bucket.encryption(), endpoint));
        }
        return location;
    }

    /// The location that a URL names. A bucket has no endpoint yet, since another variable sets that.
    static Optional<Location> parseLocation(String url) {
        if (url.startsWith("file:///") && url.indexOf('\0') < 0) {
            return Optional.of(new Location.Directory(Path.of(url.substring("file://".length()))));
        }
        Matcher bucket = Location.Bucket.URL.matcher(url);
        if (!bucket.matches()) {
            return Optional.empty();
        }
        String prefix = Objects.requireNonNullElse(bucket.group("prefix"), "").replaceAll("^/+|(?<!/)/++$", "");
        return Optional.of(new Location.Bucket(
                Objects.requireNonNull(bucket.group("bucket")),
                prefix.isEmpty() ? "" : prefix + "/",
                Optional.ofNullable(bucket.group("encryption")),
                Optional.empty()));
    }
}

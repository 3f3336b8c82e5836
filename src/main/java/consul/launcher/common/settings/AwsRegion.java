package consul.launcher.common.settings;

import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Reading;
import consul.launcher.common.variable.Sourced;
import consul.launcher.common.variable.Variable;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The AWS region by `AWS_REGION`, else `AWS_DEFAULT_REGION`, and what a region's name looks like.
public final class AwsRegion {

    private static final Pattern REGION = Pattern.compile("[a-z]{1,20}(-[a-z]{1,20}){1,5}-[0-9]{1,5}");
    private static final Pattern ZONE = Pattern.compile(REGION + "[a-z-][a-z0-9-]{0,60}");

    /// A region name that an emulator of AWS may use.
    static final String ANY_NAME = "[A-Za-z0-9._-]{1,255}";

    private AwsRegion() {}

    /// Reads the region. A name that isn't an AWS region is accepted only with a custom endpoint.
    static Reading<Sourced<String>> read(Environment environment) {
        Variable<String> variable = environment.either(Variables.AWS_REGION, Variables.AWS_DEFAULT_REGION);
        Reading<String> reading = environment.read(variable);
        if (reading.value().isEmpty()) {
            return new Reading<>(Optional.empty(), reading.problems());
        }
        String name = reading.value().get();
        boolean hasOwnEndpoint = Ec2ApiSettings.readEndpoint(environment, Variables.AWS_ENDPOINT_URL_EC2)
                .isPresent();
        if (!isUsable(name, hasOwnEndpoint)) {
            return Reading.refused(variable.wrongValue(name));
        }
        return Reading.of(new Sourced<>(name, variable.origin()));
    }

    /// Whether the EC2 API can be asked for this region.
    ///
    /// @param hasOwnEndpoint whether the user has set a custom endpoint for the API, as for an emulator of AWS,
    ///     whose regions may have any name
    public static boolean isUsable(String name, boolean hasOwnEndpoint) {
        return hasOwnEndpoint ? name.matches(ANY_NAME) : isOne(name);
    }

    /// A region of AWS, such as `eu-west-1` and `us-gov-west-1`.
    public static boolean isOne(String name) {
        return REGION.matcher(name).matches();
    }

    /// An availability zone, local zone or wavelength zone:
    /// `eu-west-1a`, `us-west-2-lax-1a`, `us-east-1-wl1-bos-wlz-1`.
    public static boolean isZone(String name) {
        return ZONE.matcher(name).matches();
    }

    /// Empty if the name begins with no region.
    public static Optional<String> ofZone(String zone) {
        Matcher region = REGION.matcher(zone);
        return region.lookingAt() ? Optional.of(region.group()) : Optional.empty();
    }
}

package consul.launcher.testkit;

import static consul.launcher.testkit.Unchecked.io;

import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The variables that keep a launcher and its Consul from the real metadata service and from AWS's APIs. The build
/// machine may be an EC2 instance with a role.
///
/// The APIs are closed by a proxy that isn't there, not by `AWS_ENDPOINT_URL`: an old Consul ignores that variable in
/// its search by tag. Neither Consul nor the launcher uses a proxy for loopback, so mocks are still reached.
public final class AwsIsolation {

    /// A port on loopback where nothing listens.
    public static final String DEAD_END = "http://127.0.0.1:1";

    private static final String METADATA = "AWS_EC2_METADATA_SERVICE_ENDPOINT";
    private static final List<String> DEFAULTED = List.of(METADATA, "HTTPS_PROXY", "HTTP_PROXY");

    private static final Pattern ENDPOINT =
            Pattern.compile("AWS_ENDPOINT_URL.*|ECS_CONTAINER_METADATA_URI.*|AWS_CONTAINER_CREDENTIALS_FULL_URI");
    private static final Pattern LOOPBACK_URL =
            Pattern.compile("https?://(127(\\.\\d+){3}|localhost|\\[::1])(:\\d+)?(/.*)?");

    private AwsIsolation() {}

    /// The environment for a process: these variables with the defaults.
    ///
    /// @throws AssertionError if a variable leads away from this machine
    public static Map<String, String> environment(Map<String, String> variables) {
        Map<String, String> all = withDefaults(variables);
        List<String> leaks = new ArrayList<>();
        for (String name : all.keySet()) {
            if (leadsOut(name, all)) {
                leaks.add(name);
            }
        }
        if (!leaks.isEmpty()) {
            throw new AssertionError("a process could reach AWS by " + leaks + ": name a mock on loopback");
        }
        return all;
    }

    /// These variables, and the dead end as metadata endpoint and as proxy where they name none. Nothing is checked.
    public static Map<String, String> withDefaults(Map<String, String> variables) {
        Map<String, String> all = new TreeMap<>(variables);
        for (String name : DEFAULTED) {
            if (all.getOrDefault(name, "").isBlank()) {
                all.put(name, DEAD_END);
            }
        }
        return all;
    }

    private static boolean leadsOut(String name, Map<String, String> variables) {
        String value = variables.getOrDefault(name, "");
        if (value.isBlank() || LOOPBACK_URL.matcher(value).matches()) {
            return false;
        }
        boolean isUrl = value.contains("://");
        if (ENDPOINT.matcher(name).matches()) {
            return isUrl;
        }
        return switch (name) {
            // In the place of a value that is no URL, the launcher takes EC2's own address.
            case METADATA -> isUrl || !"none".equals(variables.get("CONSUL_METADATA"));
            case "HTTPS_PROXY", "HTTP_PROXY" -> true;
            // A path at ECS's own address.
            case "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI" -> true;
            case "NO_PROXY", "no_proxy" -> hasNetwork();
            default -> false;
        };
    }

    /// Whether this process has another interface than loopback.
    private static boolean hasNetwork() {
        for (NetworkInterface each : Collections.list(io(NetworkInterface::getNetworkInterfaces))) {
            if (io(() -> each.isUp() && !each.isLoopback())) {
                return true;
            }
        }
        return false;
    }
}

package consul.launcher.mockec2;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The EC2 API as far as Consul's discovery and the recovery ask it: `DescribeInstances` of the Query protocol.
/// <https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_DescribeInstances.html>
final class QueryApi {

    static final String ACCOUNT = "111122223333";

    private static final Pattern SCOPE =
            Pattern.compile("AWS4-HMAC-SHA256 .*Credential=[^/]+/\\d{8}/([^/]+)/ec2/aws4_request.*");

    private QueryApi() {}

    /// @param authorization the header: its scope has the region, the signature itself is not checked
    static Answer answer(Collection<Instance> fleet, Map<String, String> parameters, String authorization) {
        Matcher scope = SCOPE.matcher(authorization);
        if (!scope.matches()) {
            return error("MissingAuthenticationToken", "Request is missing Authentication Token");
        }
        if (!parameters.getOrDefault("Action", "").equals("DescribeInstances")) {
            return error("InvalidAction", "The action is not valid for this web service.");
        }
        if (parameters.getOrDefault("DryRun", "").equals("true")) {
            return error("DryRunOperation", "Request would have succeeded, but DryRun flag is set.");
        }
        List<Instance> found = new ArrayList<>(fleet);
        found.removeIf(instance -> !instance.region().equals(scope.group(1)));
        List<String> ids = numbered(parameters, "InstanceId.");
        if (!ids.isEmpty()) {
            found.removeIf(instance -> !ids.contains(instance.id));
            List<String> missing = new ArrayList<>(ids);
            found.forEach(instance -> missing.remove(instance.id));
            if (!missing.isEmpty()) {
                return error(
                        "InvalidInstanceID.NotFound",
                        missing.size() == 1
                                ? "The instance ID '" + missing.getFirst() + "' does not exist"
                                : "The instance IDs '" + String.join(", ", missing) + "' do not exist");
            }
        }
        for (int i = 1; parameters.containsKey("Filter." + i + ".Name"); i++) {
            String name = parameters.getOrDefault("Filter." + i + ".Name", "");
            List<String> values = numbered(parameters, "Filter." + i + ".Value.");
            found.removeIf(instance -> !values.contains(filtered(instance, name)));
        }
        return new Answer(200, "text/xml;charset=UTF-8", """
                <?xml version="1.0" encoding="UTF-8"?>
                <DescribeInstancesResponse xmlns="http://ec2.amazonaws.com/doc/2016-11-15/">
                <requestId>mock</requestId><reservationSet>%s</reservationSet></DescribeInstancesResponse>
                """.formatted(
                        found.stream().map(QueryApi::reservation).collect(Collectors.joining())));
    }

    private static String filtered(Instance instance, String filter) {
        if (filter.startsWith("tag:")) {
            return instance.tags.getOrDefault(filter.substring("tag:".length()), "");
        }
        return filter.equals("instance-state-name") ? instance.state().text() : "";
    }

    /// The values of `Name.1`, `Name.2`, … up to the first gap.
    private static List<String> numbered(Map<String, String> parameters, String prefix) {
        List<String> values = new ArrayList<>();
        for (int i = 1; parameters.containsKey(prefix + i); i++) {
            values.add(parameters.getOrDefault(prefix + i, ""));
        }
        return values;
    }

    /// One for each instance, as an autoscaling group that launches one by one has.
    private static String reservation(Instance instance) {
        String tags = instance.tags.entrySet().stream()
                .map(tag -> "<item>" + element("key", tag.getKey()) + element("value", tag.getValue()) + "</item>")
                .collect(Collectors.joining());
        return """
                <item>%s%s<instancesSet><item>%s<instanceState>%s</instanceState>%s%s<placement>%s</placement>%s\
                <tagSet>%s</tagSet></item></instancesSet></item>
                """.formatted(
                        // Consul's discovery ends with a panic without it.
                        element("reservationId", "r-" + instance.id.substring(2)),
                        element("ownerId", ACCOUNT),
                        element("instanceId", instance.id),
                        element("name", instance.state().text()),
                        element("instanceType", instance.type),
                        element("launchTime", instance.launched().toString()),
                        element("availabilityZone", instance.zone),
                        network(instance),
                        tags);
    }

    /// The addresses and the network interface. A terminated instance has neither.
    private static String network(Instance instance) {
        if (instance.state() == State.TERMINATED) {
            return "";
        }
        String ipv4 = instance.ipv4().isEmpty() ? "" : element("privateIpAddress", instance.ipv4());
        String ipv6 = instance.ipv6.isEmpty() ? "" : "<item>" + element("ipv6Address", instance.ipv6) + "</item>";
        return """
                %s<networkInterfaceSet><item>%s<attachment>%s%s</attachment>\
                <ipv6AddressesSet>%s</ipv6AddressesSet></item></networkInterfaceSet>""".formatted(
                        ipv4,
                        // Consul's search for IPv6 addresses ends with a panic without it.
                        element("networkInterfaceId", "eni-" + instance.id.substring(2)),
                        element("deviceIndex", "0"),
                        element("attachTime", instance.created.toString()),
                        ipv6);
    }

    private static String element(String name, String text) {
        String escaped = text.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
        return "<" + name + ">" + escaped + "</" + name + ">";
    }

    /// <https://docs.aws.amazon.com/AWSEC2/latest/APIReference/errors-overview.html>
    static Answer error(String code, String message) {
        int status = switch (code) {
            case "UnauthorizedOperation" -> 403;
            case "MissingAuthenticationToken" -> 401;
            case "DryRunOperation" -> 412;
            case "RequestLimitExceeded" -> 503;
            default -> 400;
        };
        return new Answer(
                status, "text/xml;charset=UTF-8", """
                <?xml version="1.0" encoding="UTF-8"?>
                <Response><Errors><Error>%s%s</Error></Errors><RequestID>mock</RequestID></Response>
                """.formatted(element("Code", code), element("Message", message)));
    }
}

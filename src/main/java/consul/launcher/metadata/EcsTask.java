package consul.launcher.metadata;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import consul.launcher.config.AwsRegion;
import consul.launcher.config.Origin;
import consul.launcher.config.Sourced;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An ECS task as version 4 of its metadata describes it. Values that look wrong are left out.
/// <https://docs.aws.amazon.com/AmazonECS/latest/developerguide/task-metadata-endpoint-v4-response.html>
///
/// @param launchType `EC2`, `FARGATE`, `EXTERNAL`, `MANAGED_INSTANCES` or one that came later
/// @param address the task's own, only if it has a network interface of its own (awsvpc)
record EcsTask(
        Optional<Sourced<String>> id,
        Optional<Sourced<String>> region,
        Optional<Sourced<String>> cluster,
        Optional<Sourced<String>> zone,
        String launchType,
        NetworkMode networkMode,
        Optional<Sourced<String>> address) {

    /// The cluster's name is missing in old ones.
    private static final Pattern ARN =
            Pattern.compile("arn:[^:]+:ecs:([^:]*):[^:]*:task/(?:[^/]+/)?(" + MetadataFormats.TASK_ID + ")");

    /// Whether the task can ask the metadata service of an EC2 instance.
    boolean hasInstanceMetadata() {
        return switch (launchType) {
            case "FARGATE", "EXTERNAL" -> false;
            // A task with a network interface of its own doesn't reach the service there.
            case "MANAGED_INSTANCES" -> networkMode != NetworkMode.AWSVPC;
            // ECS agents before 1.45 don't tell the launch type, and run on EC2.
            default -> true;
        };
    }

    /// Whether it runs on a machine of the user's own: ECS Anywhere.
    boolean isExternal() {
        return launchType.equals("EXTERNAL");
    }

    static EcsTask of(JsonNode task) {
        Matcher arn = ARN.matcher(task.path("TaskARN").asText());
        boolean hasArn = arn.matches();
        String cluster = task.path("Cluster").asText();
        // The containers of a task share its network mode, and in awsvpc mode its interface.
        List<JsonNode> networks = new ArrayList<>();
        for (JsonNode container : list(task, "Containers")) {
            list(container, "Networks").forEach(networks::add);
        }
        return new EcsTask(
                value("TaskARN", hasArn ? arn.group(2) : "", id -> !id.isEmpty()),
                value("TaskARN", hasArn ? arn.group(1) : "", AwsRegion::isOne),
                // A name, or the ARN that ends with it.
                value("Cluster", cluster.substring(cluster.lastIndexOf('/') + 1), MetadataFormats::isClusterName),
                value("AvailabilityZone", task.path("AvailabilityZone").asText(), AwsRegion::isZone),
                task.path("LaunchType").asText(),
                networks.stream()
                        .map(EcsTask::networkMode)
                        .filter(mode -> mode != NetworkMode.UNKNOWN)
                        .findFirst()
                        .orElse(NetworkMode.UNKNOWN),
                address(networks, "IPv4Addresses").or(() -> address(networks, "IPv6Addresses")));
    }

    private static Optional<Sourced<String>> address(List<JsonNode> networks, String key) {
        for (JsonNode network : networks) {
            for (JsonNode address : list(network, key)) {
                if (networkMode(network) == NetworkMode.AWSVPC && MetadataFormats.isAddress(address.asText())) {
                    return value(key, address.asText(), _ -> true);
                }
            }
        }
        return Optional.empty();
    }

    private static NetworkMode networkMode(JsonNode network) {
        return switch (network.path("NetworkMode").asText()) {
            case "awsvpc" -> NetworkMode.AWSVPC;
            case "host" -> NetworkMode.HOST;
            // "default" is Docker's word for its bridge.
            case "bridge", "default" -> NetworkMode.BRIDGE;
            default -> NetworkMode.UNKNOWN;
        };
    }

    private static Optional<Sourced<String>> value(String key, String text, Predicate<String> format) {
        return Optional.of(text)
                .filter(format)
                .map(it -> new Sourced<>(it, Origin.metadata("ECS task metadata " + key)));
    }

    private static JsonNode list(JsonNode node, String name) {
        JsonNode value = node.path(name);
        return value.isArray() ? value : MissingNode.getInstance();
    }
}

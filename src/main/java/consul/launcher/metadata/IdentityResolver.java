package consul.launcher.metadata;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.config.AwsRegion;
import consul.launcher.config.InstanceId;
import consul.launcher.config.MetadataSettings;
import consul.launcher.config.MetadataSettings.Mode;
import consul.launcher.config.Origin;
import consul.launcher.config.Sleeper;
import consul.launcher.config.Sourced;
import consul.launcher.json.Json;
import consul.launcher.json.JsonException;
import consul.launcher.metadata.IdentityLookup.Found;
import consul.launcher.metadata.IdentityLookup.NotFound;
import consul.launcher.metadata.IdentityLookup.Result;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Finds out the identity of this instance from the metadata of its ECS task and of EC2, with as few requests as that
/// takes. ECS says how the task runs, and so whether it has a name and an address of its own or those of its
/// instance; EC2 says the rest.
public final class IdentityResolver {

    private static final String DOCUMENT = "/latest/dynamic/instance-identity/document";

    private static final List<String> NODE_META =
            List.of("availability-zone", "instance-type", "instance-id", "ecs-cluster", "ecs-task");

    /// The identity can't be found. The attempts are in the client.
    private static final class NotResolved extends Exception {

        private static final long serialVersionUID = 1;

        private final transient List<String> remedies;

        NotResolved(List<String> remedies) {
            this.remedies = remedies;
        }
    }

    private final MetadataSettings settings;
    private final Set<IdentityField> wanted;
    private final MetadataClient client;
    private final Map<IdentityField, Sourced<String>> found = new EnumMap<>(IdentityField.class);
    private final Map<String, Sourced<String>> nodeMeta = new HashMap<>();
    private NetworkMode networkMode = NetworkMode.UNKNOWN;

    private IdentityResolver(MetadataSettings settings, Set<IdentityField> wanted, MetadataClient client) {
        this.settings = settings;
        this.wanted = wanted;
        this.client = client;
    }

    /// Takes [MetadataSettings#deadline()] at most.
    public static Result resolve(MetadataSettings settings, Set<IdentityField> wanted) {
        return resolve(settings, wanted, Thread::sleep);
    }

    static Result resolve(MetadataSettings settings, Set<IdentityField> wanted, Sleeper sleeper) {
        return new IdentityResolver(settings, wanted, new MetadataClient(settings, sleeper)).resolve();
    }

    private Result resolve() {
        if (lacks(IdentityField.REGION)) {
            settings.region().ifPresent(region -> found.put(IdentityField.REGION, region));
        }
        try {
            boolean asksEcs = settings.mode() == Mode.AUTO || settings.mode() == Mode.ECS;
            if (asksEcs && (lacking() > 0 || wanted.contains(IdentityField.NETWORK_MODE))) {
                readTask();
            }
            if (lacking() > 0 && settings.mode() != Mode.NONE) {
                readInstance();
            }
        } catch (NotResolved e) {
            return new NotFound(client.attempts(), e.remedies);
        }
        return new Found(identity());
    }

    private boolean lacks(IdentityField field) {
        return wanted.contains(field) && !found.containsKey(field);
    }

    /// How many values are missing that the launch can't do without.
    private long lacking() {
        return Stream.of(IdentityField.NODE_NAME, IdentityField.ADDRESS, IdentityField.REGION)
                .filter(this::lacks)
                .count();
    }

    private Identity identity() {
        Map<String, Sourced<String>> ordered = new LinkedHashMap<>();
        for (String key : wanted.contains(IdentityField.NODE_META) ? NODE_META : List.<String>of()) {
            Optional.ofNullable(nodeMeta.get(key)).ifPresent(value -> ordered.put(key, value));
        }
        return new Identity(
                Optional.ofNullable(found.get(IdentityField.NODE_NAME)),
                Optional.ofNullable(found.get(IdentityField.ADDRESS)),
                Optional.ofNullable(found.get(IdentityField.REGION)),
                ordered,
                networkMode);
    }

    private MetadataTroubleshooting troubleshooting() {
        return new MetadataTroubleshooting(settings, networkMode, wanted);
    }

    // ---- ECS

    private void readTask() throws NotResolved {
        if (settings.ecsEndpoint().isEmpty()) {
            if (settings.mode() == Mode.ECS && lacking() > 0) {
                client.note("ECS metadata not asked: " + MetadataSettings.ECS_ENDPOINT + " is not set");
                throw new NotResolved(troubleshooting().notInEcs());
            }
            return;
        }
        MetadataResponse response = client.task();
        if (!response.isOk()) {
            throw new NotResolved(troubleshooting().ecs());
        }
        EcsTask task = task(response);
        networkMode = task.networkMode();
        task.zone().ifPresent(zone -> nodeMeta.put("availability-zone", zone));
        task.cluster().ifPresent(cluster -> nodeMeta.put("ecs-cluster", cluster));
        task.id().ifPresent(id -> nodeMeta.put("ecs-task", id));
        task.region().ifPresent(region -> found.putIfAbsent(IdentityField.REGION, region));

        boolean instanceToo = settings.mode() == Mode.AUTO && task.hasInstanceMetadata();
        if (lacks(IdentityField.ADDRESS) && (networkMode == NetworkMode.AWSVPC || !instanceToo)) {
            found.put(IdentityField.ADDRESS, task.address().orElseThrow(() -> noAddressOfItsOwn(response, task)));
        }
        boolean named = !instanceToo || (networkMode == NetworkMode.AWSVPC && wanted.contains(IdentityField.TASK_NAME));
        if (named && lacks(IdentityField.NODE_NAME)) {
            task.id().ifPresent(id -> found.put(IdentityField.NODE_NAME, id));
        }
        if (!instanceToo && lacking() > 0) {
            throw noTask(response, "a task's metadata with a usable TaskARN");
        }
        if (instanceToo && lacking() == 0 && found.containsKey(IdentityField.NODE_NAME)) {
            addInstance();
        }
    }

    /// Adds what EC2 says to the node metadata of a task that has a name and an address of its own. The hop limit and
    /// `ECS_AWSVPC_BLOCK_IMDS` keep many a task from EC2, so each request is tried once, and no failure counts.
    private void addInstance() {
        if (wanted.contains(IdentityField.NODE_META) && !settings.ec2Disabled()) {
            MetadataResponse document = new MetadataClient(settings.tryingOnce(), Thread::sleep).ec2(DOCUMENT);
            if (document.isOk()) {
                takeDocument(Json.objectOrMissing(document.body()));
            }
        }
    }

    private EcsTask task(MetadataResponse response) throws NotResolved {
        try {
            JsonNode json = Json.parse(response.body());
            if (json.isObject()) {
                return EcsTask.of(json);
            }
            throw noTask(response, "a task's metadata (no JSON object)");
        } catch (JsonException e) {
            throw noTask(response, "a task's metadata (not JSON: " + e.getMessage() + ")");
        }
    }

    private NotResolved noTask(MetadataResponse response, String expected) {
        client.reject(response, expected);
        return new NotResolved(troubleshooting().ecs());
    }

    /// A container's address on its host's bridge is the same on every host: advertised, it makes a cluster whose
    /// members can't reach each other.
    private NotResolved noAddressOfItsOwn(MetadataResponse response, EcsTask task) {
        if (networkMode == NetworkMode.BRIDGE || networkMode == NetworkMode.HOST) {
            client.note("the task's network mode is " + (networkMode == NetworkMode.HOST ? "host" : "bridge")
                    + ": ECS metadata has no address that other hosts reach it at");
        } else {
            client.reject(response, "a task's metadata with a usable address in Containers[].Networks[]");
        }
        return new NotResolved(troubleshooting().noTaskAddress(task.isExternal()));
    }

    // ---- EC2

    private void readInstance() throws NotResolved {
        if (settings.ec2Disabled()) {
            client.note("EC2 metadata not asked: " + MetadataSettings.DISABLED + "=true");
            throw new NotResolved(troubleshooting().ec2Disabled());
        }
        boolean hasIpv4 = true;
        if (lacking() > 1 || wanted.contains(IdentityField.NODE_META)) {
            hasIpv4 = readDocument();
        }
        if (lacks(IdentityField.NODE_NAME)) {
            Sourced<String> id =
                    value("instance-id", InstanceId::isOne, "an instance id (i- and 8 or 17 hexadecimal digits)");
            found.put(IdentityField.NODE_NAME, id);
            nodeMeta.put("instance-id", id);
        }
        if (lacks(IdentityField.ADDRESS)) {
            readAddress(hasIpv4);
        }
        if (lacks(IdentityField.REGION)) {
            found.put(IdentityField.REGION, value("placement/region", AwsRegion::isOne, "a region"));
        }
    }

    /// Reads the identity document. A value that it lacks may have a path of its own, as in services that stand in
    /// for EC2's.
    ///
    /// @return false if the instance has no IPv4 address
    private boolean readDocument() throws NotResolved {
        MetadataResponse response = client.ec2(DOCUMENT);
        if (response.status() == 0 || response.isToken()) {
            throw new NotResolved(troubleshooting().ec2(response));
        }
        if (!response.isOk()) {
            return true;
        }
        JsonNode document = Json.objectOrMissing(response.body());
        if (!document.isObject()) {
            client.reject(response, "an instance-identity document");
            return true;
        }
        takeDocument(document);
        boolean hasIpv4 = !document.path("privateIp").asText().isEmpty();
        String missing = lacks(IdentityField.NODE_NAME)
                ? "instanceId"
                : lacks(IdentityField.REGION) ? "region" : lacks(IdentityField.ADDRESS) && hasIpv4 ? "privateIp" : "";
        if (!missing.isEmpty()) {
            client.reject(response, "a document with a usable " + missing);
        }
        return hasIpv4;
    }

    private void takeDocument(JsonNode document) {
        value(document, "instanceId", InstanceId::isOne).ifPresent(id -> {
            nodeMeta.put("instance-id", id);
            if (lacks(IdentityField.NODE_NAME)) {
                found.put(IdentityField.NODE_NAME, id);
            }
        });
        if (lacks(IdentityField.ADDRESS)) {
            value(document, "privateIp", MetadataFormats::isAddress)
                    .ifPresent(address -> found.put(IdentityField.ADDRESS, address));
        }
        // Also if it isn't wanted: the EC2 API may be called later, and a local zone's name doesn't tell it.
        value(document, "region", AwsRegion::isOne)
                .ifPresent(region -> found.putIfAbsent(IdentityField.REGION, region));
        value(document, "availabilityZone", AwsRegion::isZone)
                .ifPresent(zone -> nodeMeta.put("availability-zone", zone));
        value(document, "instanceType", MetadataFormats::isInstanceType)
                .ifPresent(type -> nodeMeta.put("instance-type", type));
    }

    private static Optional<Sourced<String>> value(JsonNode document, String key, Predicate<String> format) {
        return Optional.of(document.path(key).asText())
                .filter(format)
                .map(text -> new Sourced<>(text, Origin.metadata("EC2 instance-identity document " + key)));
    }

    private void readAddress(boolean hasIpv4) throws NotResolved {
        if (hasIpv4) {
            MetadataResponse response = client.ec2Value("local-ipv4", MetadataFormats::isIpv4, "an IPv4 address");
            if (!response.isNotFound()) {
                found.put(IdentityField.ADDRESS, value(response, "local-ipv4"));
                return;
            }
        }
        found.put(IdentityField.ADDRESS, value("ipv6", MetadataFormats::isIpv6, "an IPv6 address"));
    }

    private Sourced<String> value(String name, Predicate<String> format, String expected) throws NotResolved {
        return value(client.ec2Value(name, format, expected), name);
    }

    private Sourced<String> value(MetadataResponse response, String name) throws NotResolved {
        if (!response.isOk()) {
            throw new NotResolved(troubleshooting().ec2(response));
        }
        return new Sourced<>(response.body(), Origin.metadata("EC2 " + name));
    }
}

package consul.launcher.host.metadata;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.common.json.Json;
import consul.launcher.common.settings.AwsRegion;
import consul.launcher.common.settings.MetadataSettings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.text.InstanceId;
import consul.launcher.common.variable.Origin;
import consul.launcher.common.variable.Sourced;
import java.util.Optional;
import java.util.function.Predicate;

/// Fills an [IdentityDraft] from the metadata of the EC2 instance. The identity document gives all values in one
/// request. A value that it lacks is read from its own path, since an emulator of EC2 may offer only those paths.
record InstanceIdentityReader(MetadataSettings settings, MetadataClient client, IdentityDraft draft) {

    private static final String DOCUMENT = "/latest/dynamic/instance-identity/document";

    /// Adds the instance to the node metadata of a task that has its own name and address. The hop limit and
    /// `ECS_AWSVPC_BLOCK_IMDS` keep many tasks from reaching IMDS, so each request is tried once and failures are
    /// ignored.
    static void tryToAddNodeMeta(MetadataSettings settings, IdentityDraft draft) {
        if (!draft.wants(IdentityField.NODE_META) || settings.ec2Disabled()) {
            return;
        }
        MetadataClient client = new MetadataClient(settings.tryingOnce(), Thread::sleep);
        MetadataResponse response = client.ec2(DOCUMENT);
        if (response.isOk()) {
            new InstanceIdentityReader(settings, client, draft).takeDocument(Json.objectOrMissing(response.body()));
        }
    }

    void read() throws IdentityException {
        if (settings.ec2Disabled()) {
            client.note("EC2 metadata not asked: " + Variables.AWS_EC2_METADATA_DISABLED + "=true");
            throw new IdentityException(draft.troubleshooting(settings).ec2Disabled(), /* isClosed= */ true);
        }
        if (draft.wants(IdentityField.IPV6_ADDRESS)) {
            offerIpv6IfAny();
        }
        boolean ipv6Only = false;
        if (draft.missing().size() > 1 || draft.wants(IdentityField.NODE_META)) {
            Optional<JsonNode> document = readDocument();
            ipv6Only = document.isPresent() && !hasIpv4(document.get());
        }
        if (draft.lacks(IdentityField.NODE_NAME)) {
            String expected = "an instance id (i- and 8 or 17 hexadecimal digits)";
            takeInstanceId(readValue("instance-id", InstanceId::isOne, expected));
        }
        if (draft.lacks(IdentityField.ADDRESS)) {
            draft.offerAddress(ipv6Only ? readIpv6() : readIpv4OrIpv6());
        }
        if (draft.lacks(IdentityField.REGION)) {
            draft.offerRegion(readValue("placement/region", AwsRegion::isOne, "a region"));
        }
    }

    /// Reads the identity document into the draft, and returns it. Empty if the service answers, but has none.
    private Optional<JsonNode> readDocument() throws IdentityException {
        MetadataResponse response = client.ec2(DOCUMENT);
        if (response.isUnanswered() || response.isToken()) {
            throw failed(response);
        }
        if (!response.isOk()) {
            return Optional.empty();
        }
        JsonNode document = Json.objectOrMissing(response.body());
        if (!document.isObject()) {
            client.reject(response, "an instance-identity document");
            return Optional.empty();
        }
        takeDocument(document);
        if (draft.lacks(IdentityField.NODE_NAME)) {
            client.reject(response, "a document with a usable instanceId");
        } else if (draft.lacks(IdentityField.REGION)) {
            client.reject(response, "a document with a usable region");
        } else if (draft.lacks(IdentityField.ADDRESS) && hasIpv4(document)) {
            client.reject(response, "a document with a usable privateIp");
        }
        return Optional.of(document);
    }

    private void takeDocument(JsonNode document) {
        field(document, "instanceId", InstanceId::isOne).ifPresent(this::takeInstanceId);
        field(document, "privateIp", MetadataFormats::isAddress).ifPresent(draft::offerAddress);
        field(document, "region", AwsRegion::isOne).ifPresent(draft::offerRegion);
        field(document, "availabilityZone", AwsRegion::isZone)
                .ifPresent(zone -> draft.putNodeMeta("availability-zone", zone));
        field(document, "instanceType", MetadataFormats::isInstanceType)
                .ifPresent(type -> draft.putNodeMeta("instance-type", type));
    }

    private void takeInstanceId(Sourced<String> id) {
        draft.offerName(id);
        draft.putNodeMeta("instance-id", id);
    }

    private static boolean hasIpv4(JsonNode document) {
        return !document.path("privateIp").asText().isEmpty();
    }

    private Optional<Sourced<String>> field(JsonNode document, String key, Predicate<String> format) {
        String text = document.path(key).asText();
        if (!format.test(text)) {
            return Optional.empty();
        }
        return Optional.of(new Sourced<>(text, origin(key)));
    }

    private Sourced<String> readIpv4OrIpv6() throws IdentityException {
        MetadataResponse response = client.ec2Value("local-ipv4", MetadataFormats::isIpv4, "an IPv4 address");
        if (response.isNotFound()) {
            return readIpv6();
        }
        return valueOf(response, "local-ipv4");
    }

    private void offerIpv6IfAny() throws IdentityException {
        MetadataResponse response = client.ec2Value("ipv6", MetadataFormats::isIpv6, "an IPv6 address");
        if (!response.isNotFound()) {
            draft.offerAddress(valueOf(response, "ipv6"));
        }
    }

    private Sourced<String> readIpv6() throws IdentityException {
        return readValue("ipv6", MetadataFormats::isIpv6, "an IPv6 address");
    }

    private Sourced<String> readValue(String name, Predicate<String> format, String expected) throws IdentityException {
        return valueOf(client.ec2Value(name, format, expected), name);
    }

    private Sourced<String> valueOf(MetadataResponse response, String name) throws IdentityException {
        if (!response.isOk()) {
            throw failed(response);
        }
        return new Sourced<>(response.body(), origin(name));
    }

    private Origin origin(String name) {
        return Origin.metadata("EC2 " + name + (client.usesVersion1() ? ", by IMDSv1" : ""));
    }

    private IdentityException failed(MetadataResponse response) {
        return new IdentityException(draft.troubleshooting(settings).ec2(response), client.isClosed(response));
    }
}

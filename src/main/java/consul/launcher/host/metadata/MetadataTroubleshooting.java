package consul.launcher.host.metadata;

import consul.launcher.common.http.HttpException;
import consul.launcher.common.http.HttpException.Kind;
import consul.launcher.common.settings.MetadataSettings;
import consul.launcher.common.settings.Variables;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Remedies for metadata that can't be read, most likely cause first.
///
/// @param wanted what metadata was asked for
record MetadataTroubleshooting(MetadataSettings settings, NetworkMode networkMode, Set<IdentityField> wanted) {

    private static final String HOP_LIMIT =
            "in a container that isn't on the host's network, the instance's hop limit of 1 drops the token: "
                    + command("--http-put-response-hop-limit 2");

    private static final String BLOCKED =
            "ECS_AWSVPC_BLOCK_IMDS=true in /etc/ecs/ecs.config blocks EC2 metadata for awsvpc tasks: remove it";

    private static final String IPV6 =
            "on an IPv6-only instance: set " + Variables.AWS_EC2_METADATA_SERVICE_ENDPOINT_MODE + "=IPv6";

    private static final String IPV6_ENABLED =
            "EC2 answers at its IPv6 address only if that is enabled: " + command("--http-protocol-ipv6 enabled");

    /// @param last the response that ended the lookup
    List<String> ec2(MetadataResponse last) {
        List<String> remedies = new ArrayList<>();
        String elsewhere = "not on EC2: " + withoutMetadata();
        switch (last.failure().map(HttpException::kind).orElse(Kind.BROKEN)) {
            case SILENT -> {
                remedies.add(HOP_LIMIT);
                addIfAwsvpcMayBeBlocked(remedies);
            }
            case NO_CONNECTION, REFUSED -> {
                if (isEndpointGiven()) {
                    remedies.add("nobody answers at " + settings.ec2Endpoint().value() + ": correct or remove "
                            + Variables.AWS_EC2_METADATA_SERVICE_ENDPOINT);
                }
                if (!isInEcs()) {
                    // On EC2 the connection succeeds even with a hop limit of 1, so this is probably not EC2.
                    remedies.add(elsewhere);
                }
                addForUnreachableService(remedies);
            }
            case BROKEN, TOO_LONG -> addForUnexpectedAnswer(remedies, last);
        }
        addEcsAsAlternative(remedies);
        if (!remedies.contains(elsewhere)) {
            remedies.add(elsewhere);
        }
        return remedies;
    }

    private void addForUnreachableService(List<String> remedies) {
        addIfAwsvpcMayBeBlocked(remedies);
        remedies.add("on EC2, let this container reach "
                + settings.ec2Endpoint().value() + ": look for a firewall rule (DOCKER-USER) or a missing route");
        remedies.add(HOP_LIMIT);
        if (!isEndpointGiven()) {
            remedies.add(settings.ec2Endpoint().value().startsWith("http://[") ? IPV6_ENABLED : IPV6);
        }
    }

    private boolean isEndpointGiven() {
        return settings.ec2Endpoint().origin().equals(Variables.AWS_EC2_METADATA_SERVICE_ENDPOINT.origin());
    }

    private void addIfAwsvpcMayBeBlocked(List<String> remedies) {
        if (networkMode == NetworkMode.AWSVPC || (networkMode == NetworkMode.UNKNOWN && isInEcs())) {
            remedies.add(BLOCKED);
        }
    }

    private void addForUnexpectedAnswer(List<String> remedies, MetadataResponse last) {
        int status = last.status();
        if (last.isToken() && settings.v1Disabled() && MetadataClient.NO_VERSION_2.contains(status)) {
            remedies.add("this service has no version 2, and " + Variables.AWS_EC2_METADATA_V1_DISABLED
                    + "=true forbids version 1: remove that variable");
        }
        if (status == 403) {
            remedies.add("EC2 metadata is turned off for this instance: " + command("--http-endpoint enabled"));
        } else if (status == 401) {
            remedies.add("the service requires a session token that this container can't get or send: remove any proxy"
                    + " or service mesh between the container and "
                    + settings.ec2Endpoint().value());
        } else if (last.isServerError() || last.isUnanswered()) {
            remedies.add("the service is overloaded or broken: start the container again; "
                    + Variables.AWS_METADATA_SERVICE_NUM_ATTEMPTS + " and " + Variables.AWS_METADATA_SERVICE_TIMEOUT
                    + " allow more time");
        } else {
            remedies.add("something other than EC2's metadata service answers at "
                    + settings.ec2Endpoint().value() + ": check " + Variables.AWS_EC2_METADATA_SERVICE_ENDPOINT
                    + " and any proxy or service mesh in between");
        }
    }

    List<String> ec2Disabled() {
        List<String> remedies = new ArrayList<>();
        remedies.add("remove " + Variables.AWS_EC2_METADATA_DISABLED);
        addEcsAsAlternative(remedies);
        remedies.add(withoutMetadata());
        return remedies;
    }

    List<String> ecs() {
        return List.of(
                "start the task again, with a newer ECS agent if it is older than 1.45",
                "if " + Variables.ECS_CONTAINER_METADATA_URI_V4 + " was set by hand, correct or remove it (it is "
                        + settings.ecsEndpoint().orElse("not set") + ")",
                "in host or bridge mode on EC2: set " + Variables.CONSUL_METADATA + "=ec2",
                withoutMetadata());
    }

    List<String> notInEcs() {
        return List.of(
                "ECS sets " + Variables.ECS_CONTAINER_METADATA_URI_V4
                        + " in every container (agent 1.39 or later): pass it on if"
                        + " something in between clears the environment",
                "not in ECS: set " + Variables.CONSUL_METADATA + "=ec2",
                withoutMetadata());
    }

    List<String> noTaskAddress(EcsTask task) {
        List<String> remedies = new ArrayList<>();
        remedies.add("give -advertise= with an address of the host that other agents reach");
        // ECS Anywhere has no awsvpc mode.
        // https://docs.aws.amazon.com/AmazonECS/latest/developerguide/ecs-anywhere.html
        if (!task.isExternal()) {
            remedies.add("use network mode awsvpc");
        }
        if (settings.mode() == MetadataSettings.Mode.ECS) {
            remedies.add("on EC2: set " + Variables.CONSUL_METADATA + "=auto to use the instance's address");
        }
        return remedies;
    }

    private void addEcsAsAlternative(List<String> remedies) {
        if (!isInEcs()) {
            return;
        }
        String remedy = "to start without EC2 metadata: set " + Variables.CONSUL_METADATA + "=ecs";
        if (wanted.contains(IdentityField.ADDRESS) && networkMode != NetworkMode.AWSVPC) {
            remedy += " and give -advertise=";
        }
        if (wanted.contains(IdentityField.NODE_NAME)) {
            remedy += "; the task's id becomes the node's name";
        }
        remedies.add(remedy);
    }

    private static String command(String option) {
        return "'aws ec2 modify-instance-metadata-options --instance-id i-… " + option + "'";
    }

    private boolean isInEcs() {
        return settings.ecsEndpoint().isPresent();
    }

    private String withoutMetadata() {
        List<String> given = new ArrayList<>();
        if (wanted.contains(IdentityField.NODE_NAME)) {
            given.add("-node=");
        }
        if (wanted.contains(IdentityField.ADDRESS)) {
            given.add("-advertise=");
        }
        if (wanted.contains(IdentityField.REGION)) {
            given.add(Variables.AWS_REGION.name());
        }
        String remedy = "set " + Variables.CONSUL_METADATA + "=none";
        if (given.isEmpty()) {
            return remedy;
        }
        return remedy + " and give " + String.join(", ", given) + " yourself";
    }
}

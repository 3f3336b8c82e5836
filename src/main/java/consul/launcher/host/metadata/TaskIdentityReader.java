package consul.launcher.host.metadata;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.common.json.Json;
import consul.launcher.common.json.JsonException;
import consul.launcher.common.settings.MetadataSettings;

/// Fills an [IdentityDraft] from the metadata of the ECS task.
record TaskIdentityReader(MetadataSettings settings, MetadataClient client, IdentityDraft draft) {

    void read() throws IdentityException {
        MetadataResponse response = client.task();
        EcsTask task = parse(response);
        draft.setNetworkMode(task.networkMode());
        task.region().ifPresent(draft::offerRegion);
        task.zone().ifPresent(zone -> draft.putNodeMeta("availability-zone", zone));
        task.cluster().ifPresent(cluster -> draft.putNodeMeta("ecs-cluster", cluster));
        task.id().ifPresent(id -> draft.putNodeMeta("ecs-task", id));

        // In host or bridge mode on EC2, name and address are the instance's, which InstanceIdentityReader reads.
        if (settings.mode() == MetadataSettings.Mode.ECS || !task.hasInstanceMetadata()) {
            takeEverything(task, response);
        } else if (task.networkMode() == NetworkMode.AWSVPC) {
            takeAwsvpcIdentity(task, response);
        }
    }

    private void takeEverything(EcsTask task, MetadataResponse response) throws IdentityException {
        takeAddress(task, response);
        task.id().ifPresent(draft::offerName);
        if (!draft.isComplete()) {
            throw rejected(response, "a task's metadata with a usable TaskARN");
        }
    }

    private void takeAwsvpcIdentity(EcsTask task, MetadataResponse response) throws IdentityException {
        takeAddress(task, response);
        if (draft.wants(IdentityField.NODE_NAME) && draft.wants(IdentityField.TASK_NAME)) {
            task.id().ifPresent(draft::offerName);
            if (draft.isComplete()) {
                InstanceIdentityReader.tryToAddNodeMeta(settings, draft);
            }
        }
    }

    /// Only an awsvpc task has an address to advertise. A container's address on the bridge is the same on every host,
    /// so other members couldn't reach it.
    private void takeAddress(EcsTask task, MetadataResponse response) throws IdentityException {
        if (draft.wants(IdentityField.IPV6_ADDRESS)) {
            task.ipv6().ifPresent(draft::offerAddress);
        }
        task.ipv4().or(task::ipv6).ifPresent(draft::offerAddress);
        if (!draft.lacks(IdentityField.ADDRESS)) {
            return;
        }
        String noAddress = "ECS metadata has no address at which other hosts reach it";
        switch (task.networkMode()) {
            case HOST -> client.note("the task's network mode is host: " + noAddress);
            case BRIDGE -> client.note("the task's network mode is bridge: " + noAddress);
            case AWSVPC, UNKNOWN ->
                client.reject(response, "a task's metadata with a usable address in Containers[].Networks[]");
        }
        throw new IdentityException(draft.troubleshooting(settings).noTaskAddress(task));
    }

    private EcsTask parse(MetadataResponse response) throws IdentityException {
        if (!response.isOk()) {
            throw new IdentityException(draft.troubleshooting(settings).ecs());
        }
        JsonNode json;
        try {
            json = Json.parse(response.body());
        } catch (JsonException e) {
            throw rejected(response, "a task's metadata (not JSON: " + e.getMessage() + ")");
        }
        if (!json.isObject()) {
            throw rejected(response, "a task's metadata (no JSON object)");
        }
        return EcsTask.of(json);
    }

    private IdentityException rejected(MetadataResponse response, String expected) {
        client.reject(response, expected);
        return new IdentityException(draft.troubleshooting(settings).ecs());
    }
}

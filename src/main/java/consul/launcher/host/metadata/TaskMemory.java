package consul.launcher.host.metadata;

import consul.launcher.common.json.Json;
import consul.launcher.common.settings.MetadataSettings;
import consul.launcher.common.settings.MetadataSettings.Mode;
import consul.launcher.host.container.CgroupMemory.Limit;
import java.util.Optional;

/// Asks ECS for the memory limit of the whole task, which its containers share.
public final class TaskMemory {

    private TaskMemory() {}

    /// Makes one attempt. Empty if the task has no limit, or if ECS may not be asked or doesn't answer.
    public static Optional<Limit> ask(MetadataSettings settings) {
        if (settings.ecsEndpoint().isEmpty() || settings.mode() == Mode.NONE || settings.mode() == Mode.EC2) {
            return Optional.empty();
        }
        MetadataResponse response = new MetadataClient(settings.tryingOnce(), Thread::sleep).task();
        if (!response.isOk()) {
            return Optional.empty();
        }
        long mebibytes = Json.objectOrMissing(response.body())
                .path("Limits")
                .path("Memory")
                .asLong();
        return mebibytes > 0 ? Optional.of(new Limit(mebibytes, "ECS task metadata Limits.Memory")) : Optional.empty();
    }
}

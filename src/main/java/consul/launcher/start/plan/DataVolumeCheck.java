package consul.launcher.start.plan;

import consul.launcher.common.log.Docs;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import consul.launcher.host.container.Mounts;
import consul.launcher.host.container.Mounts.Mount;
import java.nio.file.Path;
import java.util.Optional;

/// Finds a server's data directory that ends with its container.
///
/// @param isTaskWithoutInstance as on Fargate
record DataVolumeCheck(Mounts mounts, Settings settings, boolean isTaskWithoutInstance) {

    /// The official image's `VOLUME`.
    private static final Path VOLUME = Variables.CONSUL_DATA_DIR.defaultValue();

    private static final String SECTION = "data-that-ends-with-the-container";

    /// @param bootstrapsAlone otherwise a new server gets the data from the others, so it needs no volume
    Optional<String> warning(Path data, boolean bootstrapsAlone) {
        Optional<Mount> mount = mounts.holding(data.resolve("raft"));
        boolean hasVolume = mounts.all().stream().anyMatch(each -> each.point().equals(VOLUME));
        if (hasVolume && mount.filter(Mount::isContainerRoot).isPresent()) {
            return Optional.of("the data directory " + data + " lies beside the volume " + VOLUME + ", so this server's"
                    + " data ends with the container: save a snapshot, and then make " + VOLUME + " the data directory;"
                    + " see " + Docs.troubleshooting(SECTION));
        }
        if (!bootstrapsAlone || !endsWithTask(mount)) {
            return Optional.empty();
        }
        String volume = settings.isFargate() ? "an EFS volume" : "a volume with a sourcePath";
        return Optional.of("this server's data in " + data + " ends with the container, and it bootstraps a cluster by"
                + " itself. If it is the only server, each deployment starts empty: save a snapshot, and then mount "
                + volume + " there, or run three servers with BOOTSTRAP_EXPECT=3; see "
                + Docs.troubleshooting(SECTION));
    }

    private boolean endsWithTask(Optional<Mount> mount) {
        if (settings.isFargate()) {
            // Of Fargate's volumes, only EFS is there again for the next task.
            return mount.filter(found -> found.type().startsWith("nfs")).isEmpty();
        }
        boolean isTask = isTaskWithoutInstance || settings.environment().has(Variables.ECS_CONTAINER_METADATA_URI_V4);
        return isTask
                && mount.filter(found ->
                                found.isAnonymousVolume() || (isTaskWithoutInstance && found.isContainerRoot()))
                        .isPresent();
    }
}

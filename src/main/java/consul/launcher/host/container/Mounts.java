package consul.launcher.host.container;

import consul.launcher.common.files.KernelFile;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The file systems that this process sees: `/proc/self/mountinfo`. None if that can't be read.
public record Mounts(List<Mount> all) {

    /// @param source the directory of its file system that is mounted
    /// @param type such as `overlay` or `nfs4`
    public record Mount(String source, Path point, String type) {

        /// Whether it is the container's own layer. A host's root is no overlay, nor a part of another file system.
        public boolean isContainerRoot() {
            return point.getNameCount() == 0 && (type.equals("overlay") || !source.equals("/"));
        }

        /// Whether Docker has made it under a random name: for an image's `VOLUME`, or for an ECS task's volume
        /// without `sourcePath`.
        public boolean isAnonymousVolume() {
            return source.matches(".*/([0-9a-f]{64}|ecs-[^/]+-[0-9a-f]{20})/_data");
        }
    }

    public static Mounts read(Path proc) {
        List<Mount> mounts = new ArrayList<>();
        try {
            for (String line :
                    KernelFile.text(proc.resolve("self/mountinfo")).lines().toList()) {
                // ID PARENT DEVICE SOURCE POINT OPTIONS [TAGS…] - TYPE …
                List<String> fields = List.of(line.split(" ", -1));
                int dash = fields.indexOf("-");
                if (dash > 5 && dash + 1 < fields.size()) {
                    Path point = Path.of(fields.get(4).replace("\\040", " "));
                    mounts.add(new Mount(fields.get(3), point, fields.get(dash + 1)));
                }
            }
        } catch (InvalidPathException e) {
            return new Mounts(List.of());
        }
        return new Mounts(mounts);
    }

    /// The mount that holds a path, which need not exist yet. A later mount hides an earlier one.
    public Optional<Mount> holding(Path path) {
        Path real = withoutLinks(path.toAbsolutePath());
        return all.stream()
                .filter(mount -> real.startsWith(mount.point()))
                .reduce((one, later) -> later.point().startsWith(one.point()) ? later : one);
    }

    /// Whether a whole tmpfs is mounted at the directory, and not a part of a larger one.
    boolean isTmpfsOfItsOwn(Path directory) {
        return holding(directory)
                .filter(mount -> mount.type().equals("tmpfs") && mount.source().equals("/"))
                .filter(mount -> mount.point().equals(withoutLinks(directory.toAbsolutePath())))
                .isPresent();
    }

    private static Path withoutLinks(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException e) {
            Path parent = path.getParent();
            return parent == null ? path : withoutLinks(parent).resolve(path.getFileName());
        }
    }
}

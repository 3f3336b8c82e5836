package consul.launcher.host.container;

import consul.launcher.common.files.KernelFile;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// The memory limit that this process's cgroups show. A file that can't be read counts as no limit.
///
/// @param limit the smallest limit of the process's cgroup and its visible ancestors
/// @param mayHideLimit whether an ancestor may have a limit that can't be seen. Cgroup v2 shows a container none of its
///     ancestors, while v1 has their smallest limit in `memory.stat`
public record CgroupMemory(Optional<Limit> limit, boolean mayHideLimit) {

    /// Cgroup v1 writes "no limit" as a number of 19 digits, and v2 as `max`.
    private static final String BYTES = "\\d{1,18}";

    /// @param source where the limit was read, for messages
    public record Limit(long mebibytes, String source) {}

    /// @param proc `/proc`, with `sys` beside it
    public static CgroupMemory read(Path proc) {
        Path mount = proc.resolveSibling("sys/fs/cgroup");
        List<Limit> limits = new ArrayList<>();
        boolean isVersion1 = false;
        boolean isNamespaceRoot = false;
        // Each line is ID:CONTROLLERS:PATH. That of cgroup v2 names no controller.
        for (String line : KernelFile.text(proc.resolve("self/cgroup")).lines().toList()) {
            String[] fields = line.split(":", 3);
            if (fields.length < 3) {
                continue;
            }
            if (fields[1].isEmpty()) {
                isNamespaceRoot = fields[2].equals("/");
                for (Path cgroup : withAncestors(mount, fields[2])) {
                    limitIn(cgroup.resolve("memory.max"), "").ifPresent(limits::add);
                }
            } else if (List.of(fields[1].split(",", -1)).contains("memory")) {
                isVersion1 = true;
                for (Path cgroup : withAncestors(mount.resolve("memory"), fields[2])) {
                    limitIn(cgroup.resolve("memory.limit_in_bytes"), "").ifPresent(limits::add);
                    limitIn(cgroup.resolve("memory.stat"), "hierarchical_memory_limit ")
                            .ifPresent(limits::add);
                }
            }
        }
        return new CgroupMemory(
                limits.stream().min(Comparator.comparingLong(Limit::mebibytes)), isNamespaceRoot && !isVersion1);
    }

    /// The memory that the kernel can't reclaim from the processes under the limit; empty if no cgroup shows it.
    public Optional<Long> anonymousMebibytes() {
        if (limit.isEmpty()) {
            return Optional.empty();
        }
        Path stat = Path.of(limit.get().source()).resolveSibling("memory.stat");
        return limitIn(stat, "anon ").or(() -> limitIn(stat, "total_rss ")).map(Limit::mebibytes);
    }

    /// The directories from the mount point down to the cgroup. Under cgroup v1 Docker mounts the container's own
    /// cgroup there, so only the first of them exists.
    private static List<Path> withAncestors(Path mount, String cgroup) {
        List<Path> directories = new ArrayList<>(List.of(mount));
        for (String name : cgroup.split("/", -1)) {
            if (name.equals("..")) {
                // The cgroup lies outside of what is mounted.
                break;
            }
            if (!name.isEmpty()) {
                directories.add(directories.getLast().resolve(name));
            }
        }
        return directories;
    }

    /// @param key what stands before the number of bytes in its line
    private static Optional<Limit> limitIn(Path file, String key) {
        return KernelFile.field(file, key)
                .filter(bytes -> bytes.matches(BYTES))
                .map(bytes -> new Limit(Long.parseLong(bytes) >> 20, file.toString()));
    }
}

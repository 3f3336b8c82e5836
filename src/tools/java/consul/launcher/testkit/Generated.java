package consul.launcher.testkit;

import static consul.launcher.testkit.Unchecked.io;

import consul.launcher.host.container.GeneratedFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;

/// The [GeneratedFiles] of the agents with one data directory, in whatever mount namespace they were started.
public record Generated(Path data) {

    private static final Path MEMORY = Path.of("/dev/shm");

    public List<Path> directories() {
        Path own = GeneratedFiles.of(Path.of("/proc"), 0, data, data).directory();
        String suffix = own.toString().replaceFirst(".*-", "-");
        return Unchecked.list(MEMORY).stream()
                .filter(directory -> directory.toString().endsWith(suffix))
                .toList();
    }

    /// A file of the latest start.
    public Path file(String name) {
        return directories().stream()
                .max(Comparator.comparing(directory -> io(() -> Files.getLastModifiedTime(directory))))
                .orElseThrow(() -> new AssertionError("nothing is generated for " + data))
                .resolve(name);
    }

    /// A container's `/dev/shm` ends with it, but not that of this machine.
    public void remove() {
        directories().forEach(Unchecked::delete);
    }
}

package consul.launcher.testkit;

import static consul.launcher.testkit.Unchecked.io;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;

/// What the launcher generates for the agents with one data directory, in whatever mount namespace they were started.
public record Generated(Path data) {

    /// The first is used where the tests themselves run as root of a container.
    private static final List<Path> MEMORY = List.of(Path.of("/dev"), Path.of("/dev/shm"));

    public List<Path> directories() {
        String suffix =
                "-" + Integer.toUnsignedString(data.toAbsolutePath().toString().hashCode());
        return MEMORY.stream()
                .flatMap(place -> Unchecked.list(place).stream())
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

    /// A container's memory ends with it, but not that of this machine.
    public void remove() {
        directories().forEach(Unchecked::delete);
    }
}

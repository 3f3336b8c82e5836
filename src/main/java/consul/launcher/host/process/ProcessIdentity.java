package consul.launcher.host.process;

import consul.launcher.common.files.KernelFile;
import java.nio.file.Path;
import java.util.Optional;

/// Identifies a process in this container. Its process id alone isn't enough: the launcher of the next container gets
/// the same id.
///
/// @param startTicks when it started, in clock ticks since the machine's boot: field 22 of `/proc/PID/stat`
public record ProcessIdentity(String pid, String startTicks) {

    /// Counted from the first field behind the program's name, which may have spaces.
    private static final int START_FIELD = 19;

    private static final String ZOMBIE = "Z";

    /// Empty if there is no such process, or it has ended.
    ///
    /// @param process its directory in `/proc`
    public static Optional<ProcessIdentity> of(Path process) {
        String stat = KernelFile.text(process.resolve("stat"));
        if (stat.isEmpty()) {
            return Optional.empty();
        }
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        var identity = new ProcessIdentity(stat.substring(0, stat.indexOf(' ')), fields[START_FIELD]);
        return fields[0].equals(ZOMBIE) ? Optional.empty() : Optional.of(identity);
    }

    public boolean isAlive(Path proc) {
        return of(proc.resolve(pid)).equals(Optional.of(this));
    }
}

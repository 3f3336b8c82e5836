package consul.launcher.host.process;

import consul.launcher.common.files.KernelFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import sun.misc.Signal;

/// Explains why a child was ended by a signal that the launcher didn't send: names the signal, and checks in the cgroup
/// whether the container was out of memory. The kernel's OOM killer leaves no other trace in a container.
final class SignalDeath {

    private static final int BY_SIGNAL = 128;
    private static final int KILL = 9;
    private static final String OOM_KILL = "oom_kill ";

    /// The highest signal number of Linux. An exit code beyond it is Consul's own.
    private static final int LAST_SIGNAL = 64;

    private static final List<String> NAMES = List.of(
            "HUP", "INT", "QUIT", "ILL", "TRAP", "ABRT", "BUS", "FPE", "KILL", "USR1", "SEGV", "USR2", "PIPE", "ALRM",
            "TERM", "SYS");

    /// The files of cgroup v2 and v1 that have a line `oom_kill N`.
    private static final List<Path> MEMORY_EVENTS =
            List.of(Path.of("/sys/fs/cgroup/memory.events"), Path.of("/sys/fs/cgroup/memory/memory.oom_control"));

    private SignalDeath() {}

    /// @param code the child's exit code, 128+n if signal n ended it
    /// @param stop the stop signal that the launcher was sent, or empty
    /// @return a line for the log; empty if the child exited by itself or because of the stop signal
    static Optional<String> of(int code, String stop) {
        int signal = code - BY_SIGNAL;
        if (signal <= 0 || signal > LAST_SIGNAL || name(signal).equals(stop)) {
            return Optional.empty();
        }
        String line = "Consul was ended by signal " + signal + " (" + name(signal) + ")";
        return Optional.of(signal == KILL ? line + causeOfKill() : line);
    }

    private static String name(int signal) {
        for (String name : NAMES) {
            if (new Signal(name).getNumber() == signal) {
                return name;
            }
        }
        return "?";
    }

    private static String causeOfKill() {
        for (Path file : MEMORY_EVENTS) {
            String count = KernelFile.field(file, OOM_KILL).orElse("");
            if (count.equals("0")) {
                return ", not by the launcher and not for lack of memory: " + file + " counts no oom_kill";
            }
            if (!count.isEmpty()) {
                return ", out of memory: " + file + " counts " + count + " oom_kill, so give the container more memory";
            }
        }
        return ", not by the launcher; out of memory, perhaps: the cgroup's counters can't be read";
    }
}

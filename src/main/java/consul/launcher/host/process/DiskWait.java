package consul.launcher.host.process;

import consul.launcher.common.files.KernelFile;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A thread's uninterruptible sleep, which nearly always waits for a disk. Two equal values are the same wait. They are
/// read from `/proc`, which touches no disk.
///
/// @param thread its directory in `/proc`
/// @param switches its line `voluntary_ctxt_switches`, which counts the thread's waits
public record DiskWait(Path thread, String switches) {
    private static final Duration PAUSE = Duration.ofMillis(100);

    /// Whether one of a process's current waits goes on for this long. Returns as soon as all of them have ended.
    public static boolean lasts(Path process, Duration time) {
        Set<DiskWait> lasting = new HashSet<>(of(process));
        long end = System.nanoTime() + time.toNanos();
        while (!lasting.isEmpty() && System.nanoTime() - end < 0) {
            LockSupport.parkNanos(PAUSE.toNanos());
            lasting.retainAll(of(process));
        }
        return !lasting.isEmpty();
    }

    /// The current waits of a process. Empty if it has ended, or the system doesn't show them.
    ///
    /// @param process its directory in `/proc`
    public static Set<DiskWait> of(Path process) {
        try (Stream<Path> threads = Files.list(process.resolve("task"))) {
            return threads.map(DiskWait::ofThread).flatMap(Optional::stream).collect(Collectors.toSet());
        } catch (IOException | UncheckedIOException e) {
            return Set.of();
        }
    }

    private static Optional<DiskWait> ofThread(Path thread) {
        String status = KernelFile.text(thread.resolve("status"));
        if (!status.contains("State:\tD")) {
            return Optional.empty();
        }
        return status.lines()
                .filter(line -> line.startsWith("voluntary_ctxt_switches:"))
                .findFirst()
                .map(switches -> new DiskWait(thread, switches));
    }
}

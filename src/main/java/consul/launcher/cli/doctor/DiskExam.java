package consul.launcher.cli.doctor;

import consul.launcher.common.log.Docs;
import consul.launcher.common.time.Sleeper;
import consul.launcher.host.process.DiskWait;
import consul.launcher.watch.status.WriteProbe;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/// Checks whether the running Consul waits for a stalled disk. It doesn't touch that disk: a process that waits there
/// can't end, not even by a signal.
///
/// @param consul its directory in `/proc`; empty if it can't be seen
public record DiskExam(Optional<Path> consul, Sleeper sleeper, DoctorReport report) {
    private static final String TOPIC = "disk";
    private static final Duration PAUSE = Duration.ofMillis(250);

    /// Reports a stall once. Takes no time unless Consul is waiting.
    ///
    /// @return whether the disk has stalled
    public boolean run() {
        if (!report.hasProblem(TOPIC) && consul.filter(this::keepsWaiting).isPresent()) {
            report.problem(
                    TOPIC,
                    "a disk has stalled: Consul has waited " + WriteProbe.PATIENCE.toSeconds()
                            + " s for one request, so the checks that read files are left out",
                    "look at the volume of its data directory; see " + Docs.runbook("stalled-disk"));
        }
        return report.hasProblem(TOPIC);
    }

    private boolean keepsWaiting(Path process) {
        Set<DiskWait> lasting = new HashSet<>(DiskWait.of(process));
        try {
            for (long left = WriteProbe.PATIENCE.dividedBy(PAUSE); left > 0 && !lasting.isEmpty(); left--) {
                sleeper.sleep(PAUSE);
                lasting.retainAll(DiskWait.of(process));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
        return !lasting.isEmpty();
    }
}

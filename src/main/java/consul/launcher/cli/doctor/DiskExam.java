package consul.launcher.cli.doctor;

import consul.launcher.common.log.Docs;
import consul.launcher.start.context.TargetAgent;
import consul.launcher.watch.status.WriteProbe;

/// Checks whether the running Consul waits for a stalled disk, without touching that disk.
record DiskExam(TargetAgent target, DoctorReport report) {
    /// Takes no time, and prints no row, unless Consul is waiting.
    ///
    /// @return whether the disk has stalled
    boolean run() {
        boolean hasStalled = target.waitsForDisk(WriteProbe.PATIENCE);
        if (hasStalled) {
            report.problem(
                    "disk",
                    "a disk has stalled, and Consul has waited " + WriteProbe.PATIENCE.toSeconds() + " s for it",
                    "look at the volumes of its data directory, its log file and TMPDIR; see "
                            + Docs.runbook("stalled-disk"));
            report.skipped("data", "no file is checked while the disk stalls");
        }
        return hasStalled;
    }
}

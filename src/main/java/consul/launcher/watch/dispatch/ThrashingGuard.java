package consul.launcher.watch.dispatch;

import consul.launcher.agent.api.ApiLiveness;
import consul.launcher.agent.api.ConsulClient;
import consul.launcher.common.files.KernelFile;
import consul.launcher.common.log.Docs;
import consul.launcher.common.protocol.Message.FaultFound;
import consul.launcher.common.protocol.Message.FaultReport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/// Detects an operator that stalls Consul by thrashing: under a small memory limit, each process
/// evicts the other's code from the page cache.
///
/// Neither sign is enough alone. With a fast disk Consul answers in time despite the reads, and on a busy machine it
/// is slow without them.
///
/// The searches before Consul starts and while a client waits for its certificate aren't watched, since Consul
/// serves nothing then. Nor is a join by name, which succeeds despite a few stalls.
///
/// @param isConsulSlow sends Consul one request, and waits for the answer or the timeout
public record ThrashingGuard(Path proc, BooleanSupplier isConsulSlow) {

    private static final Duration SLOW_ANSWER = Duration.ofSeconds(2);

    /// More than an operator reads for a whole search under a limit of 160 MiB.
    private static final long REREADING_MIB = 200;

    /// During a slow answer, a thrashing operator reads about 70 MiB from a gp3 volume that isn't busy otherwise.
    private static final long STILL_READING_MIB = 16;

    /// A gp3 volume needs 8 s for this, which is more than a request to EC2 may take.
    private static final long TIMEOUT_MIB = 1024;

    private static final String READ_BYTES = "read_bytes: ";

    public static ThrashingGuard of(Path proc, ConsulClient agent) {
        return new ThrashingGuard(proc, () -> agent.liveness(SLOW_ANSWER) == ApiLiveness.SILENT);
    }

    /// @param pid the operator's
    boolean isThrashing(long pid) {
        long before = mebibytesReadBy(pid);
        if (before < REREADING_MIB || !isConsulSlow.getAsBoolean()) {
            return false;
        }
        return mebibytesReadBy(pid) - before >= STILL_READING_MIB;
    }

    /// Names the memory instead of EC2 if a request has timed out in an operator that kept rereading its code.
    FaultReport explain(FaultReport report, long pid) {
        if (!(report instanceof FaultFound found) || !found.isTimeout() || mebibytesReadBy(pid) < TIMEOUT_MIB) {
            return report;
        }
        String line = "the search for lost servers timed out while it had too little memory: " + remedy();
        return new FaultFound(found.topic(), "memory", line, /* isTimeout= */ true);
    }

    static String warningAfterKill(Duration pause) {
        return "a search for lost servers left Consul too little memory to answer, so the launcher ended it, and starts"
                + " none for " + pause.toMinutes() + " minutes: " + remedy();
    }

    private static String remedy() {
        return "raise the memory limit (a client needs 160 MiB or more), and restart a client that stays without"
                + " servers; see \"Memory limits\" in " + Docs.page("reference.md");
    }

    /// What a process has read from disk; 0 if it has ended, or the kernel doesn't count that.
    private long mebibytesReadBy(long pid) {
        String bytes = KernelFile.field(proc.resolve(pid + "/io"), READ_BYTES).orElse("0");
        return Long.parseLong(bytes) >> 20;
    }
}

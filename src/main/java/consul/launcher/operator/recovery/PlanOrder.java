package consul.launcher.operator.recovery;

import consul.launcher.config.Sleeper;
import consul.launcher.datadir.RecoveryFiles;
import consul.launcher.operator.recovery.OrderProgress.Stage;
import consul.launcher.protocol.Duty;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Consumer;

/// A person's order to apply a plan. The running operator carries it out: it has the launcher's credentials and has
/// watched the outage, and a lost terminal doesn't interrupt it.
public record PlanOrder(RecoveryFiles files, InstantSource clock, Sleeper sleeper) {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

    /// An order that no operator takes in this time is withdrawn, since nobody would see its result.
    private static final Duration LONGEST_UNANSWERED = Duration.ofMinutes(4);

    /// The plan's voter has elected itself by then. Any other server waits for that one.
    private static final Duration ELECTION = Duration.ofSeconds(30);

    /// Gives the order, and waits for its result.
    ///
    /// @param onProgress gets each new stage
    /// @return `VERIFIED`, `FAILED`, or `STARTED` if Consul has taken the plan in and there is no leader yet
    public OrderProgress give(String hash, Consumer<Stage> onProgress) throws IOException, InterruptedException {
        OrderProgress progress = new OrderProgress(hash, Stage.ORDERED, "");
        progress.write(files);
        files.write(RecoveryFiles.ORDER, hash + "\n");
        Instant lastChange = clock.instant();
        while (progress.stage() != Stage.VERIFIED && progress.stage() != Stage.FAILED) {
            Duration waited = Duration.between(lastChange, clock.instant());
            if (progress.stage() == Stage.STARTED && waited.compareTo(ELECTION) > 0 && isTakenIn(hash)) {
                return progress;
            }
            Duration limit = progress.stage() == Stage.ACCEPTED ? Duty.QUORUM.limit() : LONGEST_UNANSWERED;
            if (waited.compareTo(limit) > 0) {
                files.delete(RecoveryFiles.ORDER);
                return new OrderProgress(hash, Stage.FAILED, "no result came in " + limit.toMinutes() + " minutes");
            }
            sleeper.sleep(POLL_INTERVAL);
            OrderProgress current = OrderProgress.read(files).orElse(progress);
            if (!current.plan().equals(hash)) {
                return new OrderProgress(hash, Stage.FAILED, "plan " + current.plan() + " has taken its place");
            }
            if (current.stage() != progress.stage()) {
                progress = current;
                lastChange = clock.instant();
                onProgress.accept(progress.stage());
            }
        }
        return progress;
    }

    private boolean isTakenIn(String hash) throws IOException {
        return files.applied().equals(Optional.of(hash)) && files.peersFile() == RecoveryFiles.PeersFile.ABSENT;
    }
}

package consul.launcher.operator.recovery;

import consul.launcher.agent.data.FatalRecoveryPlans;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.RecoveryJournal.PeersFile;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.time.Sleeper;
import consul.launcher.operator.recovery.ApplyProgress.Stage;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Passes the user's [ApplyOrder] to the running operator, and follows its progress. The operator carries the order
/// out, since it has the launcher's credentials, has watched the outage, and isn't interrupted by a lost terminal.
///
/// The progress file can be out of date after a kill, so the journal decides whether Consul has the recovery plan.
public record ApplyOrderHandler(
        LauncherFiles files, InstantSource clock, Sleeper sleeper, BooleanSupplier launcherRuns) {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

    /// An order that no operator picks up in this time is withdrawn, since nobody would see its result.
    private static final Duration LONGEST_UNANSWERED = Duration.ofMinutes(4);

    /// The plan's voter has elected itself within this time. Any other server waits for that voter.
    private static final Duration ELECTION = Duration.ofSeconds(30);

    /// Gives the order, and waits for its result.
    ///
    /// @param onProgress gets each new stage
    /// @return `VERIFIED`, `FAILED`, or `STARTED` if Consul has read `peers.json` and there is no leader yet
    public ApplyProgress give(ApplyOrder order, Consumer<Stage> onProgress) throws IOException, InterruptedException {
        String hash = order.hash();
        new ApplyProgress(hash, Stage.ORDERED, "").write(files);
        files.write(LauncherFiles.ORDER, order.text() + "\n");
        ApplyProgress result = awaitResult(hash, onProgress);
        if (result.stage() == Stage.FAILED && files.read(LauncherFiles.ORDER).equals(Optional.of(order.text()))) {
            files.delete(LauncherFiles.ORDER);
        }
        return result;
    }

    private ApplyProgress awaitResult(String hash, Consumer<Stage> onProgress)
            throws IOException, InterruptedException {
        Seen last = read(hash);
        Instant lastChange = clock.instant();
        while (true) {
            sleeper.sleep(POLL_INTERVAL);
            Seen seen = read(hash);
            if (seen.progress().stage() != last.progress().stage()) {
                onProgress.accept(seen.progress().stage());
            }
            if (!seen.equals(last)) {
                // The files are read one after the other, so a state counts only if two polls in a row show it.
                last = seen;
                lastChange = clock.instant();
                continue;
            }
            Optional<ApplyProgress> result = result(hash, seen, Duration.between(lastChange, clock.instant()));
            if (result.isPresent()) {
                return result.get();
            }
        }
    }

    /// @param isWritten whether the journal has the plan
    /// @param wasRead whether Consul has also read and deleted its `peers.json`
    private record Seen(
            ApplyProgress progress, boolean isWritten, boolean wasRead, boolean hasReport, boolean hasLauncher) {}

    private Seen read(String hash) throws IOException {
        ApplyProgress progress = ApplyProgress.read(files).orElse(new ApplyProgress(hash, Stage.ORDERED, ""));
        boolean isWritten = files.journal().applied().equals(Optional.of(hash));
        boolean wasRead = isWritten && files.journal().peersFile() == PeersFile.ABSENT;
        boolean hasReport = files.files().exists(LauncherFiles.REPORT);
        return new Seen(progress, isWritten, wasRead, hasReport, launcherRuns.getAsBoolean());
    }

    /// Empty while there is no result yet.
    private Optional<ApplyProgress> result(String hash, Seen seen, Duration unchanged) throws IOException {
        Stage stage = seen.progress().stage();
        if (!seen.progress().plan().equals(hash)) {
            return failed(hash, "plan " + seen.progress().plan() + " has taken its place");
        }
        if (stage == Stage.VERIFIED || stage == Stage.FAILED) {
            return Optional.of(seen.progress());
        }
        if (seen.wasRead()) {
            boolean isElectionOver = unchanged.compareTo(ELECTION) > 0;
            return isElectionOver ? Optional.of(new ApplyProgress(hash, Stage.STARTED, "")) : Optional.empty();
        }
        if (!seen.hasLauncher()) {
            return failed(hash, "the launcher has ended; its next start rolls the plan back unless Consul read it");
        }
        if (stage == Stage.STARTED && !seen.isWritten()) {
            return rolledBack(hash, unchanged);
        }
        if (stage == Stage.ORDERED && !seen.hasReport()) {
            return failed(hash, "there is a leader again");
        }
        Duration limit = stage == Stage.ORDERED ? LONGEST_UNANSWERED : Duty.QUORUM.limit();
        if (unchanged.compareTo(limit) > 0) {
            return failed(
                    hash, "no result came in " + limit.toMinutes() + " minutes; see consul-launcher recovery status");
        }
        return Optional.empty();
    }

    /// If Consul crashed on the plan, it may have stored the plan first. The operator finds that out.
    private Optional<ApplyProgress> rolledBack(String hash, Duration unchanged) throws IOException {
        Optional<String> incident = FatalRecoveryPlans.recordedIncident(files, hash);
        if (incident.isPresent() && unchanged.compareTo(LONGEST_UNANSWERED) <= 0) {
            return Optional.empty();
        }
        return failed(hash, incident.orElse("Consul was restarted") + ", and the plan was rolled back");
    }

    private static Optional<ApplyProgress> failed(String hash, String reason) {
        return Optional.of(new ApplyProgress(hash, Stage.FAILED, reason));
    }
}

package consul.launcher.cli.health;

import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.start.context.TargetAgent;
import consul.launcher.watch.health.PendingRestore;
import java.time.InstantSource;
import java.util.Optional;

/// Finds the [PendingRestore] for the commands. It is in a file, so this needs no token.
public record RestoreSurvey(TargetAgent target, InstantSource clock) {

    /// Empty if the agent names a leader.
    public Optional<PendingRestore> find() {
        return read().filter(_ -> new OutageSurvey(target).leader() != OutageSurvey.Leader.KNOWN);
    }

    /// For a caller that knows that the agent names no leader. Without a supervising launcher nothing is restored,
    /// whatever an earlier container has left in the file.
    public Optional<PendingRestore> read() {
        boolean isUnsupervised =
                target.process().filter(process -> !process.isSupervised()).isPresent();
        return isUnsupervised
                ? Optional.empty()
                : PendingRestore.read(new LauncherFiles(target.dataDirectory()), clock.instant());
    }
}

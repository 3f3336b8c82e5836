package consul.launcher.cli.health;

import consul.launcher.start.context.TargetAgent;
import consul.launcher.watch.health.HealthCheck;
import consul.launcher.watch.health.HealthFile;
import java.util.Optional;

/// The [HealthFile] of the agent in this container, as the commands read it.
public record SavedHealth(TargetAgent target) {

    /// Empty if the process that owns the file has ended.
    public Optional<HealthFile.Content> read() {
        return HealthFile.read(target.settings().container().dataDirectory().value())
                .filter(saved -> saved.owner().isAlive(target.proc()));
    }

    /// What a supervising launcher has found. Without one, the file is only as new as the last call of `health`.
    public Optional<HealthCheck> published() {
        return read().map(HealthFile.Content::health).filter(_ -> !isUnsupervised());
    }

    private boolean isUnsupervised() {
        return target.process().filter(process -> !process.isSupervised()).isPresent();
    }
}

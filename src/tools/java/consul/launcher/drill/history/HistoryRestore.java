package consul.launcher.drill.history;

import consul.launcher.drill.history.LossOracle.Window;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.Optional;

/// The snapshots of a random history, and the restore after a loss of all servers.
final class HistoryRestore {

    /// The time with which a snapshot's name begins.
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmssX");

    /// By how much a snapshot's state may be older than the time in its name, and an acknowledgement may be late.
    private static final Duration SLACK = Duration.ofSeconds(3);

    private final Stage stage;
    private final String mode;
    private final Path store;
    private Optional<Window> allowedLoss = Optional.empty();

    /// @param mode of `CONSUL_SNAPSHOT_RESTORE`
    HistoryRestore(Stage stage, String mode) {
        this.stage = stage;
        this.mode = mode;
        this.store = stage.cluster().share("snapshots");
    }

    void configure() {
        stage.starter().set("CONSUL_SNAPSHOT_URL", "file://" + store);
        stage.starter().set("CONSUL_SNAPSHOT_INTERVAL", "20s");
        stage.starter().set("CONSUL_SNAPSHOT_RESTORE", mode);
    }

    void saveSnapshot() {
        stage.cluster().ask(stage.instances().leader(), "snapshot", "save").exits(0);
    }

    /// To be called when the last server has ended. The writes since the newest snapshot may be lost.
    void noteLoss() {
        Instant from = newestSnapshot().minus(SLACK);
        Instant until = Instant.now().plus(SLACK);
        allowedLoss = Optional.of(new Window(Duration.between(from, until), until));
    }

    private Instant newestSnapshot() {
        return Unchecked.list(store).stream()
                .map(file -> file.getFileName().toString())
                .filter(name -> name.matches("\\d{8}T.*\\.snap"))
                .map(name -> TIME.parse(name.substring(0, name.indexOf('_')), Instant::from))
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    Optional<Window> allowedLoss() {
        return allowedLoss;
    }

    /// Returns when the snapshot is restored: by the launchers on `auto`, otherwise by a person.
    void complete() {
        if (mode.equals("advise")) {
            stage.restoreByHand();
        }
        stage.await().anyLog("launcher: restored ");
    }
}

package consul.launcher.drill.fault;

import consul.launcher.drill.fault.Breakpoints.Held;
import consul.launcher.drill.stage.Stage;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Kills one operator after the other, and measures the pause until the next one is started. Each duty has a backoff
/// of its own, so the server is one with a leader, whose only duty is the survey of the servers.
public record BackoffDrill(Stage stage) {

    /// A busy machine can only make them longer.
    private static final List<Integer> LEAST_PAUSE_SECONDS = List.of(2, 4, 8, 16, 32, 60, 60);

    /// A minute, and the time until the launcher's next poll.
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(75);

    public void play() {
        Breakpoints breakpoints = Breakpoints.install(stage);
        stage.endWrites();
        LocalAgent stopped = bootstrap();
        breakpoints.arm(stopped, FaultStep.SURVEY);
        LocalAgent server = stage.instances().restart(stopped);
        stage.until("the server to be ready", server::isReady);
        List<ProcessHandle> consul = server.processes("consul");

        List<Duration> pauses = new ArrayList<>();
        for (int least : LEAST_PAUSE_SECONDS) {
            Held held = breakpoints.await(server, FaultStep.SURVEY);
            boolean isLast = pauses.size() + 1 == LEAST_PAUSE_SECONDS.size();
            if (!isLast) {
                breakpoints.arm(server, FaultStep.SURVEY);
            }
            Duration pause = killAndAwaitNext(held);
            stage.report().note("the next operator is started " + pause.toSeconds() + " s after the kill");
            Stage.require(pause.toSeconds() >= least, "the pause is at least " + least + " s");
            Stage.require(server.isReady(), "the server stays ready");
            pauses.add(pause);
        }
        stage.report()
                .figure(
                        "seconds between operators",
                        pauses.stream().map(Duration::toSeconds).toList());
        stage.report().figure("last pause", pauses.getLast(), LONGEST_PAUSE);
        stage.until("the survey to be done", () -> Files.exists(stage.launcherFile(server, "ledger")));
        Stage.require(server.processes("consul").equals(consul), "Consul was never restarted");
    }

    /// The bootstrap needs an operator, so only the server's next start meets the fault. Returns it stopped.
    private LocalAgent bootstrap() {
        LocalAgent server = stage.instances().launch();
        stage.until("the server to be ready", server::isReady);
        server.stop();
        Unchecked.io(() -> Files.deleteIfExists(stage.launcherFile(server, "ledger")));
        return server;
    }

    private Duration killAndAwaitNext(Held held) {
        List<ProcessHandle> known = held.server().processes("java");
        Instant killed = Instant.now();
        ProcessFault.OPERATOR_KILLED.strike(stage, held);
        stage.until("the next operator", () -> !known.containsAll(held.server().processes("java")));
        return Duration.between(killed, Instant.now());
    }
}

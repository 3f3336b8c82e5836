package consul.launcher.cli;

import consul.launcher.config.ConsulApiSettings;
import consul.launcher.config.Durations;
import consul.launcher.launch.LaunchException;
import consul.launcher.launch.LauncherContext;
import consul.launcher.process.ExecCommand;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// `wait [--timeout 60s] [-- COMMAND…]`: waits until the local agent is ready, then lets the starter script become
/// the command.
record WaitCommand(LauncherContext context) implements Subcommand {

    private static final String TIMEOUT = "--timeout=";

    /// Between two checks. One costs the agent next to nothing.
    private static final Duration PAUSE = Duration.ofMillis(500);

    @Override
    public int run(List<String> arguments) {
        int end = arguments.indexOf("--");
        List<String> command = end < 0 ? List.of() : arguments.subList(end + 1, arguments.size());
        String option = String.join("=", end < 0 ? arguments : arguments.subList(0, end));
        Optional<Duration> timeout = option.isEmpty()
                ? Optional.of(Duration.ofSeconds(60))
                : Optional.of(option)
                        .filter(it -> it.startsWith(TIMEOUT))
                        .flatMap(it -> Durations.timeout(it.substring(TIMEOUT.length())));
        if (timeout.isEmpty() || (end >= 0 && command.isEmpty())) {
            throw LaunchException.usage("wait [--timeout 60s] [-- COMMAND…]");
        }
        waitFor(timeout.get());
        return command.isEmpty() ? 0 : context.become(new ExecCommand(List.of(), command, Map.of()), arguments.size());
    }

    private void waitFor(Duration timeout) {
        ReadyCommand ready = new ReadyCommand(context);
        ConsulApiSettings settings = ReadyCommand.settings(context.settings());
        long end = System.nanoTime() + timeout.toNanos();
        for (Optional<String> problem = ready.problem(settings, false);
                problem.isPresent();
                problem = ready.problem(settings, false)) {
            Duration left = Duration.ofNanos(end - System.nanoTime());
            if (!left.isPositive()) {
                throw new LaunchException(
                        LaunchException.FAILED, "not ready after " + timeout.toSeconds() + " s: " + problem.get());
            }
            try {
                Thread.sleep(left.compareTo(PAUSE) < 0 ? left : PAUSE);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new LaunchException(LaunchException.FAILED, "interrupted");
            }
        }
    }
}

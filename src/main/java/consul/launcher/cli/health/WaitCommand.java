package consul.launcher.cli.health;

import consul.launcher.agent.api.Deadline;
import consul.launcher.cli.terminal.CommandParser;
import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.time.Durations;
import consul.launcher.host.process.ExecCommand;
import consul.launcher.start.context.LaunchException;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.start.context.TargetAgent;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/// `wait`: waits until the local agent is ready, then has the starter script `exec` the user's command.
@Command(
        name = "wait",
        customSynopsis = "consul-launcher " + WaitCommand.SYNOPSIS,
        description = {"Wait until the local agent is ready.", "Then runs COMMAND, if you give one."})
public final class WaitCommand implements Callable<Integer> {

    static final String SYNOPSIS = "wait [--timeout 60s] [-- COMMAND…]";

    /// The pause between two checks. It is short because a check costs the agent very little.
    private static final Duration PAUSE = Duration.ofMillis(500);

    private final LauncherContext context;

    @Option(
            names = {"--timeout", "-timeout"},
            paramLabel = "TIME",
            converter = TimeoutConverter.class,
            description = "Exit with 1 after this time, such as 90s or 5m. Default: 60s.")
    Duration timeout = Duration.ofSeconds(60);

    private List<String> command = List.of();
    private int wordCount;

    public WaitCommand(LauncherContext context) {
        this.context = context;
    }

    /// picocli gets only the words before `--`. The others are the user's command.
    public int run(List<String> words) {
        wordCount = words.size();
        List<String> options = words;
        int separator = words.indexOf("--");
        if (separator >= 0) {
            options = words.subList(0, separator);
            command = words.subList(separator + 1, words.size());
            if (command.isEmpty()) {
                throw LaunchException.usage(SYNOPSIS);
            }
        }
        // A script may call wait "$OPTION" with an empty variable.
        if (options.equals(List.of(""))) {
            options = List.of();
        }
        return CommandParser.run(context, this, options);
    }

    @Override
    public Integer call() {
        awaitReadiness();
        if (command.isEmpty()) {
            return 0;
        }
        return context.become(
                new ExecCommand(List.of(), command, List.of(), Map.of()), wordCount, /* withheld= */ List.of());
    }

    private void awaitReadiness() {
        ReadyCommand ready = new ReadyCommand(context);
        ConsulApiSettings settings = TargetAgent.apiSettings(context.settings());
        var deadline = new Deadline(timeout);
        var formation = new FormationWatch(context, deadline);
        Optional<String> problem = ready.problem(settings);
        while (problem.isPresent()) {
            formation.poll();
            Duration left = deadline.left();
            if (!left.isPositive()) {
                throw new LaunchException(
                        LaunchException.FAILED,
                        "not ready after " + timeout.toSeconds() + " s: " + problem.get() + cause(formation));
            }
            sleep(left.compareTo(PAUSE) < 0 ? left : PAUSE);
            problem = ready.problem(settings);
        }
    }

    /// A pending restore is the whole cause, and `ready` has named it.
    private String cause(FormationWatch formation) {
        if (new RestoreSurvey(TargetAgent.find(context), context.clock()).read().isPresent()) {
            return "";
        }
        return formation.latest().map(found -> ": " + found.line()).orElse("");
    }

    private static void sleep(Duration time) {
        try {
            Thread.sleep(time);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new LaunchException(LaunchException.FAILED, "interrupted");
        }
    }

    public static final class TimeoutConverter implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            return Durations.timeout(text)
                    .orElseThrow(() -> new TypeConversionException(
                            "'" + text + "': give a time above 0 and up to 24h, such as 90s"));
        }
    }
}

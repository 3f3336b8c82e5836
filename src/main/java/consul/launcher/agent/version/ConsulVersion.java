package consul.launcher.agent.version;

import consul.launcher.host.container.CommandRunner;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The version of a Consul binary. A suffix such as `+ent` or `-rc1` doesn't count.
public record ConsulVersion(int major, int minor, int patch) {

    /// The newest release with which [ConsulTrait] was compared.
    public static final ConsulVersion NEWEST = new ConsulVersion(2, 1, 1);

    private static final List<String> COMMAND = List.of("consul", "version");
    private static final String NUMBERS = "([0-9]{1,4})\\.([0-9]{1,4})\\.?([0-9]{0,4})";
    private static final Pattern RELEASE = Pattern.compile("^" + NUMBERS);
    private static final Pattern OUTPUT = Pattern.compile("Consul v" + NUMBERS);

    /// @param release three numbers, such as `2.1.1`
    static ConsulVersion of(String release) {
        String[] numbers = release.split("\\.", -1);
        return new ConsulVersion(
                Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1]), Integer.parseInt(numbers[2]));
    }

    /// Runs `consul version`. Empty if that fails; the start reports a Consul that can't be run.
    public static Optional<ConsulVersion> ask(CommandRunner runner) {
        try {
            return find(OUTPUT.matcher(runner.run(COMMAND).output()));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /// Reads a version as an agent reports it, such as `1.21.0+ent`.
    public static Optional<ConsulVersion> parse(String text) {
        return find(RELEASE.matcher(text));
    }

    private static Optional<ConsulVersion> find(Matcher version) {
        if (!version.find()) {
            return Optional.empty();
        }
        int major = Integer.parseInt(version.group(1));
        int minor = Integer.parseInt(version.group(2));
        int patch = version.group(3).isEmpty() ? 0 : Integer.parseInt(version.group(3));
        return Optional.of(new ConsulVersion(major, minor, patch));
    }

    /// As [#ask], but assumes the newest Consul if the binary doesn't report its version.
    public static ConsulVersion askOrNewest(CommandRunner runner) {
        return ask(runner).orElse(NEWEST);
    }

    /// A runner that remembers the answer of `consul version`, which takes a tenth of a second. A takeover plans its
    /// start again while the instance has no agent. Threads that ask at the same time share one run, even if it
    /// fails.
    public static CommandRunner askingOnce(CommandRunner runner) {
        Callable<CommandRunner.Result> ask = () -> runner.run(COMMAND);
        var latest = new AtomicReference<>(new FutureTask<>(ask));
        return command -> {
            if (!command.equals(COMMAND)) {
                return runner.run(command);
            }
            FutureTask<CommandRunner.Result> run =
                    latest.updateAndGet(last -> last.state() == Future.State.FAILED ? new FutureTask<>(ask) : last);
            // Does nothing if the task has already begun.
            run.run();
            return resultOf(run);
        };
    }

    private static CommandRunner.Result resultOf(Future<CommandRunner.Result> run) throws IOException {
        try {
            return run.get();
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case Error error -> throw error;
                case RuntimeException bug -> throw bug;
                case null, default -> throw new IOException(e.getCause());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
    }

    public boolean has(ConsulTrait trait) {
        return trait.isIn(this);
    }

    /// Whether its major or minor version is higher.
    public boolean isOfNewerSeriesThan(ConsulVersion other) {
        return other.isBefore(new ConsulVersion(major, minor, 0));
    }

    boolean isBefore(ConsulVersion other) {
        return Arrays.compare(new int[] {major, minor, patch}, new int[] {other.major, other.minor, other.patch}) < 0;
    }

    @Override
    public String toString() {
        return major + "." + minor + "." + patch;
    }
}

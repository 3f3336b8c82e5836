package consul.launcher.agent.command;

import consul.launcher.host.container.CommandRunner;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The version of the Consul binary.
public record ConsulVersion(int major, int minor) {

    private static final List<String> COMMAND = List.of("consul", "version");
    private static final Pattern OUTPUT = Pattern.compile("Consul v([0-9]{1,4})\\.([0-9]{1,4})");

    /// Runs `consul version`. Empty if that fails; the start reports a Consul that can't be run.
    public static Optional<ConsulVersion> ask(CommandRunner runner) {
        try {
            Matcher version = OUTPUT.matcher(runner.run(COMMAND).output());
            if (!version.find()) {
                return Optional.empty();
            }
            return Optional.of(
                    new ConsulVersion(Integer.parseInt(version.group(1)), Integer.parseInt(version.group(2))));
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /// As [#ask], but assumes a current Consul if the binary doesn't report its version.
    public static ConsulVersion askOrCurrent(CommandRunner runner) {
        return ask(runner).orElse(new ConsulVersion(2, 0));
    }

    /// A runner that remembers the answer of `consul version`, which takes a tenth of a second. A takeover plans its
    /// start again while the instance has no agent. A second thread that asks waits for the first one's answer.
    public static CommandRunner askingOnce(CommandRunner runner) {
        var answer = new AtomicReference<CommandRunner.@Nullable Result>();
        return command -> {
            if (!command.equals(COMMAND)) {
                return runner.run(command);
            }
            synchronized (answer) {
                if (answer.get() == null) {
                    answer.set(runner.run(command));
                }
                return Objects.requireNonNull(answer.get());
            }
        };
    }

    public boolean isBefore(int otherMajor, int otherMinor) {
        return major < otherMajor || (major == otherMajor && minor < otherMinor);
    }
}

package consul.launcher.host.container;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Runs a short command without stdin, such as `setcap` or `consul --help`.
public interface CommandRunner {

    /// @param output what it wrote to stdout and stderr
    record Result(int exitCode, String output) {}

    Duration LIMIT = Duration.ofSeconds(10);

    /// @throws IOException if it can't be started, or doesn't end in time
    Result run(List<String> command) throws IOException;

    /// Runs real processes.
    static CommandRunner real() {
        return command -> {
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectInput(new File("/dev/null"))
                    .start();
            return await(process);
        };
    }

    /// Runs a real process that reads a text from a pipe, as a secret must be passed.
    static Result runWithInput(List<String> command, String input) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        Thread.ofPlatform().daemon().start(() -> feed(process, input));
        return await(process);
    }

    private static void feed(Process process, String input) {
        try (var stdin = process.outputWriter(StandardCharsets.UTF_8)) {
            stdin.write(input);
        } catch (IOException e) {
            // The process has ended, and its result says why.
        }
    }

    private static Result await(Process process) throws IOException {
        try {
            // The output of these commands fits into a pipe's buffer, so they never wait for a reader.
            if (!process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                throw new IOException("no end within " + LIMIT.toSeconds() + " s");
            }
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            return new Result(process.exitValue(), output);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        } finally {
            process.destroyForcibly();
        }
    }
}

package consul.launcher.watch.health;

import consul.launcher.agent.data.DataFiles;
import consul.launcher.common.time.Timed;
import consul.launcher.host.process.ProcessIdentity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The [HealthCheck] as a file, from which the starter script answers `health` without a JVM:
///
/// ```
/// fail 7 48213 false WAITING 1798222185000
/// not healthy: the agent isn't ready: …
/// ```
///
/// The first line has the answer, the [ProcessIdentity] of the process that owns the file, and the state of the check.
/// The file outlives its container, so it is valid only while that process runs.
public record HealthFile(Path directory, ProcessIdentity owner) {

    /// In the data directory, where Consul ignores it.
    public static final String NAME = ".launcher-health";

    /// The file always has this many bytes and is overwritten in place, which also works on a full disk.
    private static final int SIZE = 256;

    private static final Pattern FIRST_LINE =
            Pattern.compile("\\w++ ([0-9]++) ([0-9]++) (true|false) ([A-Z_]++) ([0-9]{1,18})\n");

    /// The content of a health file.
    public record Content(ProcessIdentity owner, HealthCheck health) {}

    /// Empty if the file is missing or damaged.
    public static Optional<Content> read(Path directory) {
        try {
            Matcher line =
                    FIRST_LINE.matcher(new DataFiles(directory).read(NAME).orElse(""));
            if (!line.lookingAt()) {
                return Optional.empty();
            }
            Instant since = Instant.ofEpochMilli(Long.parseLong(line.group(5)));
            var condition = new Timed<>(AgentCondition.valueOf(line.group(4)), since);
            var health = new HealthCheck(Boolean.parseBoolean(line.group(3)), condition);
            return Optional.of(new Content(new ProcessIdentity(line.group(1), line.group(2)), health));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /// Writes the state together with the answer, which the starter script then gives.
    public void publish(HealthCheck health, Instant now) throws IOException {
        write(health.passes(now) ? "pass" : "fail", health);
    }

    /// Writes the state without an answer, so that the next health check asks the agent again.
    public void remember(HealthCheck health) throws IOException {
        write("ask", health);
    }

    private void write(String answer, HealthCheck health) throws IOException {
        Timed<AgentCondition> condition = health.condition();
        String state = health.admitted() + " " + condition.state() + " "
                + condition.since().toEpochMilli();
        String text = String.join(" ", answer, owner.pid(), owner.startTicks(), state) + "\n" + health.problem() + "\n";
        byte[] bytes = (text + " ".repeat(SIZE - text.length())).getBytes(StandardCharsets.US_ASCII);

        Path file = directory.resolve(NAME);
        if (!mayOverwrite(file)) {
            Files.deleteIfExists(file);
        }
        Files.write(file, bytes, StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
    }

    /// False for a larger file, whose end would stay. False for a link too: the launcher may run as root, and Consul's
    /// user may have linked this name to another file.
    private static boolean mayOverwrite(Path file) throws IOException {
        return Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                && Files.size(file) <= SIZE
                && Files.isWritable(file)
                && Files.getAttribute(file, "unix:nlink", LinkOption.NOFOLLOW_LINKS)
                        .equals(1);
    }
}

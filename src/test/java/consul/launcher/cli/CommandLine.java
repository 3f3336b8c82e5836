package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Origin;
import consul.launcher.common.variable.Sourced;
import consul.launcher.host.container.CommandRunner;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.host.metadata.NetworkMode;
import consul.launcher.start.context.LauncherContext;
import consul.launcher.testkit.AwsIsolation;
import consul.launcher.testkit.RecordedLog;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.function.Executable;

/// The launcher's command line, called within a test's JVM, and what it says.
public final class CommandLine {

    public final Map<String, String> variables = new TreeMap<>();
    public final RecordedLog out = new RecordedLog();
    public final RecordedLog err = new RecordedLog();
    /// Variables that aren't set, not even by [AwsIsolation]. Only [#identity] is asked for metadata.
    final Set<String> unset = new TreeSet<>();

    /// What happens while a question is open. It runs before each read of stdin.
    public Executable beforeTyping = () -> {};

    public InstantSource clock = InstantSource.system();
    CommandRunner.Result help = new CommandRunner.Result(0, "");
    public IdentityLookup identity = (_, _) -> new IdentityLookup.NotFound(List.of(), List.of(), false);

    /// @param home with `proc` and `etc`
    /// @param typed on stdin
    public int run(Path home, String typed, String command, String... words) {
        return new Launcher(context(home.resolve("proc"), home.resolve("etc"), typed))
                .run(Stream.concat(Stream.of(command), Stream.of(words)).toList());
    }

    /// Makes stdout look like a terminal without colours.
    public void useTerminal(Path home, int width) throws IOException {
        Path descriptors = Files.createDirectories(home.resolve("proc/self/fd"));
        Files.createSymbolicLink(descriptors.resolve("1"), Path.of("/dev/pts/0"));
        help = new CommandRunner.Result(0, "24 " + width);
        variables.put("NO_COLOR", "1");
    }

    public LauncherContext context(Path proc, Path etc, String typed) {
        Map<String, String> environment = AwsIsolation.withDefaults(variables);
        environment.keySet().removeAll(unset);
        return new LauncherContext(
                Settings.read(new Environment(environment)),
                stdin(typed),
                out.stream(),
                err.log(),
                clock,
                proc,
                etc,
                _ -> help,
                identity);
    }

    private InputStream stdin(String typed) {
        return new ByteArrayInputStream(typed.getBytes(StandardCharsets.UTF_8)) {
            @Override
            public synchronized int read() {
                assertDoesNotThrow(beforeTyping);
                return super.read();
            }

            @Override
            public synchronized int read(byte[] buffer, int offset, int length) {
                assertDoesNotThrow(beforeTyping);
                return super.read(buffer, offset, length);
            }
        };
    }

    /// An instance as EC2's metadata shows it.
    public static Identity instance(String id, String region, NetworkMode networkMode) {
        Origin origin = Origin.metadata("EC2 instance-id");
        return new Identity(
                Optional.of(new Sourced<>(id, origin)),
                Optional.of(new Sourced<>("10.0.0.9", origin)),
                Optional.of(new Sourced<>(region, origin)),
                Map.of("instance-type", new Sourced<>("t4g.small", origin)),
                networkMode);
    }
}

package consul.launcher.testkit;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A real Consul binary, asked by its own command line.
///
/// @param binary its path, absolute
public record RealConsul(Path binary) {

    private static final Path FETCHED = Path.of(".local/consul/consul");

    /// The one that `CONSUL_BINARY` names, else the one on PATH, else the one that `bin/consul` has fetched.
    ///
    /// @throws AssertionError if there is none: a test that needs Consul never passes without
    public static RealConsul find() {
        String named = System.getenv("CONSUL_BINARY");
        if (named != null && !named.isEmpty()) {
            return new RealConsul(Path.of(named).toAbsolutePath());
        }
        for (String directory : System.getenv("PATH").split(Pattern.quote(File.pathSeparator), -1)) {
            Path candidate = Path.of(directory, "consul");
            if (Files.isExecutable(candidate)) {
                return new RealConsul(candidate.toAbsolutePath());
            }
        }
        if (Files.isExecutable(FETCHED)) {
            return new RealConsul(FETCHED.toAbsolutePath());
        }
        throw new AssertionError("no Consul found: run bin/consul, which fetches one, or set CONSUL_BINARY");
    }

    /// Runs a Consul command to its end.
    ///
    /// @param address the agent's, whose HTTP API listens on 8500
    public Running.Finished run(String address, String... arguments) {
        return command(List.of(arguments))
                .with("CONSUL_HTTP_ADDR", "http://" + address + ":8500")
                .run();
    }

    /// A command that knows of no other settings than its arguments, and makes no call home.
    public Command command(Object... arguments) {
        return Command.of(binary, arguments).without("CONSUL_").with("CHECKPOINT_DISABLE", "1");
    }

    public String version() {
        return run("127.0.0.1", "version").stdout().lines().findFirst().orElse("Consul of an unknown version");
    }

    public boolean isBefore(int major, int minor) {
        Matcher version = Pattern.compile("Consul v(\\d+)\\.(\\d+)").matcher(version());
        if (!version.find()) {
            throw new AssertionError(binary + " doesn't report its version");
        }
        int ownMajor = Integer.parseInt(version.group(1));
        int ownMinor = Integer.parseInt(version.group(2));
        return ownMajor < major || (ownMajor == major && ownMinor < minor);
    }
}

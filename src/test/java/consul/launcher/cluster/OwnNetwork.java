package consul.launcher.cluster;

import consul.launcher.testkit.Command;
import consul.launcher.testkit.RealConsul;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Runs a test's `main` in network and mount namespaces of its own, which have no way out.
final class OwnNetwork {
    /// Longer than a cluster itself waits, so that its message is the one that is shown.
    private static final Duration PATIENCE = Duration.ofMinutes(6);

    private OwnNetwork() {}

    /// Returns the lines that it prints. It must succeed.
    ///
    /// @param setup shell commands that run first
    static List<String> run(String setup, Class<?> main, Object... arguments) {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        return Command.of(
                        List.of("bin/lib/apart", "sh", "-c", setup + " && exec \"$@\"", "sh"),
                        List.of(java, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"),
                        List.of("-cp", System.getProperty("java.class.path")),
                        "-Dlauncher.directory=" + Command.LAUNCHER,
                        main.getName(),
                        arguments)
                .with("CONSUL_BINARY", RealConsul.find().binary())
                .run(PATIENCE)
                .exits(0)
                .stdout()
                .lines()
                .toList();
    }
}

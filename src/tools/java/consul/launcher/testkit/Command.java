package consul.launcher.testkit;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// A command that is to be run, with this process's environment unless it is told otherwise. It inherits no
/// setting of AWS and no proxy, and starts under [AwsIsolation].
public final class Command {

    /// The directory with the launcher that this build made.
    public static final Path LAUNCHER =
            Path.of(System.getProperty("launcher.directory", "target/launcher")).toAbsolutePath();

    private static final List<String> PROXY_VARIABLES =
            List.of("HTTPS_PROXY", "HTTP_PROXY", "NO_PROXY", "https_proxy", "http_proxy", "no_proxy");

    private final ProcessBuilder builder;
    private boolean downloads;

    private Command(List<String> words) {
        builder = new ProcessBuilder(words);
        without("AWS_", "ECS_");
        builder.environment().keySet().removeAll(PROXY_VARIABLES);
    }

    /// @param words texts, paths, and lists or arrays of them
    public static Command of(Object... words) {
        return new Command(flat(words).toList());
    }

    private static Stream<String> flat(Object word) {
        return switch (word) {
            case Object[] several -> Stream.of(several).flatMap(Command::flat);
            case Collection<?> several -> several.stream().flatMap(Command::flat);
            default -> Stream.of(word.toString());
        };
    }

    /// The launcher that this build made, with nothing of this process's own settings.
    public static Command launcher(Object... arguments) {
        return of(LAUNCHER.resolve("consul-launcher"), arguments)
                .without("CONSUL_", "TAG_", "BOOTSTRAP_")
                .with("JAVA_HOME", System.getProperty("java.home"));
    }

    /// A main method of the tests or the tools, in a JVM of its own.
    public static Command java(Class<?> main, Object... arguments) {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        return of(java, "-cp", System.getProperty("java.class.path"), main.getName(), arguments);
    }

    public Command in(Path directory) {
        builder.directory(directory.toFile());
        return this;
    }

    public Command with(String variable, Object value) {
        builder.environment().put(variable, value.toString());
        return this;
    }

    public Command with(Map<String, String> variables) {
        builder.environment().putAll(variables);
        return this;
    }

    /// Appends both output streams to a file.
    public Command to(Path file) {
        builder.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(file.toFile()));
        return this;
    }

    /// Leaves out the variables whose names begin so, all of them for an empty text.
    public Command without(String... beginnings) {
        builder.environment().keySet().removeIf(name -> Stream.of(beginnings).anyMatch(name::startsWith));
        return this;
    }

    /// Puts a directory before the others of PATH.
    public Command before(Path directory) {
        builder.environment().merge("PATH", directory.toString(), (path, first) -> first + ":" + path);
        return this;
    }

    /// Gives it this machine's proxies, for a build tool that may fetch packages. Never for a launcher or Consul.
    public Command allowingDownloads() {
        downloads = true;
        return this;
    }

    public Running start() {
        with(AwsIsolation.environment(builder.environment()));
        if (downloads) {
            inheritProxies();
        }
        return Running.start(builder);
    }

    private void inheritProxies() {
        for (String name : PROXY_VARIABLES) {
            String value = System.getenv(name);
            if (value == null) {
                builder.environment().remove(name);
            } else {
                builder.environment().put(name, value);
            }
        }
    }

    /// Runs it to its end.
    public Running.Finished run() {
        return run(Running.PATIENCE);
    }

    public Running.Finished run(Duration within) {
        try (Running running = start()) {
            return running.await(within);
        }
    }
}

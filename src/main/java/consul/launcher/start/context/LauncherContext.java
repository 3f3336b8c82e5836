package consul.launcher.start.context;

import consul.launcher.agent.version.ConsulVersion;
import consul.launcher.common.files.KernelFile;
import consul.launcher.common.log.Log;
import consul.launcher.common.log.ScreenText;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Environment;
import consul.launcher.host.container.CommandRunner;
import consul.launcher.host.container.GeneratedFiles;
import consul.launcher.host.container.ProcessCredentials;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.IdentityField;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.host.metadata.IdentityResolver;
import consul.launcher.host.process.ExecCommand;
import java.io.ByteArrayOutputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// What a subcommand uses from outside: settings, streams, clock, files, processes and metadata. Tests replace it.
///
/// @param out stdout, for the command's output, such as a launch plan. Everything else is logged to stderr
/// @param proc `/proc`, or a test's directory. `sys` and `dev` are beside it
/// @param etc `/etc`, or a test's directory
public record LauncherContext(
        Settings settings,
        InputStream in,
        PrintStream out,
        Log log,
        InstantSource clock,
        Path proc,
        Path etc,
        CommandRunner runner,
        IdentityLookup metadata) {

    /// The variable that names the file descriptor from which the starter script reads the command to run.
    private static final String DECISION = Variables.CONSUL_LAUNCHER_DECISION.name();

    public static LauncherContext real(Environment environment) {
        return new LauncherContext(
                Settings.read(environment),
                new FileInputStream(FileDescriptor.in),
                stdout(),
                Log.toSlf4j(),
                InstantSource.system(),
                Path.of("/proc"),
                Path.of("/etc"),
                ConsulVersion.askingOnce(CommandRunner.real()),
                IdentityResolver::resolve);
    }

    /// Not System.out: its encoding depends on the locale, and Consul's output is UTF-8.
    private static PrintStream stdout() {
        return new PrintStream(new FileOutputStream(FileDescriptor.out), false, StandardCharsets.UTF_8);
    }

    /// The same context, but what is printed goes nowhere.
    public LauncherContext withoutOutput() {
        var nowhere = new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
        return new LauncherContext(settings, in, nowhere, log, clock, proc, etc, runner, metadata);
    }

    /// The user and the capabilities of the launcher itself.
    public ProcessCredentials credentials() {
        return ProcessCredentials.read(proc.resolve("self/status"));
    }

    /// Those of a new agent with this data directory. A later call may choose another place.
    public GeneratedFiles generatedFiles(Path data) {
        return GeneratedFiles.of(proc, credentials().uid(), data);
    }

    /// The name that Consul takes without `-node`; empty if it can't be read.
    public String hostName() {
        return KernelFile.text(proc.resolve("sys/kernel/hostname")).strip();
    }

    /// The identity that a command needs to ask EC2. The metadata service is tried once.
    public Identity region() {
        IdentityLookup.Result result = metadata.find(settings.metadata().tryingOnce(), Set.of(IdentityField.REGION));
        return result instanceof IdentityLookup.Found(Identity found) ? found : Identity.unknown();
    }

    /// Prints [safe lines][ScreenText#line] of the command's output, and returns exit code 0.
    public int print(String... lines) {
        return printLaidOut(ScreenText.lines(List.of(lines)));
    }

    /// Prints a text unchanged, with its line breaks and colours. It must consist of rows, of JSON or of safe lines.
    public int printLaidOut(String text) {
        out.print(text);
        out.flush();
        return 0;
    }

    /// Asks the user to type a word, and returns whether the user typed it.
    public boolean isConfirmed(String question, String word) {
        printLaidOut(ScreenText.line(question));
        try {
            return word.equals(readLine().strip());
        } catch (IOException e) {
            return false;
        }
    }

    /// Reads nothing beyond the line, since a pipe may hold the answer to the next question.
    private String readLine() throws IOException {
        var line = new ByteArrayOutputStream();
        for (int next = in.read(); next != -1 && next != '\n'; next = in.read()) {
            line.write(next);
        }
        return line.toString(StandardCharsets.UTF_8);
    }

    /// Has the starter script replace itself by a command, and returns exit code 0.
    ///
    /// @param given how many arguments the starter script has
    /// @param withheld the names of the variables that the command must not inherit
    public int become(ExecCommand command, int given, List<String> withheld) {
        Optional<String> descriptor = settings.environment().get(DECISION);
        if (descriptor.isEmpty()) {
            throw new LaunchException(
                    LaunchException.INTERNAL,
                    "there is no starter script to run the command: use the consul-launcher script");
        }
        String unset = withheld.isEmpty() ? "" : "unset " + String.join(" ", withheld) + "\n";
        String script = unset + command.script(given);
        // Without truncating: the descriptor is a pipe.
        try (OutputStream pipe =
                Files.newOutputStream(Path.of("/proc/self/fd", descriptor.get()), StandardOpenOption.WRITE)) {
            pipe.write(script.getBytes(StandardCharsets.UTF_8));
            return 0;
        } catch (IOException e) {
            throw new LaunchException(
                    LaunchException.INTERNAL, "can't tell the starter script what to run: " + e.getMessage());
        }
    }
}

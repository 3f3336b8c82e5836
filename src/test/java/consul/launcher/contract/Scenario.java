package consul.launcher.contract;

import static consul.launcher.testkit.Unchecked.io;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.AwsIsolation;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.Generated;
import consul.launcher.testkit.Recorder;
import consul.launcher.testkit.Recorder.Call;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.TestDirectory;
import consul.launcher.testkit.Unchecked;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/// One start of the real launcher in surroundings of its own: directories, a PATH with recorders for `consul`,
/// `su-exec` and `setcap` and nothing else that the launcher could mistake for them, an environment of exactly the
/// given variables (`CONSUL_METADATA=none` at first) and those of [AwsIsolation], and, as root, a mount namespace whose
/// `/etc/passwd` has the user and group `consul` of the official image.
///
/// The launcher is `target/launcher/docker-entrypoint.sh`, or what the system property `launcher.command` says.
final class Scenario implements AutoCloseable {

    /// The official image's user and group.
    static final int CONSUL_UID = 100;

    static final int CONSUL_GID = 1000;
    static final String CONSUL = CONSUL_UID + ":" + CONSUL_GID;

    /// An interface that doesn't exist on any machine.
    static final String NO_INTERFACE = "nosuch0";

    /// What the starter and commands under test may use. Not the machine's whole PATH: a real gosu, setcap or consul
    /// on it would take part.
    private static final String TOOLS = "sh env cat cut chmod dirname basename readlink realpath uname ls id head mkdir"
            + " mktemp mv rm sed grep tr sleep setsid stat test true false printf kill touch find date";

    private static final String BECOME = """
            ids=$1
            shift
            [ "$(id -u)" = 0 ] || { echo 'not root: no change of user' >&2; exit 1; }
            setpriv=$(command -v setpriv)
            PATH=$caller_path
            exec "$setpriv" --reuid "${ids%:*}" --regid "${ids#*:}" --groups "${ids#*:}" -- "$@"
            """;

    private final Path home;
    private final Recorder programs;
    private final Map<String, String> variables = new TreeMap<>();
    private final List<String> preparations = new ArrayList<>();
    private final List<String> wrappers = new ArrayList<>();
    private final List<String> callers = new ArrayList<>();
    private boolean ownNetwork;
    private boolean asInit;
    private boolean replaced;

    Scenario() {
        home = io(() -> Files.createTempDirectory("contract"));
        io(() -> Files.setPosixFilePermissions(home, PosixFilePermissions.fromString("rwxr-xr-x")));
        programs = Recorder.in(home);
        programs.install("consul");
        installPrivilegeTool("su-exec");
        programs.install("setcap");
        Path tools = home.resolve("tools");
        for (Path directory : List.of(data(), config(), work(), tools)) {
            io(() -> Files.createDirectory(directory));
        }
        for (String tool : TOOLS.split(" ")) {
            io(() -> Files.createSymbolicLink(tools.resolve(tool), onPath(tool)));
        }
        variables.put("PATH", programs.bin() + ":" + tools);
        variables.put("JAVA_HOME", System.getProperty("java.home"));
        variables.put("HOME", "/somewhere");
        variables.put("CONSUL_METADATA", "none");
        variables.put("CONSUL_DATA_DIR", data().toString());
        variables.put("CONSUL_CONFIG_DIR", config().toString());
    }

    Path home() {
        return home;
    }

    Path data() {
        return home.resolve("data");
    }

    Path config() {
        return home.resolve("config");
    }

    Path localConfig() {
        return config().resolve("local.json");
    }

    Generated generated() {
        return new Generated(data());
    }

    /// The launcher's working directory.
    Path work() {
        return home.resolve("work");
    }

    Recorder programs() {
        return programs;
    }

    /// The launcher's environment.
    Map<String, String> variables() {
        return variables;
    }

    Scenario with(String variable, String value) {
        variables.put(variable, value);
        return this;
    }

    /// As `NAME=value`.
    Scenario with(String assignment) {
        int end = assignment.indexOf('=');
        return with(assignment.substring(0, end), assignment.substring(end + 1));
    }

    Scenario without(String... names) {
        variables.keySet().removeAll(List.of(names));
        return this;
    }

    /// Takes a recorder or a tool that every image has off the PATH.
    Scenario withoutProgram(String name) {
        assertTrue(io(() -> Files.deleteIfExists(programs.bin().resolve(name))
                || Files.deleteIfExists(home.resolve("tools").resolve(name))));
        return this;
    }

    /// Puts a recorder on the PATH that takes `uid:gid COMMAND…` and becomes the command as that user.
    Scenario installPrivilegeTool(String name) {
        programs.install(name);
        programs.does(name, BECOME);
        return this;
    }

    /// Puts one of the machine's own programs on the PATH.
    Scenario withRealProgram(String name) {
        return withProgram(name, onPath(name));
    }

    /// Puts a program in the place of a recorder, or beside them.
    Scenario withProgram(String name, Path program) {
        Path link = programs.bin().resolve(name);
        io(() -> Files.deleteIfExists(link));
        io(() -> Files.createSymbolicLink(link, program));
        return this;
    }

    /// Lines of sh that run as root in the scenario's own mount namespace before the launcher starts.
    Scenario prepared(String... lines) {
        preparations.addAll(List.of(lines));
        return this;
    }

    /// Gives the scenario its own network, with the loopback interface up and what the lines of `ip` arguments make.
    Scenario inOwnNetwork(String... ipLines) {
        ownNetwork = true;
        preparations.add("ip link set lo up");
        for (String line : ipLines) {
            preparations.add("ip " + line);
        }
        return this;
    }

    /// Runs the launcher as process 1, as a container does: in its own PID namespace. What [#start] returns is then
    /// the process outside, which has the launcher's exit code but doesn't pass signals on; see [#signalInit].
    ///
    /// @param init the one that the image has, or `none`
    Scenario asInit(String init) {
        asInit = true;
        if (!init.equals("none")) {
            need(init);
            withRealProgram(init);
        }
        return this;
    }

    boolean isInit() {
        return asInit;
    }

    /// Skips a test whose program this machine hasn't; where everything is to be tested, the test fails.
    private static void need(String program) {
        if (candidates(program).findFirst().isEmpty()) {
            assertFalse(Boolean.getBoolean("contract.root.required"), "this test needs " + program);
            System.err.println("SKIPPED for want of " + program);
            Assumptions.abort("no " + program);
        }
    }

    /// Lets this command start the launcher, whose command line comes behind it: an init of the image's own, or a
    /// shell that sets something up. Its program is one of the machine's.
    Scenario startedBy(String program, String... arguments) {
        need(program);
        callers.add(onPath(program).toString());
        callers.addAll(List.of(arguments));
        return this;
    }

    /// Lets an init of the image's own start the launcher, which then isn't process 1.
    ///
    /// @param init its command line, or nothing
    Scenario behind(String init) {
        List<String> words = List.of(init.split(" "));
        return init.isEmpty()
                ? this
                : startedBy(words.getFirst(), words.stream().skip(1).toArray(String[]::new));
    }

    /// Starts these words in the place of the launcher, with the arguments behind them, as a container with an
    /// entrypoint of its own does.
    Scenario startedInsteadBy(List<String> words) {
        callers.addAll(words);
        replaced = true;
        return this;
    }

    /// Puts the launcher where the official image has its script, by path and on the PATH, and an empty `/mnt` that
    /// every user may write into. To be called last, in a root directory of its own.
    Scenario withImagesEntrypoint() {
        Path root = home.resolve("root");
        Path installed = Path.of("/usr/local/bin/docker-entrypoint.sh");
        prepared(
                "mount -t tmpfs -o mode=1777 tmpfs " + root + "/mnt",
                "mount -t tmpfs tmpfs " + root + installed.getParent(),
                "printf '#!/bin/sh\\nexec \"%s\" \"$@\"\\n' \"$launcher\" >" + root + installed,
                "chmod 755 " + root + installed);
        return withProgram("docker-entrypoint.sh", installed);
    }

    /// Sends a signal to process 1 of the namespace, as an engine does.
    static void signalInit(Running outside, String signal) {
        long init = ProcessHandle.of(outside.pid())
                .flatMap(handle -> handle.children().findFirst())
                .orElseThrow(() -> new AssertionError("nothing runs in " + outside))
                .pid();
        Running.send(signal, Long.toString(init));
    }

    /// Runs the launcher as this user and group, with no other group and no capability.
    Scenario as(int uid, int gid) {
        wrappers.add("setpriv --reuid=" + uid + " --regid=" + gid + " --clear-groups --inh-caps=-all --");
        Path launcher = launcher();
        Path reachable = home.resolve("launcher");
        // A clone in a private directory can't be reached by another user where it is.
        // This mount comes first, since inOwnRoot copies only the mounts that exist by then.
        preparations.addFirst("if ! setpriv --reuid=" + uid + " --regid=" + gid + " --clear-groups test -r "
                + quoted(launcher)
                + "; then mkdir -p " + reachable + " && mount --bind " + quoted(launcher.resolveSibling(".")) + " "
                + reachable
                + " && launcher=" + reachable.resolve(launcher.getFileName()) + "; fi");
        return this;
    }

    /// Gives the launcher a root directory of its own in which `/consul` is empty and every other directory is the
    /// machine's, and no variable that names other directories than the image's.
    Scenario inOwnRoot() {
        Path root = home.resolve("root");
        prepared(
                "mkdir " + root + " && mount -t tmpfs tmpfs " + root,
                "for d in /*; do if [ -L \"$d\" ]; then cp -P \"$d\" " + root + "; elif [ -d \"$d\" ]; then mkdir "
                        + root + "$d; mount --rbind \"$d\" " + root + "$d; fi; done",
                "mkdir -p " + root + "/consul " + home + "/consul && mount --bind " + home + "/consul " + root
                        + "/consul");
        wrappers.addFirst("chroot " + root);
        return without("CONSUL_DATA_DIR", "CONSUL_CONFIG_DIR");
    }

    /// Makes `/consul` in the launcher's own root directory read-only.
    Scenario onReadOnlyRoot() {
        return prepared("mount -o remount,bind,ro " + home + "/root/consul");
    }

    /// Runs the launcher to its end.
    ///
    /// @param command its words, separated by single spaces
    Outcome runs(String command) {
        return run(command.split(" "));
    }

    Outcome run(String... arguments) {
        return run(bytes(arguments));
    }

    /// As above, with arguments that need not be text.
    Outcome run(List<byte[]> arguments) {
        try (Running running = start(arguments)) {
            Running.Finished finished = running.await();
            return new Outcome(
                    finished.exitCode(), finished.stdout(), finished.stderr(), running.pid(), programs.calls());
        }
    }

    /// Runs the launcher to its end and shows that it changed nothing and started nothing but the programs that only
    /// answer questions, said nothing on stdout, and gave no stack trace.
    Outcome refuses(int exitCode, String... arguments) {
        List<String> before = tree();
        int calls = programs.calls("consul").size();
        Outcome outcome = run(arguments);
        assertAll(
                () -> assertEquals(exitCode, outcome.exitCode(), "exit code of " + outcome),
                () -> assertEquals(calls, outcome.calls("consul").size(), "Consul is not started"),
                () -> assertEquals(before, tree(), "nothing is written or chowned"),
                () -> assertEquals("", outcome.stdout(), "stdout"),
                outcome::assertSpeaksPlainly);
        return outcome;
    }

    Running start(String... arguments) {
        return start(bytes(arguments));
    }

    /// As `start`, of `consul-launcher` with a command of its own instead of `docker-entrypoint.sh`.
    Running startLauncher(String... arguments) {
        preparations.add("launcher=" + quoted(starter()));
        return start(arguments);
    }

    private Running start(List<byte[]> arguments) {
        Path script = home.resolve("start.sh");
        io(() -> Files.write(script, script(arguments)));
        List<String> command = new ArrayList<>();
        if (NeedsRoot.Condition.isRoot()) {
            command.addAll(List.of("unshare", "--mount"));
            if (ownNetwork) {
                command.add("--net");
            }
            if (asInit) {
                command.addAll(List.of("--pid", "--fork", "--kill-child", "--mount-proc"));
            }
        }
        command.addAll(List.of("sh", script.toString()));
        return Command.of(command).in(work()).start();
    }

    private static List<byte[]> bytes(String... arguments) {
        return Arrays.stream(arguments)
                .map(argument -> argument.getBytes(StandardCharsets.UTF_8))
                .toList();
    }

    /// As a script, because neither an argument nor a variable of a Java process can be given bytes that aren't text.
    private byte[] script(List<byte[]> arguments) throws IOException {
        StringBuilder head = new StringBuilder("set -e\nlauncher=" + quoted(launcher()) + "\n");
        if (NeedsRoot.Condition.isRoot()) {
            Files.writeString(home.resolve("passwd"), """
                    root:x:0:0:root:/root:/bin/sh
                    consul:x:100:1000:Linux User,,,:/home/consul:/bin/sh
                    operator:x:1500:1600::/home/operator:/bin/sh
                    """);
            Files.writeString(home.resolve("group"), "root:x:0:\nconsul:x:1000:consul\noperator:x:1600:\n");
            head.append("mount --bind " + home + "/passwd /etc/passwd\n");
            head.append("mount --bind " + home + "/group /etc/group\n");
        }
        preparations.forEach(line -> head.append(line).append('\n'));
        // A group of its own, so that a signal to the group doesn't reach the test; and the signals as they are by
        // default, because a build in the background ignores some and children inherit that.
        head.append("exec env --default-signal ");
        wrappers.forEach(wrapper -> head.append(wrapper).append(' '));
        head.append("setsid env -i");
        environment().forEach((name, value) -> head.append(' ').append(quoted(name + "=" + value)));
        callers.forEach(caller -> head.append(' ').append(quoted(caller)));
        head.append(replaced ? "" : " \"$launcher\"");
        ByteArrayOutputStream script = new ByteArrayOutputStream();
        script.writeBytes(head.toString().getBytes(StandardCharsets.UTF_8));
        for (byte[] argument : arguments) {
            // One character per byte, so that quoting leaves every byte alone.
            String quoted = quoted(new String(argument, StandardCharsets.ISO_8859_1));
            script.writeBytes((" " + quoted).getBytes(StandardCharsets.ISO_8859_1));
        }
        script.write('\n');
        return script.toByteArray();
    }

    /// The scenario's own network has no way out, so there a variable may name any host.
    private Map<String, String> environment() {
        if (ownNetwork && NeedsRoot.Condition.isRoot()) {
            return AwsIsolation.withDefaults(variables);
        }
        return AwsIsolation.environment(variables);
    }

    private static String quoted(Object word) {
        return "'" + word.toString().replace("'", "'\\''") + "'";
    }

    /// The script that is behind both commands.
    static Path starter() {
        return launcher().resolveSibling("consul-launcher");
    }

    private static Path launcher() {
        Path launcher = Path.of(System.getProperty("launcher.command", Command.LAUNCHER + "/docker-entrypoint.sh"))
                .toAbsolutePath();
        assertTrue(Files.isExecutable(launcher), "no launcher at " + launcher + ": build it first (mvn package)");
        return launcher;
    }

    static Path onPath(String name) {
        return candidates(name)
                .findFirst()
                .orElseThrow(() -> new AssertionError("these tests need the program " + name));
    }

    private static Stream<Path> candidates(String name) {
        return Stream.of((System.getenv("PATH") + ":/usr/sbin:/sbin").split(":", -1))
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable);
    }

    /// Every file of the data, configuration and working directories with owner, mode, times and content: any write
    /// or chown in between makes a difference, even one that changes nothing.
    List<String> tree() {
        return Stream.of(data(), config(), work())
                .filter(Files::exists)
                .flatMap(top -> Unchecked.tree(top).stream())
                .filter(file -> !file.equals(healthFile()))
                .map(file -> home.relativize(file) + " " + io(() -> facts(file)))
                .toList();
    }

    /// A running launcher creates it soon after Consul's start, and keeps rewriting it. So [#tree] leaves it out.
    void awaitHealthFile() {
        Eventually.until("the health file", () -> Files.exists(healthFile()));
    }

    private Path healthFile() {
        return data().resolve(".launcher-health");
    }

    private static String facts(Path file) throws IOException {
        Map<String, Object> attributes = Files.readAttributes(file, "unix:uid,gid,mode,ctime,size");
        return new TreeMap<>(attributes) + (Files.isRegularFile(file) ? Arrays.toString(Files.readAllBytes(file)) : "");
    }

    /// Owner and mode of a file, as `uid:gid mode`.
    static String ownerAndMode(Path file) {
        Map<String, Object> attributes = io(() -> Files.readAttributes(file, "unix:uid,gid,mode"));
        return attributes.get("uid") + ":" + attributes.get("gid") + " "
                + Integer.toOctalString((int) Objects.requireNonNull(attributes.get("mode")) & 07777);
    }

    static void chown(Path file, int uid, int gid) {
        io(() -> Files.setAttribute(file, "unix:uid", uid));
        io(() -> Files.setAttribute(file, "unix:gid", gid));
    }

    /// Gives the Consul directories of the scenario to a user and group.
    Scenario owned(int uid, int gid) {
        chown(data(), uid, gid);
        chown(config(), uid, gid);
        return this;
    }

    @Override
    public void close() {
        TestDirectory.endProcessesOf(home);
        generated().remove();
        Unchecked.delete(home);
    }

    /// What came of a start.
    ///
    /// @param launcherPid the process id of the launcher
    /// @param calls the recorders' calls, in order
    record Outcome(int exitCode, String stdout, String stderr, long launcherPid, List<Call> calls) {

        /// Shows that it ended with this exit code.
        Outcome exits(int expected) {
            assertEquals(expected, exitCode, this::toString);
            return this;
        }

        /// The one call of Consul, in a start that went well.
        Call consul() {
            List<Call> consul = exits(0).calls("consul");
            assertEquals(1, consul.size(), "Consul is called once by " + this);
            return consul.getFirst();
        }

        List<Call> calls(String name) {
            return calls.stream().filter(call -> call.name().equals(name)).toList();
        }

        /// The arguments that Consul got.
        List<String> argv() {
            return consul().arguments();
        }

        List<String> stderrLines() {
            return stderr.lines().toList();
        }

        /// The lines of stderr of this level.
        List<String> lines(String level) {
            return stderr.lines()
                    .filter(line -> line.contains("[" + level + "]"))
                    .toList();
        }

        /// Shows that one line of stderr has all these parts.
        Outcome assertTells(String... parts) {
            assertTrue(
                    stderr.lines().anyMatch(line -> Stream.of(parts).allMatch(line::contains)),
                    () -> "no line with " + List.of(parts) + " in " + this);
            return this;
        }

        /// As above, where that is the only error.
        void assertOneError(String... parts) {
            assertTells(parts);
            assertEquals(1, lines("ERROR").size(), this::toString);
        }

        /// Shows that stderr has the launcher's log lines and nothing of a Java program's innards.
        void assertSpeaksPlainly() {
            for (String line : stderrLines()) {
                assertTrue(line.matches("\\S+Z \\[(INFO|WARN|ERROR)] {1,2}launcher: .*"), () -> "a log line: " + line);
            }
            assertFalse(stderr.contains("Exception"), () -> "no exception in " + this);
            assertFalse(stderr.contains("\tat "), () -> "no stack trace in " + this);
        }

        @Override
        public String toString() {
            return "exit code " + exitCode + ", calls " + calls + "\n--- stdout ---\n" + stdout + "--- stderr ---\n"
                    + stderr + "---";
        }
    }
}

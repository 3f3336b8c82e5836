package consul.launcher.testkit;

import static consul.launcher.testkit.Unchecked.io;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The resolver of one instance on loopback, with the configuration that a `forward-dns.sh` writes. It forwards
/// `.consul` to the agent at its own address, and resolves no other name. It needs no root.
///
/// It is unbound, which `bin/lib/fetch/unbound` provides.
public final class Resolver implements AutoCloseable {

    private static final int PORT = 8653;

    /// The settings of unbound that name the instance's address, user and upstream resolvers.
    private static final List<String> OF_THE_INSTANCE = List.of("interface:", "username:", "include:");

    private static final Pattern OPTIONAL_SETTING = Pattern.compile("(?m)^ +set_if_known (\\S+) (\\S+)$");

    private final InetSocketAddress address;
    private final Running program;

    private Resolver(String address, Running program) {
        this.address = new InetSocketAddress(InetAddress.ofLiteral(address), PORT);
        this.program = program;
    }

    /// Returns when it listens.
    ///
    /// @param address the agent's address, on loopback
    /// @param directory gets the configuration and `resolver.log`
    public static Resolver start(Path script, String address, Path directory) {
        return start(List.of(), script, address, directory);
    }

    /// @param enter the words that lead into the instance's network namespace
    public static Resolver start(List<String> enter, Path script, String address, Path directory) {
        String text = io(() -> Files.readString(script));
        Path file =
                io(() -> Files.createDirectories(directory)).toAbsolutePath().resolve("resolver.conf");
        Path log = file.resolveSibling("resolver.log");
        io(() -> Files.deleteIfExists(log));

        Running program = unbound(enter, text, address, file).to(log).start();
        try {
            Eventually.until(
                    () -> "the resolver's start: " + Unchecked.read(log),
                    () -> Unchecked.read(log).contains("start of service"));
        } catch (AssertionError e) {
            program.close();
            throw e;
        }
        return new Resolver(address, program);
    }

    private static Command unbound(List<String> enter, String script, String address, Path file) {
        String settings = settings(script).replace("127.0.0.1@", address + "@");
        // Without a zone for all other names, unbound would ask the internet's root servers. Port 1 is closed.
        String here = """
                server:
                    interface: %1$s@%2$d
                    username: ""
                forward-zone:
                    name: "."
                    forward-addr: %1$s@1
                """.formatted(address, PORT);
        String unbound = fetchUnbound();
        io(() -> Files.writeString(file, settings + optionalSettings(script, unbound) + here));
        return Command.of(enter, unbound, "-dd", "-p", "-c", file);
    }

    /// Synchronized, since the first call may run apt, which refuses to run twice at once.
    public static synchronized String fetchUnbound() {
        return Command.of("bin/lib/fetch/unbound")
                .allowingDownloads()
                .run()
                .exits(0)
                .stdout()
                .strip();
    }

    /// The settings that the script's `set_if_known` adds for this unbound.
    private static String optionalSettings(String script, String unbound) {
        return OPTIONAL_SETTING
                .matcher(script)
                .results()
                .filter(setting -> hasOption(unbound, setting.group(1)))
                .map(setting -> "server:\n    %s: %s\n".formatted(setting.group(1), setting.group(2)))
                .collect(Collectors.joining());
    }

    private static boolean hasOption(String unbound, String option) {
        Command check = Command.of(unbound + "-checkconf", "-o", option, "/dev/null");
        return check.run().exitCode() == 0;
    }

    /// The script's here-document with unbound's settings, without those of the instance.
    private static String settings(String script) {
        return script.lines()
                .dropWhile(line -> !line.startsWith("server:"))
                .takeWhile(line -> !line.equals("END"))
                .filter(line -> OF_THE_INSTANCE.stream().noneMatch(line.strip()::startsWith))
                .collect(Collectors.joining("\n", "", "\n"));
    }

    /// Where it answers, by UDP and TCP.
    public InetSocketAddress address() {
        return address;
    }

    @Override
    public void close() {
        program.close();
    }
}

package consul.launcher.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.mockec2.Ec2Mock;
import consul.launcher.mockec2.Options;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Recorder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What makes a start slow, counted instead of timed: the machine that runs this may be busy. `bin/bench start` tells
/// what it comes to.
final class StartCountsProcessIT {

    private static final String ADDRESS = "127.0.43.2";

    /// A start sets up about 1,800 classes before Consul runs; each is code that runs for the first time, interpreted.
    private static final int MAX_CLASSES = 2500;

    /// The JDK's that are not in the cache: its own events, and what the training had no use for.
    private static final int MAX_JDK_CLASSES = 10;

    private static final Map<String, String> LOCAL =
            Map.of("CONSUL_LOCAL_CONFIG", "{\"ports\": {\"grpc\": 8502}, \"acl\": {\"enabled\": true}}");

    @TempDir
    Path home;

    @AutoClose
    private final Ec2Mock ec2 = Ec2Mock.start(Options.loopback("id=i-0123456789abcdef0,address=" + ADDRESS));

    @Test
    void setsUpFewClassesBeforeConsulIsStarted() throws IOException {
        Path log = start("supervise", Map.of());
        List<String> before = setUpBefore("consul/launcher/host/process/Child", log);
        assertTrue(before.contains("consul/launcher/cli/Main"), before::toString);
        assertTrue(before.size() <= MAX_CLASSES, () -> before.size() + " classes: " + before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"EC2", "ECS", "a local configuration"})
    void takesEveryClassOutOfTheCache(String how) throws IOException {
        Path log = start(
                "exec",
                switch (how) {
                    case "ECS" -> inEcs();
                    case "EC2" -> Map.of();
                    default -> LOCAL;
                });

        List<String> others;
        try (Stream<String> lines = Files.lines(log)) {
            // The JDK makes those with $$ or LambdaForm in their names when a switch or a call first runs.
            others = lines.filter(line -> line.contains(" source: "))
                    .filter(line -> !line.contains("shared objects file") && !line.contains("$$"))
                    .filter(line -> !line.contains("LambdaForm$"))
                    .toList();
        }
        assertEquals(
                List.of(),
                others.stream().filter(line -> !line.contains(" source: jrt:/")).toList());
        assertTrue(others.size() <= MAX_JDK_CLASSES, others::toString);
    }

    /// The watch opens while Consul starts, and on a busy machine both compete for the processors.
    @Test
    void hasTheClassesOfTheWatchInTheCache() throws IOException {
        // The JVM loads all classes of its cache, also in exec mode.
        String log = Files.readString(start("exec", Map.of()));

        for (String name : List.of("watch.PollLoop", "watch.HealthLoop", "agent.api.ConsulClient")) {
            assertTrue(log.contains("consul.launcher." + name + " source: shared objects file"), name);
        }
    }

    /// Exec mode is for limits under which the JVM's work and a Consul may not fit side by side.
    @Test
    void startsNoThreadForConsulsVersionInExecMode() throws IOException {
        List<String> all = setUp(start("exec", Map.of()));

        assertTrue(all.contains("consul/launcher/agent/version/ConsulVersion"), all::toString);
        assertFalse(all.contains("consul/launcher/start/plan/VersionPrefetch"));
    }

    @Test
    void asksTheTaskAndTheInstanceOnce() {
        Map<String, String> variables = new HashMap<>(inEcs());
        // A second attempt, made because this machine is busy, would count too.
        variables.put("AWS_METADATA_SERVICE_TIMEOUT", "60");
        start("exec", variables);

        assertEquals(
                List.of("GET /ecs/t/task", "PUT /latest/api/token", "GET /latest/dynamic/instance-identity/document"),
                ec2.calls().stream()
                        .map(call -> call.method() + " " + call.path())
                        .toList());
    }

    private Map<String, String> inEcs() {
        ec2.command("task", "id=t,network=host");
        return Map.of("ECS_CONTAINER_METADATA_URI_V4", ec2.endpoint(ADDRESS) + "/ecs/t");
    }

    /// Of a server, as in an image of its own.
    ///
    /// @return what the JVM logs of its classes
    private Path start(String mode, Map<String, String> variables) {
        Path log = home.resolve("jvm.log");
        Recorder programs = Recorder.in(home);
        programs.install("consul");
        Command.launcher("run", "agent")
                .before(programs.bin())
                // The only variable that outranks the starter's own options.
                .with(
                        "CONSUL_LAUNCHER_JVM_OPTIONS",
                        "-Xlog:class+init=info,class+load=info:file=" + log + "::filecount=0")
                .with("AWS_EC2_METADATA_SERVICE_ENDPOINT", ec2.endpoint(ADDRESS))
                .with("CONSUL_LAUNCHER_MODE", mode)
                .with("CONSUL_DISABLE_PERM_MGMT", "")
                .with("CONSUL_DATA_DIR", home)
                .with("CONSUL_CONFIG_DIR", home)
                .with("CONSUL_SERVER", "true")
                .with("BOOTSTRAP_EXPECT", "3")
                .with("TAG_KEY", "role")
                .with("TAG_VALUE", "consul")
                .with(variables)
                .run()
                .exits(0);
        assertTrue(programs.calls("consul").stream()
                .anyMatch(call -> call.arguments().contains("-node=i-0123456789abcdef0")));
        return log;
    }

    /// The classes that the JVM initialised, in order.
    private static List<String> setUp(Path log) throws IOException {
        return Pattern.compile("Initializing '([^']+)'")
                .matcher(Files.readString(log))
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    private static List<String> setUpBefore(String last, Path log) throws IOException {
        List<String> classes = setUp(log);
        assertTrue(classes.contains(last), () -> last + " is not among " + classes);
        return classes.subList(0, classes.indexOf(last));
    }
}

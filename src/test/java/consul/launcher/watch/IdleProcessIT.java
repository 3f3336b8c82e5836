package consul.launcher.watch;

import static consul.launcher.testkit.Unchecked.list;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.mockec2.Api;
import consul.launcher.mockec2.Ec2Mock;
import consul.launcher.mockec2.Options;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.MockServers;
import consul.launcher.testkit.Recorder;
import consul.launcher.testkit.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import mockwebserver3.MockWebServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What an idle launcher beside a healthy agent has loaded and runs, counted: what makes it larger or wakes it up
/// more often shows here first.
final class IdleProcessIT {

    /// The JVM's own, whose number is its options' affair.
    private static final Set<String> OF_THE_JVM = Set.of(
            "VM Thread",
            "VM Periodic Tas",
            "Signal Dispatch",
            "Service Thread",
            "Notification Th",
            "Finalizer",
            "Reference Handl",
            "Common-Cleaner",
            "C1 CompilerThre",
            "Monitor Deflati",
            "Native Heap Tri");

    /// For timeouts and for the connection pool. They end after a minute without a request.
    private static final Set<String> OF_OKHTTP = Set.of("Okio Watchdog", "OkHttp TaskRunn");

    @TempDir
    Path home;

    /// `java` is the first thread and the one of `main`; the reapers wait for Consul and its watchdog.
    @ParameterizedTest
    @CsvSource({
        "agent -node=n -advertise=127.0.0.1, health watch",
        "agent -server -bootstrap-expect=1 -node=n -advertise=127.0.0.1, disk health watch"
    })
    void runsOneThreadEachForItsHealthAServersDiskAndAllOtherWatches(String command, String watches)
            throws IOException {
        Stream<String> others = Stream.of("child-exit", "java", "java", "process reaper", "process reaper");
        List<String> expected =
                Stream.concat(others, Stream.of(watches.split(" "))).sorted().toList();
        besideAnIdle(
                command,
                home.resolve("classes.log"),
                pid -> Eventually.until(
                        () -> "only these threads, not " + threads(pid),
                        () -> threads(pid).equals(expected)));
    }

    /// Without hooks configured, a server's launcher asks no AWS API and needs no permission for one.
    @Test
    void knowsNothingOfLifecycleHooksUnlessThereAreSome() throws IOException {
        Path classes = home.resolve("classes.log");
        besideAnIdle("agent -server -bootstrap-expect=1 -node=n -advertise=127.0.0.1", classes, _ -> {
            List<String> loaded = Files.readAllLines(classes);
            assertTrue(loaded.stream().anyMatch(line -> line.contains("watch.AgentWatch ")), loaded::toString);
            assertEquals(
                    List.of(),
                    loaded.stream()
                            .filter(line -> Stream.of("HookTask", "HookPolicy", "AutoScaling", "awssdk")
                                    .anyMatch(line::contains))
                            .toList());
        });
    }

    private interface Look {
        void at(long pid) throws IOException;
    }

    /// Runs a launcher with an agent that is well, looks at it after some of its own looks, and stops it.
    private void besideAnIdle(String command, Path classes, Look look) throws IOException {
        Recorder programs = Recorder.in(home);
        programs.install("consul");
        programs.waitsForSignals("consul");
        try (MockWebServer agent = MockServers.start(_ -> MockServers.reply(200, "\"10.0.0.1:8300\""));
                Ec2Mock ec2 = Ec2Mock.start(Options.loopback("id=i-0123456789abcdef0,address=127.0.43.2"))) {
            Command launcher = Command.launcher("run", command.split(" "))
                    .before(programs.bin())
                    // With the cache all of its classes are loaded at once, needed or not.
                    .with(
                            "CONSUL_LAUNCHER_JVM_OPTIONS",
                            "-XX:AOTMode=off -Xlog:class+load:file=" + classes + "::filecount=0")
                    .with("CONSUL_METADATA", "ec2")
                    .with("AWS_METADATA_SERVICE_TIMEOUT", "20")
                    .with("CONSUL_QUORUM_RECOVERY", "off")
                    .with("AWS_EC2_METADATA_SERVICE_ENDPOINT", ec2.endpoint("127.0.43.2"))
                    .with("CONSUL_HTTP_ADDR", "127.0.0.1:" + agent.getPort())
                    .with("CONSUL_DISABLE_PERM_MGMT", "")
                    .with("CONSUL_DATA_DIR", home)
                    .with("CONSUL_CONFIG_DIR", home)
                    // The launcher as the process that is started.
                    .with("CONSUL_LAUNCHER_INIT", "none");
            try (Running running = launcher.start()) {
                Recorder.Call consul = programs.awaitReady("consul", running);
                Eventually.until("some looks", Duration.ofMinutes(2), () -> agent.getRequestCount() >= 4);
                look.at(running.pid());
                assertEquals(0, ec2.calls(Api.EC2) + ec2.calls(Api.AUTOSCALING));
                consul.end(0);
                running.await().exits(0);
            }
        }
    }

    private static List<String> threads(long pid) {
        return list(Path.of("/proc", Long.toString(pid), "task")).stream()
                .map(IdleProcessIT::name)
                .filter(name -> !OF_THE_JVM.contains(name) && !OF_OKHTTP.contains(name))
                .sorted()
                .toList();
    }

    private static String name(Path task) {
        try {
            return Files.readString(task.resolve("comm")).strip();
        } catch (IOException e) {
            return "gone";
        }
    }
}

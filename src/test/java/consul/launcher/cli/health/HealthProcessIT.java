package consul.launcher.cli.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.time.Timed;
import consul.launcher.host.process.ProcessIdentity;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.Running;
import consul.launcher.watch.health.AgentCondition;
import consul.launcher.watch.health.HealthCheck;
import consul.launcher.watch.health.HealthFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `health` by the answer that a launcher keeps. This JVM stands for that launcher, and there is no Java to start.
final class HealthProcessIT {

    private static final ProcessIdentity SELF =
            ProcessIdentity.of(Path.of("/proc/self")).orElseThrow();

    @TempDir
    private Path data;

    @Test
    void passesWithoutAJvm() throws IOException {
        keep("pass", SELF, 20);

        assertEquals(new Running.Finished(0, "", ""), health());
    }

    @Test
    void failsWithoutAJvm() throws IOException {
        keep("fail", SELF, 20);

        assertEquals(new Running.Finished(1, "not healthy: why\n", ""), health());
    }

    @Test
    void doesNotAnswerFromAHugeFile() throws IOException {
        String text = "fail %s %s true WORKING 0\n%s\n".formatted(SELF.pid(), SELF.startTicks(), "x".repeat(1 << 20));
        Files.writeString(data.resolve(HealthFile.NAME), text);

        assertStartsJvm();
    }

    @Test
    void answersAgainOnceTheLauncherHasReplacedAHugeFile() throws IOException {
        Files.writeString(data.resolve(HealthFile.NAME), "x".repeat(1 << 20));
        Instant now = Instant.now();

        new HealthFile(data, SELF).publish(new HealthCheck(true, new Timed<>(AgentCondition.WORKING, now)), now);

        assertEquals(256, Files.size(data.resolve(HealthFile.NAME)));
        health().exits(0);
    }

    @Test
    void ignoresTheAnswerOfAnotherContainersLauncherWithTheSameProcessId() throws IOException {
        keep("pass", new ProcessIdentity(SELF.pid(), "1" + SELF.startTicks()), 0);

        assertStartsJvm();
    }

    @Test
    void ignoresTheAnswerOfALauncherThatNobodyHasReaped() throws IOException {
        try (Running parent =
                Command.of("sh", "-c", "sleep 600 & echo $!; exec sleep 600").start()) {
            Eventually.until("its child", () -> parent.stdoutSoFar().endsWith("\n"));
            String pid = parent.stdoutSoFar().strip();
            ProcessIdentity child = ProcessIdentity.of(Path.of("/proc", pid)).orElseThrow();
            keep("pass", child, 0);
            health().exits(0);

            Running.send("KILL", pid);
            Eventually.until("its end", () -> !child.isAlive(Path.of("/proc")));

            assertStartsJvm();
        }
    }

    @ParameterizedTest
    @CsvSource({"pass, 61", "ask, 0"})
    void ignoresAnOldAnswerAndAStateWithoutOne(String answer, int age) throws IOException {
        keep(answer, SELF, age);

        assertStartsJvm();
    }

    private void keep(String answer, ProcessIdentity owner, int age) throws IOException {
        String text = "%s %s %s true WORKING 0\nnot healthy: why\n".formatted(answer, owner.pid(), owner.startTicks());
        Path file = Files.writeString(data.resolve(HealthFile.NAME), text);
        Files.setLastModifiedTime(file, FileTime.from(Instant.now().minusSeconds(age)));
    }

    private Running.Finished health() {
        return Command.launcher("health")
                .with("CONSUL_DATA_DIR", data)
                .with("CONSUL_LAUNCHER_HOME", data)
                .with("JAVA_HOME", data)
                .run();
    }

    private void assertStartsJvm() {
        Running.Finished finished = health().exits(127);

        assertTrue(finished.stderr().contains("bin/java"), finished::toString);
    }
}

package consul.launcher.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.Command;
import consul.launcher.testkit.Running;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// How the launcher's JVM starts: with an AOT cache, which is most of its speed and a danger if it belongs to another
/// jar, and with the options of `jvm.options`, which every JVM from 25 on has to take.
final class JvmProcessIT {

    @TempDir
    Path home;

    @Test
    void takesTheCacheAndEveryOption() {
        // "on" ends a JVM whose cache is refused.
        Running.Finished version =
                version(Command.LAUNCHER, "-XX:AOTMode=on -XX:-IgnoreUnrecognizedVMOptions -Xlog:class+load:stdout");

        assertTrue(
                version.stdout()
                        .lines()
                        .anyMatch(line -> line.endsWith("consul.launcher.cli.Main source: shared objects file")),
                version::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"run agent -dev", "run version", "status"})
    void saysHowToGetJavaWhereThereIsNone(String command) throws IOException {
        Files.createFile(home.resolve("consul-launcher.jar"));

        Running.Finished refused = Command.launcher(List.of(command.split(" ")))
                .with("CONSUL_LAUNCHER_HOME", home)
                .with("JAVA_HOME", home)
                .run();

        String message = refused.exits(127).stderr();
        assertTrue(message.matches("\\S+ \\[ERROR] launcher: there is no Java .*Dockerfile.base.*\n"), message);
    }

    @Test
    void givesTheOperatorACacheWithTheAwsSdk() {
        Running.Finished listed = Command.launcher("snapshot", "list")
                .with("CONSUL_SNAPSHOT_URL", "s3://bucket")
                .with("AWS_ENDPOINT_URL", "http://127.0.0.1:1")
                .with("AWS_EC2_METADATA_DISABLED", "true")
                .with(
                        "CONSUL_LAUNCHER_JVM_OPTIONS",
                        "-XX:AOTMode=on -XX:-IgnoreUnrecognizedVMOptions -Xlog:class+load:stdout")
                .run();

        assertTrue(listed.stdout().contains(".DefaultS3Client source: shared objects file"), listed::stderr);
        assertTrue(listed.stderr().contains("no credentials for the S3 API"), listed::stderr);
    }

    @ParameterizedTest
    @ValueSource(strings = {"operate", "status", "doctor", "snapshot", "recovery", "plan", "health", "ready", "wait"})
    void makesACommandTheFirstToBeKilledForMemoryAndLeavesItsPipesAlone(String command) throws IOException {
        assertEquals("1000\ninput\n", oomScoreAndInputOfJvm(command));
    }

    @Test
    void leavesTheOomScoreThatConsulInheritsAlone() throws IOException {
        String own = Files.readString(Path.of("/proc/self/oom_score_adj"));

        assertEquals(own + "input\n", oomScoreAndInputOfJvm("run agent"));
    }

    private String oomScoreAndInputOfJvm(String command) throws IOException {
        Path java = Files.createDirectories(home.resolve("runtime/bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\ncat /proc/$$/oom_score_adj -\n");
        assertTrue(java.toFile().setExecutable(true));
        Files.createFile(home.resolve("consul-launcher.jar"));

        return Command.of("sh", "-c", "echo input | \"$0\" " + command, Command.LAUNCHER.resolve("consul-launcher"))
                .with("CONSUL_LAUNCHER_HOME", home)
                .run()
                .exits(0)
                .stdout();
    }

    @Test
    void keepsTheAwsSdkOffTheLaunchersClassPath() {
        String settings = version(Command.LAUNCHER, "-XshowSettings:properties").stderr();

        assertTrue(settings.contains("/okhttp-jvm-"), settings);
        assertFalse(settings.contains("/sdk-core-"), settings);
    }

    @Test
    void startsWithoutACacheAndWithoutAnOptionThatALaterJvmLacks() throws IOException {
        Path copy = copyOfTheLauncher();
        Running.Finished expected = version(Command.LAUNCHER, "").exits(0);
        Files.writeString(copy.resolve("consul-launcher.aot"), "not a cache");
        assertEquals(expected.stdout(), version(copy, "").stdout());

        Files.delete(copy.resolve("consul-launcher.aot"));
        Files.writeString(copy.resolve("jvm.options"), "-XX:-NoSuchOption\n", StandardOpenOption.APPEND);

        assertEquals(expected, version(copy, ""));
    }

    @Test
    void logsInConsulsFormWhateverTheTimeZoneAndTheLocale() {
        String log = Command.launcher("nothing")
                .with("TZ", "Asia/Tokyo")
                .with("LC_ALL", "C")
                .run()
                .exits(64)
                .stderr();

        String time = "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{3}Z";
        assertTrue(log.matches(time + " \\[ERROR] launcher: unknown command '.*: consul-launcher run agent …\n"), log);
    }

    @Test
    void neverRunsTheCodeOfAnEarlierJar() throws IOException {
        Path copy = copyOfTheLauncher();
        Path source = Files.writeString(home.resolve("Main.java"), """
                package consul.launcher.cli;

                public final class Main {
                    public static void main(String[] args) {
                        System.out.println("the new code");
                    }
                }
                """);
        assertEquals(
                0,
                ToolProvider.getSystemJavaCompiler().run(null, null, null, "-d", home.toString(), source.toString()));
        String main = "consul/launcher/cli/Main.class";
        try (FileSystem zip = FileSystems.newFileSystem(copy.resolve("consul-launcher.jar"))) {
            Files.copy(home.resolve(main), zip.getPath(main), StandardCopyOption.REPLACE_EXISTING);
        }

        assertEquals("the new code\n", version(copy, "").stdout());
    }

    /// The JVM's minimum is what a thread needs itself, 72 KiB on arm64, and its red, yellow, reserved and shadow
    /// zone, by default of 4, 8, 4 and 80 KiB, each rounded up to whole pages. With pages of 64 KiB that is
    /// 72 + 64 + 64 + 64 + 128 = 392, in whole pages 448.
    ///
    /// A cache of an earlier build may hold machine code of another CPU.
    @Test
    void leavesRoomForTheGuardZonesOfLargePagesAndTakesNoMachineCodeFromACache() {
        String flags = version(Command.LAUNCHER, "-XX:+PrintFlagsFinal").stdout();

        int kilobytes = Integer.parseInt(
                flags.replaceFirst("(?s).* ThreadStackSize +=", "").strip().split("\\s", 2)[0]);
        assertTrue(kilobytes >= 448, () -> kilobytes + " KiB");
        assertTrue(flags.matches("(?s).*\\bAOTAdapterCaching += false\\b.*"), flags);
        assertTrue(flags.matches("(?s).*\\bAOTStubCaching += false\\b.*"), flags);
    }

    /// With the times of its files, as an image or a backup has them.
    private Path copyOfTheLauncher() {
        Path copy = home.resolve("launcher");
        Command.of("cp", "-a", Command.LAUNCHER, copy).run().exits(0);
        return copy;
    }

    /// @param options that outrank those of `jvm.options`
    private static Running.Finished version(Path launcher, String options) {
        return Command.of(launcher.resolve("consul-launcher"), "version")
                .with("CONSUL_LAUNCHER_JVM_OPTIONS", options)
                .run();
    }
}

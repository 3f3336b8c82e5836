package consul.launcher.build;

import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.contract.NeedsRoot;
import consul.launcher.testkit.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `pom.xml` as contributors use it, also on other machines, in a project without the launcher's sources.
@Tag("slow")
final class MavenProcessIT {

    private static final String JDK = System.getProperty("java.home");
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    @TempDir
    private Path project;

    @BeforeEach
    void copyThePom() {
        Command.of("cp", "-r", "pom.xml", ".mvn", project).run().exits(0);
    }

    @Test
    @NeedsRoot
    void leavesTheTestsOutWithoutProcAndSaysSo() throws IOException {
        Files.createDirectories(project.resolve("target/classes"));
        Path tests = Files.createDirectories(project.resolve("src/test/java"));
        Files.writeString(tests.resolve("ProcTest.java"), """
                class ProcTest {
                    @org.junit.jupiter.api.Test
                    void readsProc() throws Exception {
                        new java.io.FileReader("/proc/self/status").close();
                    }
                }
                """);
        Command withoutProc = Command.of("unshare", "--mount", "sh", "-c", "mount -t tmpfs none /proc && mvn -B test");

        // Without /proc, the dynamic linker can't find the JVM's libraries by itself.
        String log = run(withoutProc.with("LD_LIBRARY_PATH", JDK + "/lib"));

        assertTrue(log.contains("The tests need Linux"), log);
    }

    @Test
    void runsANamedTestWhateverItsTag() throws IOException {
        Files.createDirectories(project.resolve("target/classes"));
        Path tests = Files.createDirectories(project.resolve("src/test/java"));
        Files.writeString(tests.resolve("SlowTest.java"), """
                class SlowTest {
                    @org.junit.jupiter.api.Test
                    @org.junit.jupiter.api.Tag("slow")
                    void passes() {}
                }
                """);

        String log = run(Command.of("mvn", "-B", "test", "-Dtest=SlowTest"));

        assertTrue(log.contains("Tests run: 1,"), log);
    }

    @Test
    void aFullBuildFindsTheChangedSignatureThatAQuickOneMisses() throws IOException {
        Path sources = Files.createDirectories(project.resolve("src/main/java"));
        Files.writeString(sources.resolve("Used.java"), "class Used { static int one() { return 1; } }");
        Files.writeString(sources.resolve("User.java"), "class User { int one = Used.one(); }");
        run(Command.of("mvn", "-B", "compile"));
        run(Command.of("mvn", "-B", "-Pquick", "compile"));
        Files.writeString(sources.resolve("Used.java"), "class Used { static int one(int n) { return n; } }");

        String quick = run(Command.of("mvn", "-B", "-Pquick", "compile"));
        String full = run(Command.of("mvn", "-B", "compile"), 1);

        assertTrue(quick.contains("Compiling 1 source file"), quick);
        assertTrue(full.contains("User.java"), full);
    }

    @Test
    void packagesNoClassesOfAQuickBuild() {
        String log = run(Command.of("mvn", "-B", "-Pquick", "package"), 1);

        assertTrue(log.contains("The classes of -Pquick can be outdated"), log);
    }

    private String run(Command maven) {
        return run(maven, 0);
    }

    private String run(Command maven, int exitCode) {
        return maven.in(project)
                .with("JAVA_HOME", JDK)
                .allowingDownloads()
                .run(PATIENCE)
                .exits(exitCode)
                .stdout();
    }
}

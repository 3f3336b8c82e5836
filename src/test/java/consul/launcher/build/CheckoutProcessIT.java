package consul.launcher.build;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.contract.Needs;
import consul.launcher.testkit.Command;
import consul.launcher.testkit.RealConsul;
import consul.launcher.testkit.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A checkout as a new contributor has it.
@Needs("git")
final class CheckoutProcessIT {

    @TempDir
    private Path home;

    @Test
    void keepsScriptsRunnableWhereGitConvertsLineEnds() {
        Command.of("git", "init", home).without("GIT_").run().exits(0);
        git("add", "bin");
        git("-c", "core.autocrlf=true", "checkout-index", "--all", "--prefix=" + home + "/");

        Command.of(home.resolve("bin/image"), "--help").run().exits(64);
    }

    /// Runs git on this checkout's files, with a repository of the test's own.
    private void git(Object... arguments) {
        Command.of("git", "--git-dir", home.resolve(".git"), "--work-tree=.", arguments)
                .without("GIT_")
                .run()
                .exits(0);
    }

    @Test
    void givesTestsTheConsulThatWasFetched() throws IOException {
        Path fetched = Files.createDirectories(home.resolve(".local/consul")).resolve("consul");
        assertTrue(Files.createFile(fetched).toFile().setExecutable(true));

        Running.Finished found = Command.java(PrintsConsul.class)
                .in(home)
                .without("CONSUL_BINARY")
                .with("PATH", home)
                .run();

        assertEquals(fetched.toRealPath() + "\n", found.exits(0).stdout());
    }

    static final class PrintsConsul {

        private PrintsConsul() {}

        public static void main(String[] args) {
            System.out.println(RealConsul.find().binary());
        }
    }
}

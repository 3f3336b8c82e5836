package consul.launcher.image;

import static consul.launcher.testkit.Unchecked.list;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.github.dockerjava.api.model.Capability;
import consul.launcher.contract.Needs;
import consul.launcher.testkit.Command;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.testcontainers.images.builder.ImageFromDockerfile;

/// The contract of `docker-entrypoint.sh`, all of it, where it counts: inside the image, with the image's own shell,
/// init, Java runtime and AOT cache.
@NeedsImage
@Tag("nightly")
@Order(1)
@Needs({"tini", "kill"})
final class ContractContainerIT {

    private static final String PACKAGE = "consul.launcher.contract";

    /// What JUnit's console launcher needs of this JVM's class path.
    private static final Pattern LIBRARY = Pattern.compile("(junit-|opentest4j-|apiguardian-api-|jspecify-).*\\.jar");

    /// Classes that need what no image has: the program `script`, and the page in docs.
    private static final Set<String> OUTSIDE = Set.of("TerminalProcessIT", "CompatibilityProcessIT");

    /// Programs of the tests that busybox lacks, or has with too few options. They come from this machine.
    private static final List<String> PROGRAMS =
            List.of("date", "env", "flock", "ip", "kill", "mount", "perl", "setpriv", "tini", "unshare");

    /// An idle machine needs two minutes.
    private static final Duration PATIENCE = Duration.ofMinutes(25);

    @TempDir
    private Path directory;

    @Test
    void holdsInsideTheImage() throws IOException {
        Path classes = Path.of("target/test-classes");
        // The tests make namespaces and mounts, and leave orphans to an init. Not `--privileged`, which an engine that
        // is itself in a container may not grant.
        try (Launched launched = Launched.start(
                imageWithTests(classes),
                Launched.host(host -> host.withCapAdd(Capability.SYS_ADMIN, Capability.NET_ADMIN)
                        .withSecurityOpts(List.of("seccomp=unconfined", "apparmor=unconfined"))
                        .withInit(true)),
                "execute",
                "--disable-banner",
                "--disable-ansi-colors",
                "--details=summary",
                "--exclude-tag=outside-the-image",
                "--include-classname=.*ProcessIT",
                "--exclude-classname=.*(" + String.join("|", OUTSIDE) + ")",
                "--select-package=" + PACKAGE,
                "--reports-dir=/tests/reports")) {
            Launched.Ended ended = launched.await(PATIENCE);

            assertEquals(0, ended.exitCode(), ended::toString);
            String report = launched.container()
                    .copyFileFromContainer(
                            "/tests/reports/TEST-junit-jupiter.xml",
                            file -> new String(file.readAllBytes(), StandardCharsets.UTF_8));
            assertFalse(report.contains("<skipped"), report);
            assertEquals(
                    classesOfTheContract(classes),
                    Pattern.compile("classname=\"([\\w.]+)\"")
                            .matcher(report)
                            .results()
                            .map(found -> found.group(1))
                            .collect(Collectors.toSet()));
        }
    }

    private String imageWithTests(Path classes) {
        Path programs = directory.resolve("programs.tar");
        Command.of("bin/lib/image/pack-programs", programs, PROGRAMS).run().exits(0);
        ImageFromDockerfile image = new ImageFromDockerfile(Images.LAUNCHER + "-contract", false)
                .withFileFromPath("Dockerfile", Path.of("src/test/image/Dockerfile"))
                .withFileFromPath("classes", classes)
                .withFileFromPath("programs.tar", programs)
                .withBuildImageCmdModifier(command -> command.withNetworkMode(Launched.NO_NETWORK))
                .withBuildArg("IMAGE", Images.LAUNCHER)
                .withBuildArg("JDK_IMAGE", Images.baseOf(Images.MOCK));
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                .map(Path::of)
                .filter(path -> LIBRARY.matcher(path.getFileName().toString()).matches())
                .forEach(library -> image.withFileFromPath("lib/" + library.getFileName(), library));
        return image.get();
    }

    /// The names of the classes that have to run.
    private static Set<String> classesOfTheContract(Path classes) {
        return list(classes.resolve(PACKAGE.replace('.', '/'))).stream()
                .map(file -> file.getFileName().toString())
                .filter(name -> name.endsWith("ProcessIT.class"))
                .map(name -> name.substring(0, name.length() - ".class".length()))
                .filter(name -> !OUTSIDE.contains(name))
                .map(name -> PACKAGE + "." + name)
                .collect(Collectors.toSet());
    }
}

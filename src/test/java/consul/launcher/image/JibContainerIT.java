package consul.launcher.image;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.Command;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Jib makes the same image, to the byte, from a copy of the sources, without a Docker engine, into a registry, and
/// for two architectures at once.
@NeedsImage
@Tag("nightly")
@Order(3)
final class JibContainerIT {

    /// What the image is made from.
    private static final List<String> SOURCES =
            List.of("pom.xml", ".mvn", "LICENSE", "Dockerfile.base", "bin", "src/main", "src/tools", "docs");

    /// How the registry's log names its port.
    private static final Pattern LISTENS = Pattern.compile("listening on 127\\.0\\.0\\.1:(\\d+)\\D");

    private static final Duration PATIENCE = Duration.ofMinutes(10);

    @TempDir
    Path directory;

    @Test
    void makesTheSameImageElsewhere() throws IOException, GeneralSecurityException {
        Path settings =
                Files.writeString(directory.resolve("registry.yaml"), """
                version: 0.1
                storage: {filesystem: {rootdirectory: %s}}
                http: {addr: "127.0.0.1:0"}
                """.formatted(directory.resolve("registry")));
        try (Running registry = Command.of(registry(), "serve", settings).start()) {
            String port = Eventually.value(
                    () -> "the registry: " + registry,
                    () -> LISTENS.matcher(registry.stderrSoFar())
                            .results()
                            .map(found -> found.group(1))
                            .findFirst());
            String name = "127.0.0.1:" + port + "/";
            String base = name + "base";
            String made = name + "launcher";
            run("docker", "tag", Images.RUNTIME, name + "mine");
            run("docker", "push", "--quiet", name + "mine");
            run("docker", "tag", emptyImageOfTheOtherArchitecture(), name + "other");
            run("docker", "push", "--quiet", name + "other");
            run("docker", "manifest", "create", "--insecure", base, name + "mine", name + "other");
            run("docker", "manifest", "push", "--insecure", "--purge", base);

            build(base, made);

            String manifest = run("docker", "manifest", "inspect", "--insecure", made);
            assertTrue(manifest.contains("\"amd64\"") && manifest.contains("\"arm64\""), manifest);
            run("docker", "pull", "--quiet", made);
            assertEquals(Images.id(Images.UNTRAINED), Images.id(made));
            run("docker", "image", "rm", made, name + "mine", name + "other");
        }
    }

    /// From Debian's package. Elsewhere it may be missing, but not where everything is to be tested.
    private static String registry() {
        Running.Finished found =
                Command.of("bin/lib/fetch/registry").allowingDownloads().run(PATIENCE);
        Assumptions.assumeTrue(found.exitCode() == 0 || "true".equals(System.getenv("CI")), found.stderr());
        return found.exits(0).stdout().strip();
    }

    /// Nothing for the other architecture can be run here, so its base has one empty layer.
    private String emptyImageOfTheOtherArchitecture() throws IOException, GeneralSecurityException {
        String name = Images.LAUNCHER + "-empty";
        String other = Images.architecture(Images.RUNTIME).equals("amd64") ? "arm64" : "amd64";
        byte[] layer = new byte[10240];
        String digest =
                HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(layer));
        Files.write(directory.resolve("layer.tar"), layer);
        Files.writeString(directory.resolve("config.json"), """
                {"architecture": "%s", "os": "linux", "config": {},
                 "rootfs": {"type": "layers", "diff_ids": ["sha256:%s"]}}
                """.formatted(other, digest));
        Files.writeString(directory.resolve("manifest.json"), """
                [{"Config": "config.json", "RepoTags": ["%s:latest"], "Layers": ["layer.tar"]}]
                """.formatted(name));
        Path image = directory.resolve("empty.tar");
        run("tar", "-C", directory, "-cf", image, "layer.tar", "config.json", "manifest.json");
        run("docker", "load", "--input", image);
        return name;
    }

    private void build(String base, String made) throws IOException {
        Path copy = directory.resolve("copy");
        for (String source : SOURCES) {
            Files.createDirectories(copy.resolve(source).getParent());
            run("cp", "-a", source, copy.resolve(source));
        }
        String[] maven = "mvn --batch-mode --quiet -Pmulti-arch -Dmaven.test.skip package jib:build".split(" ");
        Command.of(
                        maven,
                        "-Djib.allowInsecureRegistries=true",
                        "-Dimage.revision=" + Images.label(Images.UNTRAINED, "org.opencontainers.image.revision"),
                        "-Dimage.base=" + base,
                        "-Dimage.name=" + made)
                .in(copy)
                .allowingDownloads()
                .with("DOCKER_HOST", "unix:///nowhere.sock")
                .run(PATIENCE)
                .exits(0);
    }

    private static String run(Object... command) {
        return Command.of(command).allowingDownloads().run(PATIENCE).exits(0).stdout();
    }
}

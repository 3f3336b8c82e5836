package consul.launcher.build;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.Command;
import consul.launcher.testkit.Running;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `bin/release` and `bin/image` in a copy of the scripts. Docker and Maven are scripts that record their arguments.
final class ReleaseProcessIT {

    /// An engine whose images are all for amd64.
    private static final String RECORDS_PLATFORM = """
            echo "$1 ${DOCKER_DEFAULT_PLATFORM:-native}" >>calls
            case $1 in save) touch "$3";; create) echo made;; image) echo linux/amd64;; esac""";

    @TempDir
    private Path copy;

    @BeforeEach
    void copyTheScripts() throws IOException {
        Command.of("cp", "-r", "bin", "Dockerfile.base", "LICENSE", ".mvn", "docs", copy)
                .run()
                .exits(0);
        Files.createDirectories(copy.resolve("src/main"));
        Files.writeString(copy.resolve("pom.xml"), "<version>1.2.3</version>\n");
        script("build", "mkdir -p target/launcher; touch target/launcher/consul-launcher.jar target/bom.json");
        script("docker", "echo \"docker $*\" >>calls; case $1 in save) touch \"$3\";; create) echo made;; esac");
        script("mvn", "echo \"local mvn $*\" >>calls; touch target/jib-image.tar");
        script("lib/build/archive", "touch $4/consul-launcher-$3.tar.gz");
        script("lib/image/prove-image", "");
        script("git", "");
    }

    @ParameterizedTest
    @CsvSource({
        "--quiet, consul-launcher:1.2.3, consul-launcher-base",
        "--quiet --tag mine, mine, mine-base",
        "--tag example.test:5000/consul:7 --quiet, example.test:5000/consul:7, example.test:5000/consul-base",
        "--tag example.test:5000/consul --quiet, example.test:5000/consul, example.test:5000/consul-base"
    })
    void packsTheBaseThatItHasJustBuilt(String options, String image, String base) throws IOException {
        run("release", options).exits(0);

        String calls = Files.readString(copy.resolve("calls"));
        assertTrue(calls.contains("-t " + base + " "), calls);
        assertTrue(calls.contains("save --output target/base.tar " + base), calls);
        assertTrue(calls.contains("base.tar -Dimage.name=" + image + " "), calls);
    }

    @Test
    void releasesWithoutDocker() throws IOException {
        run("release", "--no-image").exits(0);

        String sums = Files.readString(copy.resolve("target/release/SHA256SUMS"));
        assertTrue(sums.contains("consul-launcher-1.2.3.tar.gz"), sums);
        assertTrue(sums.contains("consul-launcher-1.2.3-sbom.json"), sums);
        assertFalse(Files.readString(copy.resolve("calls")).contains("docker"));
    }

    @Test
    void saysThatJibNeedsABaseWithJavaWhereDockerIsMissing() throws IOException {
        script("docker", "exit 1");

        String message = run("image", "--quiet").exits(1).stderr();

        assertTrue(message.contains("jib:buildTar -Dimage.base="), message);
        assertTrue(message.contains("Dockerfile.base"), message);
    }

    @Test
    void runsJibInAContainerWhereTheJdkIsMissing() throws IOException {
        Files.writeString(copy.resolve("bin/lib/common.sh"), "find_jdk25() { false; }\n", StandardOpenOption.APPEND);

        run("image", "--quiet").exits(0);

        String calls = Files.readString(copy.resolve("calls"));
        assertTrue(calls.contains("package jib:buildTar"), calls);
        assertTrue(calls.contains("docker load"), calls);
        assertFalse(calls.contains("local mvn"), calls);
    }

    @Test
    void findsMavensSettingsFromTheCallersDirectory() throws IOException {
        String refusal = run("image", "--maven-settings mine.xml").exits(1).stderr();
        assertTrue(refusal.contains("src/mine.xml', which is no readable file"), refusal);
        Files.writeString(copy.resolve("src/mine.xml"), "<settings/>");

        run("image", "--quiet --maven-settings mine.xml").exits(0);

        assertTrue(Files.readString(copy.resolve("calls")).contains("--settings /build/settings.xml"));
    }

    @Test
    void removesTheContainerOfAFailedBuild() throws IOException {
        script("docker", "echo \"$*\" >>calls; case $1 in create) echo made;; start) echo broken; exit 1;; esac");

        String message = run("image", "--in-docker").exits(1).stderr();

        assertTrue(message.contains("broken"), message);
        assertTrue(Files.readString(copy.resolve("calls")).endsWith("rm --force --volumes made\n"));
    }

    @Test
    void givesNoNameToAnImageThatFailsItsTrial() throws IOException {
        script("lib/image/prove-image", "echo fails at the step HUP; exit 1");

        String message = run("image", "--quiet --tag mine").exits(1).stderr();

        assertTrue(message.contains("fails at the step HUP"), message);
        String calls = Files.readString(copy.resolve("calls"));
        assertFalse(calls.contains("docker tag") || calls.contains("-t mine "), calls);
    }

    @Test
    void buildsTheImageForTheNamedPlatformAndRunsMavenOnTheEnginesOwn() throws IOException {
        script("docker", RECORDS_PLATFORM);

        run("image", "--quiet --in-docker --platform linux/amd64").exits(0);

        List<String> calls = Files.readAllLines(copy.resolve("calls"));
        assertTrue(
                calls.containsAll(List.of("build linux/amd64", "create native", "tag linux/amd64")), calls.toString());
        assertFalse(calls.contains("build native"), calls.toString());
    }

    @Test
    void refusesABaseOfAnotherPlatform() throws IOException {
        script("docker", RECORDS_PLATFORM);

        String message = run("image", "--quiet --platform linux/arm64").exits(1).stderr();

        assertTrue(message.contains("is for linux/amd64, not for linux/arm64"), message);
    }

    private Running.Finished run(String script, String options) {
        return Command.of(copy.resolve("bin/" + script), List.of(options.split(" ")))
                .in(copy.resolve("src"))
                .before(copy.resolve("bin"))
                .with("JAVA_HOME", System.getProperty("java.home"))
                .run();
    }

    private void script(String name, String text) throws IOException {
        Path file = Files.writeString(copy.resolve("bin/" + name), "#!/bin/sh\n" + text + "\n");
        assertTrue(file.toFile().setExecutable(true));
    }
}

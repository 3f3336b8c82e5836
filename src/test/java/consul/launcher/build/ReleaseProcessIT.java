package consul.launcher.build;

import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.testkit.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// `bin/release` and `bin/image` in a copy of the scripts. Docker and Maven are scripts that record their arguments.
final class ReleaseProcessIT {

    @TempDir
    private Path copy;

    @ParameterizedTest
    @CsvSource({
        "--quiet, consul-launcher:1.2.3, consul-launcher-base",
        "--quiet --tag mine, mine, mine-base",
        "--tag example.test:5000/consul:7 --quiet, example.test:5000/consul:7, example.test:5000/consul-base",
        "--tag example.test:5000/consul --quiet, example.test:5000/consul, example.test:5000/consul-base"
    })
    void packsTheBaseThatItHasJustBuilt(String options, String image, String base) throws IOException {
        Command.of("cp", "-r", "bin", "Dockerfile.base", copy).run().exits(0);
        Files.writeString(copy.resolve("pom.xml"), "<version>1.2.3</version>\n");
        script("build", "mkdir -p target/launcher; touch target/launcher/consul-launcher.jar target/bom.json");
        script("docker", "echo \"$*\" >>calls; [ $1 != save ] || touch target/base.tar");
        script("mvn", "echo \"$*\" >>calls; touch target/jib-image.tar");
        script("git", "");

        Command.of(copy.resolve("bin/release"), List.of(options.split(" ")))
                .before(copy.resolve("bin"))
                .with("JAVA_HOME", System.getProperty("java.home"))
                .run()
                .exits(0);

        String calls = Files.readString(copy.resolve("calls"));
        assertTrue(calls.contains("-t " + base + " "), calls);
        assertTrue(calls.contains("save --output target/base.tar " + base), calls);
        assertTrue(calls.contains("base.tar -Dimage.name=" + image + " "), calls);
    }

    private void script(String name, String text) throws IOException {
        Path file = Files.writeString(copy.resolve("bin/" + name), "#!/bin/sh\n" + text + "\n");
        assertTrue(file.toFile().setExecutable(true));
    }
}

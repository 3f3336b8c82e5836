package consul.launcher.build;

import static consul.launcher.testkit.Unchecked.delete;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import consul.launcher.testkit.Command;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// That the lists of what is shipped are complete: docs/licences.md, the SBOM, and the modules of the image's Java.
@Tag("slow")
final class ShippedProcessIT {

    /// Modules that jackson-databind names and the launcher never comes to: annotations of Java beans, and SQL's
    /// dates. Who uses more of a library has to look here again.
    private static final Set<String> NEVER_USED = Set.of("java.desktop", "java.sql", "not found");

    @Test
    void namesEveryLibraryWithItsLicence() throws IOException {
        Map<String, String> listed = new TreeMap<>();
        Pattern.compile("(?m)^ *\\| (\\S+) \\| (\\S+) \\| (.*) \\|$")
                .matcher(Files.readString(Path.of("docs/licences.md")))
                .results()
                .skip(1)
                .forEach(row -> Stream.of(row.group(3).split(", "))
                        .forEach(name -> listed.put(row.group(1) + ":" + name, row.group(2))));
        Map<String, String> licences = new TreeMap<>();
        Set<String> files = new TreeSet<>();
        for (JsonNode component :
                new ObjectMapper().readTree(Path.of("target/bom.json").toFile()).get("components")) {
            String name = component.get("name").asText();
            licences.put(
                    component.get("group").asText() + ":" + name,
                    component.at("/licenses/0/license/id").asText("none"));
            files.add(name + "-" + component.get("version").asText() + ".jar");
        }

        assertEquals(licences, listed);
        assertEquals(
                files,
                libraries().stream().map(file -> file.getFileName().toString()).collect(Collectors.toSet()));
    }

    /// GitHub's `actions/attest` recognizes CycloneDX by these fields, and fails the release without one.
    @Test
    void hasAnSbomThatCanBeAttested() throws IOException {
        JsonNode sbom = new ObjectMapper().readTree(Path.of("target/bom.json").toFile());

        for (String field : List.of("bomFormat", "specVersion", "serialNumber")) {
            assertTrue(sbom.hasNonNull(field), field);
        }
    }

    /// Of one directory with all classes, because jdeps wants a module path for jars that are modules.
    @Test
    void hasTheModulesThatTheLauncherNeedsAndNoOther(@TempDir Path classes) throws IOException {
        List<Path> jars = new ArrayList<>(List.of(Command.LAUNCHER.resolve("consul-launcher.jar")));
        jars.addAll(libraries());
        for (Path jar : jars) {
            // The first counts, as on the class path.
            run("jar", "--extract", "--keep-old-files", "--dir=" + classes, "--file=" + jar);
        }
        Files.delete(classes.resolve("module-info.class"));
        delete(classes.resolve("META-INF"));
        String out = run("jdeps", "-summary", "--ignore-missing-deps", "--multi-release=25", classes.toString());
        Set<String> needed = Pattern.compile("-> ((java|jdk)\\.\\S+|not found)")
                .matcher(out)
                .results()
                .map(found -> found.group(1))
                .collect(Collectors.toCollection(TreeSet::new));
        needed.removeAll(NEVER_USED);

        assertEquals(
                "ARG MODULES=" + String.join(",", needed),
                Files.readAllLines(Path.of("Dockerfile.base")).stream()
                        .filter(line -> line.startsWith("ARG MODULES="))
                        .findFirst()
                        .orElse(""));
    }

    private static String run(String tool, String... arguments) {
        StringWriter out = new StringWriter();
        PrintWriter printer = new PrintWriter(out);
        assertEquals(0, ToolProvider.findFirst(tool).orElseThrow().run(printer, printer, arguments), out::toString);
        return out.toString();
    }

    private static List<Path> libraries() throws IOException {
        try (Stream<Path> files = Files.walk(Command.LAUNCHER.resolve("lib"))) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }
}

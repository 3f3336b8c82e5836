package consul.launcher.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class ArchitectureTest {

    private static final String ROOT = "consul.launcher.";

    /// Which packages each package may use besides itself; `cli` may use all.
    private static final Map<String, Set<String>> ARROWS = Map.ofEntries(
            Map.entry("json", Set.of()),
            Map.entry("http", Set.of()),
            Map.entry("config", Set.of("json")),
            Map.entry("container", Set.of("config", "json")),
            Map.entry("metadata", Set.of("config", "http", "json")),
            Map.entry("ec2", Set.of("config", "http", "json", "metadata")),
            Map.entry("datadir", Set.of("config")),
            Map.entry("command", Set.of("config", "datadir", "json", "metadata")),
            Map.entry("consul", Set.of("config", "http", "json")),
            Map.entry("process", Set.of("config")),
            Map.entry("watch", Set.of("command", "config", "consul", "ec2", "metadata", "process", "snapshot")),
            Map.entry("recovery", Set.of("config", "consul", "ec2", "json", "process")),
            Map.entry("snapshot", Set.of("config", "consul", "ec2", "http", "json")));

    private static final JavaClasses MAIN = new ClassFileImporter()
            .withImportOption(location -> !location.contains("/test-classes/"))
            .importPackages("consul.launcher");

    static Stream<String> packages() {
        return ARROWS.keySet().stream().sorted();
    }

    @ParameterizedTest
    @MethodSource("packages")
    void usesOnlyThePackagesThatItMay(String name) {
        String[] others = Stream.concat(packages(), Stream.of("cli"))
                .filter(other -> !other.equals(name)
                        && !ARROWS.getOrDefault(name, Set.of()).contains(other))
                .map(other -> ROOT + other + "..")
                .toArray(String[]::new);
        noClasses()
                .that(resideInAPackage(ROOT + name + ".."))
                .should()
                .dependOnClassesThat(resideInAnyPackage(others))
                .check(MAIN);
    }

    @Test
    void hasNoCycles() {
        slices().matching(ROOT + "(*)..").should().beFreeOfCycles().check(MAIN);
    }

    @Test
    void readsTheRealEnvironmentInCliOnly() {
        Set<String> ofThisProcess = Set.of("getenv", "exit", "halt", "in", "out", "err");
        noClasses()
                .that(resideInAnyPackage(
                        packages().map(name -> ROOT + name + "..").toArray(String[]::new)))
                .should()
                .accessTargetWhere(describe(
                        "System.getenv, in, out, err, exit, or Runtime.halt",
                        access -> Set.of("java.lang.System", "java.lang.Runtime")
                                        .contains(access.getTargetOwner().getFullName())
                                && ofThisProcess.contains(access.getName())))
                .check(MAIN);
    }
}

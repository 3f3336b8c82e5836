package consul.launcher.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class ArchitectureTest {

    private static final String ROOT = "consul.launcher.";

    /// Each package may use those before it.
    private static final List<String> LAUNCHER = List.of(
            "common.json",
            "common.http",
            "common.text",
            "common.time",
            "common.files",
            "common.log",
            "common.variable",
            "common.tls",
            "common.settings",
            "common.protocol",
            "host.container",
            "host.metadata",
            "host.process",
            "agent.version",
            "agent.data",
            "agent.config",
            "agent.command",
            "agent.api",
            "agent.servers",
            "watch.health",
            "watch.raftlog",
            "watch.duty",
            "watch.catalog",
            "watch.formation",
            "watch.protection",
            "watch.status",
            "watch.dispatch",
            "watch.client",
            "watch.disk",
            "watch.context",
            "watch.stop",
            "watch",
            "start.context",
            "start.advice",
            "start.plan",
            "start.launch");

    private static final List<String> OPERATOR = List.of(
            "operator.aws",
            "operator.cluster",
            "operator.task",
            "operator.join",
            "operator.hooks",
            "operator.acl",
            "operator.raft",
            "operator.ledger",
            "operator.blockers",
            "operator.evidence",
            "operator.bootstrap",
            "operator.recovery",
            "operator.archive",
            "operator.store",
            "operator.snapshot",
            "operator.restore",
            "operator.schedule",
            "operator");

    private static final List<String> CLI =
            List.of("cli.terminal", "cli.health", "cli.snapshot", "cli.recovery", "cli.status", "cli.doctor", "cli");

    private static final List<String> DRILL = List.of(
            "drill.stage",
            "drill.load",
            "drill.scenario",
            "drill.ecs",
            "drill.comparison",
            "drill.fault",
            "drill.history",
            "drill.route",
            "drill");

    private static final JavaClasses MAIN = new ClassFileImporter()
            .withImportOption(location -> !location.contains("/test-classes/"))
            .importPackages("consul.launcher");

    static Stream<String> packages() {
        return Stream.of(LAUNCHER, OPERATOR, CLI).flatMap(List::stream);
    }

    @Test
    void keepsTheOperatorAndItsLibrariesOutOfTheLauncher() {
        noClasses()
                .that()
                .resideOutsideOfPackages(ROOT + "operator..", ROOT + "cli..")
                .should()
                .dependOnClassesThat(
                        resideInAnyPackage(ROOT + "operator..", ROOT + "cli..", "software.amazon..", "picocli.."))
                .check(MAIN);
    }

    @Test
    void usesTheAwsSdkInOnePackage() {
        noClasses()
                .that()
                .resideOutsideOfPackage(ROOT + "operator.aws")
                .should()
                .dependOnClassesThat(resideInAPackage("software.amazon.."))
                .check(MAIN);
    }

    @Test
    void keepsTheLaunchersProcessOutOfTheOperator() {
        noClasses()
                .that(resideInAPackage(ROOT + "operator.."))
                .should()
                .dependOnClassesThat(resideInAnyPackage(ROOT + "host.process", ROOT + "watch..", ROOT + "start.."))
                .check(MAIN);
    }

    @Test
    void givesPoliciesNoClockClientOrFile() {
        noClasses()
                .that()
                .haveNameMatching(".*(Policy|WakeRule|FormationRule|Readiness|HealthCheck)")
                .should()
                .dependOnClassesThat()
                .haveNameMatching(".*(Client|Observer|Agents|SnapshotStore|Files|InstantSource|\\.Log)")
                .check(MAIN);
    }

    @ParameterizedTest
    @MethodSource("packages")
    void usesOnlyThePackagesBeforeIt(String name) {
        usesNoLaterPackage(name, packages().toList()).check(MAIN);
    }

    private static ArchRule usesNoLaterPackage(String name, List<String> order) {
        String[] later = order.stream()
                .skip(order.indexOf(name) + 1L)
                .map(other -> ROOT + other)
                .toArray(String[]::new);
        return noClasses().that(resideInAPackage(ROOT + name)).should().dependOnClassesThat(resideInAnyPackage(later));
    }

    @Test
    void keepsTheDrillsPackagesInOrder() throws IOException {
        JavaClasses drill = new ClassFileImporter()
                .withImportOption(location -> !location.matches(Pattern.compile(".*(Test|IT)[.$].*")))
                .importPackages(ROOT + "drill");

        assertEquals(Set.copyOf(DRILL), packagesOf(drill));
        for (String name : DRILL) {
            usesNoLaterPackage(name, DRILL).check(drill);
        }
        assertDescribed("src/tools/java", DRILL);
    }

    @Test
    void listsAndDescribesEveryPackage() throws IOException {
        assertEquals(packagesOf(MAIN), packages().collect(Collectors.toSet()));
        assertDescribed("src/main/java", packages().toList());
    }

    private static Set<String> packagesOf(JavaClasses classes) {
        return classes.stream()
                .filter(type -> !type.getSimpleName().equals("package-info"))
                .map(type -> type.getPackageName().substring(ROOT.length()))
                .collect(Collectors.toSet());
    }

    private static void assertDescribed(String sources, List<String> packages) throws IOException {
        for (String name : packages) {
            Path info = Path.of(sources, (ROOT + name).replace('.', '/'), "package-info.java");
            assertTrue(Files.readString(info).startsWith("/// "), name);
        }
    }

    @Test
    void hasSevenPackagesAtTheTop() {
        Set<String> top = MAIN.stream()
                .map(type -> type.getPackageName().substring(ROOT.length()).split("[.]", 2)[0])
                .collect(Collectors.toSet());

        assertEquals(Set.of("common", "host", "agent", "watch", "start", "operator", "cli"), top);
    }

    @Test
    void hasNoCycles() {
        slices().matching(ROOT + "(*)..").should().beFreeOfCycles().check(MAIN);
    }

    @Test
    void readsTheRealEnvironmentInCliOnly() {
        Set<String> ofThisProcess = Set.of("getenv", "exit", "halt", "in", "out", "err");
        noClasses()
                .that()
                .resideOutsideOfPackage(ROOT + "cli")
                .should()
                .accessTargetWhere(describe(
                        "System.getenv, in, out, err, exit, or Runtime.halt",
                        access -> Set.of("java.lang.System", "java.lang.Runtime")
                                        .contains(access.getTargetOwner().getFullName())
                                && ofThisProcess.contains(access.getName())))
                .check(MAIN);
    }

    /// `answer instanceof Ok(…) && …` would turn a failure into "no" without a word. A `switch` must name the failure,
    /// and so must a guard clause, which is negated.
    @Test
    void takesNoValueFromAnAnswerWithoutHandlingItsFailure() throws IOException {
        Pattern unguarded = Pattern.compile("(?m)^(?!.*!\\().*instanceof (\\w+\\.)?(Ok|Instances)\\b.*");
        List<String> found = new ArrayList<>();
        for (Path file : Unchecked.tree(Path.of("src/main/java"))) {
            if (Files.isRegularFile(file)) {
                unguarded
                        .matcher(Files.readString(file))
                        .results()
                        .forEach(line -> found.add(file + ": " + line.group()));
            }
        }

        assertEquals(List.of(), found);
    }
}

package consul.launcher.common.settings;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.variable.Environment;
import consul.launcher.common.variable.Problem;
import consul.launcher.common.variable.Reading;
import consul.launcher.common.variable.SecretFiles;
import consul.launcher.common.variable.Variable;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// What holds for every declared variable.
final class VariablesTest {

    private static final String NAME = "(?:CONSUL|AWS|TAG|BOOTSTRAP|ECS)_[A-Z][A-Z0-9_]*[A-Z0-9]";

    static List<Variable<?>> all() {
        return Variables.all();
    }

    static Stream<Variable<?>> withFileForm() {
        return all().stream().filter(Variable::hasFileForm);
    }

    @ParameterizedTest
    @MethodSource("all")
    void hasAMeaningAndAValidDefault(Variable<?> variable) {
        assertEquals(List.of(), reading(variable, variable.defaultText()).problems());
    }

    @ParameterizedTest
    @MethodSource("all")
    void readsItsExampleWithAndWithoutWhiteSpace(Variable<?> variable) {
        String example = variable.type().example();
        Reading<?> clean = reading(variable, example);

        assertTrue(clean.value().isPresent());
        assertEquals(List.of(), clean.problems());
        assertEquals(clean, reading(variable, " \t" + example + "\r\n"));
    }

    @ParameterizedTest
    @MethodSource("all")
    void isNamedByItsProblemsWhichShowNoSecret(Variable<?> variable) {
        for (Problem problem : reading(variable, "{key=hunter2\n'").problems()) {
            assertEquals(Optional.of(variable), problem.variable());
            assertTrue(problem.what().startsWith(variable + " "), problem::line);
            assertFalse(variable.isSecret() && problem.line().contains("hunter2"), problem::line);
        }
    }

    @ParameterizedTest
    @MethodSource("withFileForm")
    void readsItsFileByTheSameType(Variable<?> variable, @TempDir Path directory) throws IOException {
        String example = variable.type().example();
        Path right = Files.writeString(directory.resolve("right"), example + "\n");
        Path wrong = Files.writeString(directory.resolve("wrong"), "two\nlines");

        assertEquals(reading(variable, example), SecretFiles.read(variable, right));
        Problem problem = SecretFiles.read(variable, wrong).problems().getFirst();
        assertEquals(Variables.named(variable + "_FILE"), problem.variable());
    }

    @Test
    void theCodeNamesNoUndeclaredVariable() {
        for (Path file : Unchecked.tree(Path.of("src/main/java"))) {
            if (Files.isRegularFile(file)) {
                assertEquals(List.of(), undeclared(file, "(?<=\")" + NAME + "(?=\")"), file::toString);
            }
        }
    }

    @Test
    void theReadmeNamesNoUndeclaredVariable() {
        assertEquals(List.of(), undeclared(Path.of("README.md"), NAME));
    }

    private static List<String> undeclared(Path file, String regex) {
        return Pattern.compile(regex)
                .matcher(Unchecked.read(file))
                .results()
                .map(MatchResult::group)
                .filter(name -> Variables.named(name).isEmpty())
                .toList();
    }

    private static Reading<?> reading(Variable<?> variable, String text) {
        return new Environment(Map.of(variable.name(), text)).read(variable);
    }
}

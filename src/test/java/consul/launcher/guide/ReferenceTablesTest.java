package consul.launcher.guide;

import consul.launcher.common.settings.Variables;
import consul.launcher.common.variable.Part;
import consul.launcher.common.variable.Variable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

/// Compares the tables of variables in docs/reference.md with their declarations. Only the page has their meanings.
final class ReferenceTablesTest {

    private static final Path PAGE = Path.of("docs/reference.md");
    private static final Path GENERATED = Path.of("target/reference.md");
    private static final String START = "<!-- but for the meanings, generated from Variables.java -->\n";
    private static final String END = "<!-- end of the generated tables -->\n";
    private static final String NO_MEANING = "ITS MEANING IS MISSING";

    @Test
    void thePageHasTheTablesOfTheDeclarations() throws IOException {
        String page = Files.readString(PAGE);
        String before = page.substring(0, page.indexOf(START));
        String after = page.substring(page.indexOf(END));
        String expected = before + START + tables(page) + "\n" + after;
        if (!page.equals(expected)) {
            Files.createDirectories(Path.of("target"));
            Files.writeString(GENERATED, expected);
            Assertions.fail(PAGE + " differs from Variables.java. To regenerate it: cp " + GENERATED + " " + PAGE);
        }
        Assertions.assertFalse(page.contains(NO_MEANING), PAGE + " has a row with " + NO_MEANING);
    }

    private static String tables(String page) {
        StringBuilder text = new StringBuilder();
        for (Part part : Variables.all().stream().map(Variable::part).distinct().toList()) {
            if (part == Part.STARTER) {
                continue;
            }
            text.append("\n### ").append(heading(part));
            text.append("\n\n| variable | value | meaning | default |\n|---|---|---|---|\n");
            for (Variable<?> variable : Variables.of(part)) {
                if (!isFileForm(variable)) {
                    text.append(row(variable, meaning(variable, page)));
                }
            }
        }
        return text.toString();
    }

    private static String meaning(Variable<?> variable, String page) {
        return page.lines()
                .filter(line -> line.startsWith("| `" + variable + "`"))
                .findFirst()
                .map(line -> line.split("\\|", -1)[3].strip())
                .filter(meaning -> !meaning.isEmpty())
                .orElse(NO_MEANING);
    }

    private static boolean isFileForm(Variable<?> variable) {
        return Variables.all().stream()
                .filter(Variable::hasFileForm)
                .anyMatch(other -> other.fileForm().name().equals(variable.name()));
    }

    private static String row(Variable<?> variable, String meaning) {
        String byDefault = variable.defaultText().isEmpty() ? "" : "`" + variable.defaultText() + "` ";
        String fileForm = variable.hasFileForm() ? ", `" + variable.fileForm() + "`" : "";
        return "| `%s`%s | %s | %s | %s|\n"
                .formatted(variable, fileForm, variable.type().description(), meaning, byDefault);
    }

    private static String heading(Part part) {
        return switch (part) {
            case CONTAINER -> "Container";
            case AGENT -> "Agent";
            case SECRETS -> "Secrets";
            case METADATA -> "Metadata";
            case RECOVERY -> "Recovery";
            case SNAPSHOT -> "Snapshots";
            case HOOKS -> "Lifecycle hooks";
            case CONSUL_API -> "The agent's API";
            case EC2_API -> "AWS APIs";
            case PROXY -> "Proxies for the AWS APIs";
            case STARTER -> throw new IllegalArgumentException("the starter's variables are not for users");
        };
    }
}

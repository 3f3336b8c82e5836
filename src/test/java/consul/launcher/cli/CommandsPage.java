package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// docs/commands.md, the reference of the commands.
public final class CommandsPage {

    private static final Pattern CODE = Pattern.compile("`(\\w+)`");

    /// The objects whose keys are data, not fields.
    private static final Set<String> MAPS = Set.of("environment", "entries");

    private CommandsPage() {}

    /// The text from a heading up to the next.
    static String section(String heading) {
        String[] parts = Unchecked.read(Path.of("docs/commands.md")).split("\n#+ " + heading + "\n", 2);
        assertEquals(2, parts.length, "docs/commands.md has no heading '" + heading + "'");
        return parts[1].split("\n#", 2)[0];
    }

    /// The command's table has exactly the fields of this output, and each row names the fields inside its own.
    public static void assertDescribes(String command, JsonNode output) {
        Map<String, String> rows = rowsByField(command);
        Set<String> fields = new TreeSet<>();
        output.fieldNames().forEachRemaining(fields::add);
        assertEquals(fields, rows.keySet());
        rows.keySet().removeAll(MAPS);
        rows.forEach((field, row) -> assertNamesFields(row, output.get(field)));
    }

    private static Map<String, String> rowsByField(String command) {
        Map<String, String> rows = new TreeMap<>();
        String section = section(command);
        for (String row :
                section.substring(section.indexOf("| JSON field")).lines().toList()) {
            String firstCell = row.split(" \\| ", 2)[0];
            CODE.matcher(firstCell).results().forEach(field -> rows.put(field.group(1), row));
        }
        return rows;
    }

    private static void assertNamesFields(String row, JsonNode value) {
        value.fieldNames().forEachRemaining(field -> assertTrue(row.contains("`" + field + "`"), field + " in " + row));
        value.forEach(inner -> assertNamesFields(row, inner));
    }
}

package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.json.JsonMapper;
import consul.launcher.host.metadata.Identity;
import consul.launcher.host.metadata.IdentityLookup;
import consul.launcher.start.context.LaunchException;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Compares the [CommandsPage] with the code. `StatusTest` and `SnapshotConsulIT` do so for their commands' JSON.
final class CommandsPageTest {

    private static final Pattern LISTED_COMMAND = Pattern.compile("(?m)^  ([a-z]+)  ");

    @TempDir
    static Path home;

    static Stream<String> commands() {
        return commandsBelow("");
    }

    private static Stream<String> commandsBelow(String parent) {
        List<String> names = LISTED_COMMAND
                .matcher(help(parent))
                .results()
                .map(name -> (parent + " " + name.group(1)).strip())
                .toList();
        return names.isEmpty() ? Stream.of(parent) : names.stream().flatMap(CommandsPageTest::commandsBelow);
    }

    /// Without the option that all commands have.
    private static String help(String command) {
        CommandLine launcher = new CommandLine();
        assertEquals(0, launcher.run(home, "", "help", command.split(" ", -1)));
        return launcher.out.toString().replaceFirst(".*Print this help\\.\n", "");
    }

    @ParameterizedTest
    @MethodSource("commands")
    void hasTheHelpAndAnExample(String command) {
        String block = "```text\n" + help(command) + "```\n";
        String section = CommandsPage.section(command);

        assertTrue(section.contains(block), () -> "put this into docs/commands.md:\n" + block);
        assertTrue(section.replace(block, "").contains("consul-launcher " + command), "no example");
    }

    @Test
    void hasEachExitCode() throws IllegalAccessException {
        List<Field> codes = Stream.of(LaunchException.class.getFields())
                .filter(field -> Modifier.isStatic(field.getModifiers()) && field.getType() == int.class)
                .toList();

        assertFalse(codes.isEmpty());
        for (Field code : codes) {
            Pattern row = Pattern.compile("(?m)^\\|[\\d, ]* " + code.getInt(null) + "\\b");
            assertTrue(row.matcher(CommandsPage.section("Exit codes")).find(), code::getName);
        }
    }

    @Test
    void hasTheJsonFieldsOfAPlan() throws IOException {
        CommandLine line = new CommandLine();
        line.identity = (_, _) -> new IdentityLookup.Found(Identity.unknown());
        line.variables.put("CONSUL_DISABLE_PERM_MGMT", "true");
        line.variables.put("CONSUL_DATA_DIR", home.resolve("data").toString());
        line.variables.put("CONSUL_CONFIG_DIR", home.toString());
        Launcher launcher = new Launcher(line.context(Path.of("/proc"), home, ""));

        assertEquals(0, launcher.run(List.of("plan", "agent", "-server", "--json")), line.err::toString);

        CommandsPage.assertDescribes("plan", new JsonMapper().readTree(line.out.toString()));
    }
}

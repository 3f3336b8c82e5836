package consul.launcher.terraform;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The module's own task definitions.
final class ModuleTasksTest {

    @ParameterizedTest
    @ValueSource(strings = {"server-task.json", "client-task.json", "client-standby-task.json"})
    void areThoseOfTheDocs(String name) throws IOException {
        assertEquals(
                Files.readString(Path.of("docs/examples", name)),
                Files.readString(Path.of("terraform/tasks", name)),
                "copy the file from docs/examples to terraform/tasks");
    }
}

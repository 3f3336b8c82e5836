package consul.launcher.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Compares the README's task definition with the example that it recommends for production.
final class ReadmeTaskTest {

    private final JsonNode copied =
            container(Unchecked.read(Path.of("README.md")).replaceFirst("(?s).*?```json\n(.*?)```.*", "$1"));
    private final JsonNode example = container(Unchecked.read(Path.of("docs/examples/server-task.json")));

    @Test
    void hasTheExamplesVariablesThatFormACluster() {
        Map<String, String> expected = variables(example);
        expected.keySet().retainAll(Set.of("BOOTSTRAP_EXPECT", "TAG_KEY", "TAG_VALUE"));

        assertEquals(expected, variables(copied));
    }

    @ParameterizedTest
    @ValueSource(strings = {"/mountPoints", "/healthCheck/interval", "/healthCheck/retries"})
    void hasTheExamplesVolumeAndHealthCheck(String member) {
        assertEquals(example.requiredAt(member), copied.at(member));
    }

    private static JsonNode container(String task) {
        return Unchecked.io(() -> new ObjectMapper().readTree(task)).requiredAt("/containerDefinitions/0");
    }

    private static Map<String, String> variables(JsonNode container) {
        Map<String, String> variables = new TreeMap<>();
        for (JsonNode variable : container.required("environment")) {
            variables.put(
                    variable.required("name").asText(),
                    variable.required("value").asText());
        }
        return variables;
    }
}

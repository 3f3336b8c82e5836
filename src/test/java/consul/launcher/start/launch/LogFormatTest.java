package consul.launcher.start.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Environment;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LogFormatTest {

    @TempDir
    private Path config;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            agent                        | CONSUL_LOCAL_CONFIG | {}                       | false
            agent --log-json=1           | CONSUL_LOCAL_CONFIG | {broken                  | true
            agent -hcl=log_json=true     | CONSUL_LOCAL_CONFIG | {}                       | true
            agent -log-json=false        | CONSUL_LOCAL_CONFIG | {"log_json": true}       | false
            agent                        | CONSUL_BIND         | -bind=10.0.0.1 -log-json | true
            consul agent                 | CONSUL_LOCAL_CONFIG | {"log_json": true}       | false
            consul agent -config-dir=DIR | CONSUL_LOCAL_CONFIG | {"log_json": true}       | true
            monitor -log-json            | CONSUL_LOCAL_CONFIG | {"log_json": true}       | false
            """)
    void choosesTheFormThatConsulWill(String command, String variable, String value, boolean isJson) {
        var environment = new Environment(Map.of("CONSUL_CONFIG_DIR", config.toString(), variable, value));
        List<String> arguments =
                List.of(command.replace("DIR", config.toString()).split(" "));

        assertEquals(isJson, LogFormat.isJson(arguments, Settings.read(environment)));
    }
}

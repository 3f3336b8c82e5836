package consul.launcher.start.plan;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Environment;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class VersionPrefetchTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            agent -server        | BOOTSTRAP_EXPECT         | 3       | true
            agent                | CONSUL_SERVER            | true    | true
            agent                | CONSUL_RECONNECT_TIMEOUT | 15m     | true
            agent                | CONSUL_RPC_CLIENT_TIMEOUT | 7s     | true
            agent                | CONSUL_ACL_POLICY        | deny    | true
            agent                | CONSUL_TLS_CA_FILE       | /ca.pem | true
            agent                | CONSUL_STALE_LOOKUPS     | true    | false
            agent                | CONSUL_SERVER            | false   | false
            agent -dev           | CONSUL_SERVER            | true    | false
            agent -help          | CONSUL_SERVER            | true    | false
            consul agent -server | CONSUL_SERVER            | true    | false
            members              | CONSUL_ACL_POLICY        | deny    | false
            sh -c true           | CONSUL_SERVER            | true    | false
            """)
    void startsOnlyWhereThePlannerNeedsTheVersion(String command, String name, String value, boolean expected) {
        Settings settings = Settings.read(new Environment(Map.of(name, value)));

        assertEquals(expected, VersionPrefetch.willBeAsked(List.of(command.split(" ")), settings));
    }
}

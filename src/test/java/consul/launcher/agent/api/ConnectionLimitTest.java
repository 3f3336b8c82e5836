package consul.launcher.agent.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.settings.ConsulApiSettings;
import consul.launcher.common.variable.Environment;
import consul.launcher.testkit.Eventually;
import consul.launcher.testkit.ScriptedServer;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import mockwebserver3.MockResponse;
import mockwebserver3.SocketEffect;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class ConnectionLimitTest {

    @AutoClose
    private final ScriptedServer agent = new ScriptedServer();

    @Test
    void repeatsTheEmptyWriteFromTheUsualAddressIfItsOwnMayNotWrite() throws IOException {
        agent.answers(403, "Access is restricted");
        agent.answers(409, "index is stale");

        assertEquals(new ApiAnswer.Ok<>(true), new StateClient(open()).writeNothing(Eventually.PATIENCE));
    }

    @Test
    void reportsAReadAsLateThatHangsAtTheSpareAddress() throws IOException {
        agent.answers(429, "Your IP is issuing too many concurrent connections");
        agent.answers(new MockResponse.Builder().onResponseStart(SocketEffect.Stall.INSTANCE));

        ApiAnswer<String> read = open().readFromLeader(Duration.ofSeconds(1));

        assertTrue(read.isLate(), read::describe);
    }

    private ConsulClient open() throws IOException {
        var address = new ConsulApiSettings.Address.Tcp(false, "127.0.0.1", agent.server.getPort());
        return new ConsulClient(address, ConsulApiSettings.from(new Environment(Map.of())), Duration.ZERO);
    }
}

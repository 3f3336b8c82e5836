package consul.launcher.agent.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.agent.api.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class StoredNodeTest {

    @TempDir
    Path data;

    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.9", "[2001:db8::12]"})
    void givesAHostFromWhichRaftsAddressCanBeMade(String host) throws IOException {
        Path serf = Files.createDirectory(data.resolve("serf"));
        Files.writeString(serf.resolve("local.snapshot"), "alive: a " + host + ":8301\n");

        String advertised =
                new StoredNode(data, Optional.empty()).advertisedHost().orElseThrow();

        assertEquals(host + ":8300", Member.hostAndPort(advertised, 8300));
    }
}

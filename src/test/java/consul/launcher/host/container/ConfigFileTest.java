package consul.launcher.host.container;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import consul.launcher.common.variable.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConfigFileTest {

    @TempDir
    private Path directory;

    @Test
    void knowsItsOwnFileUntilItIsChanged() throws IOException {
        Path file = Files.writeString(directory.resolve("local.json"), "{}\n");
        assertFalse(ConfigFile.isUnchanged(file));

        write(of("server"), "{}");

        assertTrue(ConfigFile.isUnchanged(file));
        // As a volume is copied or restored.
        Path copy = Files.copy(file, directory.resolve("copy.json"), StandardCopyOption.COPY_ATTRIBUTES);
        assertTrue(ConfigFile.isUnchanged(copy));
        assertEquals("{}\n", Files.readString(file));
        Files.writeString(file, "{ }");
        assertFalse(ConfigFile.isUnchanged(file));
    }

    /// As when two agents start together, and each has planned before the other writes.
    @Test
    void looksAtTheWriterAgainWhenItRemovesOrReplacesAFile() throws IOException {
        write(of("server"), "{}");

        of("client").removeIfOwn();
        List<String> warnings = write(of("client"), "{ }");

        assertEquals(1, warnings.size(), warnings::toString);
        assertTrue(warnings.getFirst().contains("is from another agent (server)"), warnings::toString);
    }

    @ParameterizedTest
    @CsvSource({"overlay, false", "ext4, true"})
    void isReleasedUnlessItEndsWithTheContainer(String fileSystem, boolean isReleased) throws IOException {
        ConfigFile file = of("server");
        write(file, "{}");

        file.writer().release(directory, new Mounts(List.of(new Mounts.Mount("/", Path.of("/"), fileSystem))));

        assertEquals(isReleased, of("client").isOwn());
    }

    private ConfigFile of(String agent) {
        return new ConfigFile(directory.resolve("local.json"), new ConfigWriter(agent, directory.resolve(agent)));
    }

    /// Returns the warnings.
    private static List<String> write(ConfigFile file, String content) throws IOException {
        List<String> warnings = new ArrayList<>();
        file.write(content, Optional.empty(), "rw-r-----", warnings::add);
        return warnings;
    }

    @Test
    void keepsEveryCharacterOfASecret() throws IOException {
        String odd = "a\"b\\c $0~";
        Secret key = new Secret("encrypt", "k", "CONSUL_ENCRYPT");
        Secret token = new Secret("acl.tokens.agent", odd, "CONSUL_ACL_AGENT_TOKEN");
        Secret other = new Secret("acl.tokens.default", "d", "CONSUL_ACL_DEFAULT_TOKEN");
        Map<String, Object> tokens = Map.of("tokens", Map.of("agent", odd, "default", "d"));

        assertEquals(Map.of("encrypt", "k", "acl", tokens), parsed(key, token, other));
        assertEquals(Map.of("acl", Map.of("tokens", Map.of("default", "d"))), parsed(other));
    }

    private static Object parsed(Secret... secrets) throws IOException {
        return new ObjectMapper()
                .readValue(new GeneratedConfig(List.of(secrets), Map.of(), List.of()).json(), Map.class);
    }
}

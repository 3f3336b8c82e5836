package consul.launcher.host.container;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import consul.launcher.common.variable.Secret;
import consul.launcher.contract.NeedsRoot;
import consul.launcher.testkit.RecordedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// How rotated secrets get into the files that Consul reads.
final class PassedSecretsTest {

    private static final FileOwner CONSUL = new FileOwner(100, 1000);

    private final RecordedLog log = new RecordedLog();

    @TempDir
    private Path directory;

    @Test
    void writesRotatedSecretsForTheOwnerAloneAndLogsOnlyTheirVariables() throws IOException {
        PassedSecrets secrets = passed(config("old-token", "old-key"));

        secrets.renew(config("new-token", "old-key"), log.log());
        assertTrue(log.has("CONSUL_ACL_AGENT_TOKEN_FILE"), log::toString);
        assertFalse(log.has("CONSUL_TLS_KEY_FILE") || log.has("new-token"), log::toString);

        secrets.renew(config("new-token", "new-key"), log.log());
        assertEquals(
                "{\"acl\":{\"tokens\":{\"agent\":\"new-token\"}}}",
                Files.readString(file()).strip());
        assertEquals("new-key", Files.readString(keyFile()).strip());
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file())));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(keyFile())));
    }

    @Test
    void writesNothingIfNoSecretHasChangedOrNoneCanBeRead() {
        PassedSecrets secrets = passed(config("token", "key"));

        secrets.renew(config("token", "key"), log.log());
        secrets.renew(new GeneratedConfig(), log.log());

        assertFalse(Files.exists(file()));
    }

    @Test
    void writesNoKeyThroughALinkInThePlaceOfItsDirectory(@TempDir Path elsewhere) throws IOException {
        Files.createSymbolicLink(directory.resolve(GeneratedConfig.TLS_DIRECTORY), elsewhere);

        passed(config("token", "old-key")).renew(config("token", "new-key"), log.log());

        assertFalse(Files.exists(elsewhere.resolve(GeneratedConfig.KEY)));
        log.assertHas("[WARN]");
    }

    @Test
    void warnsThatConsulIgnoresANewGossipKey() {
        passed(gossipKey("old")).renew(gossipKey("new"), log.log());

        log.assertHas("has a new gossip key, which a running Consul ignores");
    }

    @Test
    @NeedsRoot
    void givesTheKeyAndItsDirectoryToConsulsUserAtTheStart() throws IOException {
        new PassedSecrets(at(file()), config("token", "key"), Optional.of(CONSUL)).make(_ -> fail(), Assertions::fail);

        assertEquals(CONSUL, FileOwner.of(keyFile()));
        assertEquals(CONSUL, FileOwner.of(keyFile().resolveSibling("")));
    }

    @Test
    @NeedsRoot
    void writesNoSecretThroughALinkOfConsulsUser(@TempDir Path ofRoot) throws IOException {
        Path planted = Files.createSymbolicLink(directory.resolve("config"), ofRoot);
        CONSUL.chown(planted);
        var secrets = new PassedSecrets(at(planted.resolve("secrets.json")), gossipKey("old"), Optional.of(CONSUL));

        secrets.renew(gossipKey("new"), log.log());

        assertFalse(Files.exists(ofRoot.resolve("secrets.json")));
        log.assertHas("Consul keeps its old secrets");
    }

    private static GeneratedConfig gossipKey(String key) {
        return new GeneratedConfig(List.of(new Secret("encrypt", key, "CONSUL_ENCRYPT_FILE")), Map.of(), List.of());
    }

    private PassedSecrets passed(GeneratedConfig config) {
        return new PassedSecrets(at(file()), config, Optional.empty());
    }

    private static ConfigFile at(Path path) {
        return new ConfigFile(path, ConfigWriter.NO_AGENT);
    }

    private static GeneratedConfig config(String token, String key) {
        return new GeneratedConfig(
                List.of(new Secret("acl.tokens.agent", token, "CONSUL_ACL_AGENT_TOKEN_FILE")),
                Map.of(),
                List.of(new Secret(GeneratedConfig.KEY, key, "CONSUL_TLS_KEY_FILE")));
    }

    private Path file() {
        return directory.resolve("secrets.json");
    }

    private Path keyFile() {
        return directory.resolve(GeneratedConfig.TLS_DIRECTORY).resolve(GeneratedConfig.KEY);
    }
}

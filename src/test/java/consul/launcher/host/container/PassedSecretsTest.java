package consul.launcher.host.container;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import consul.launcher.common.variable.Secret;
import consul.launcher.contract.NeedsRoot;
import consul.launcher.testkit.RecordedLog;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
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
        Files.createSymbolicLink(generated(), elsewhere);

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
    void givesTheKeyButNotItsDirectoryToConsulsUser() throws IOException {
        var consul = new Privileges.Dropped(CONSUL.uid(), CONSUL.gid(), "/", List.of("su-exec"));

        new PassedSecrets(files(), config("token", "key"), consul).make(_ -> fail());

        assertEquals(CONSUL, FileOwner.of(keyFile()));
        assertEquals(0, FileOwner.of(generated()).uid());
    }

    @Test
    @NeedsRoot
    void writesNoSecretIntoADirectoryOfAnotherUser() throws IOException {
        CONSUL.chown(Files.createDirectory(generated()));

        passed(gossipKey("old")).renew(gossipKey("new"), log.log());

        assertFalse(Files.exists(file()));
        log.assertHas("Consul keeps its old secrets");
    }

    private static GeneratedConfig gossipKey(String key) {
        return new GeneratedConfig(
                List.of(new Secret("encrypt", key, "CONSUL_ENCRYPT_FILE")), Map.of(), List.of(), List.of());
    }

    private PassedSecrets passed(GeneratedConfig config) {
        return new PassedSecrets(files(), config, new Privileges.Kept("a test"));
    }

    private GeneratedFiles files() {
        return new GeneratedFiles(
                generated(), Unchecked.io(() -> FileOwner.of(directory)).uid());
    }

    private Path generated() {
        return directory.resolve("generated");
    }

    private static GeneratedConfig config(String token, String key) {
        return new GeneratedConfig(
                List.of(new Secret("acl.tokens.agent", token, "CONSUL_ACL_AGENT_TOKEN_FILE")),
                Map.of(),
                List.of(new Secret(GeneratedConfig.KEY, key, "CONSUL_TLS_KEY_FILE")),
                List.of());
    }

    private Path file() {
        return generated().resolve("secrets.json");
    }

    private Path keyFile() {
        return generated().resolve(GeneratedConfig.KEY);
    }
}

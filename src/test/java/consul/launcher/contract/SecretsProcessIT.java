package consul.launcher.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.contract.Scenario.Outcome;
import consul.launcher.testkit.Recorder.Call;
import consul.launcher.testkit.Running;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Secrets reach Consul by a file that only its user can read.
final class SecretsProcessIT extends WithScenario {

    private static final String KEY = "pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=";
    private static final String TOKEN = "5fdf5f35-0f7c-4d5f-8a0d-fc3d5a0e7b11";

    private Path file() {
        return scenario.generated().file("secrets.json");
    }

    private static void assertHidden(Object said) {
        assertFalse(said.toString().contains(KEY) || said.toString().contains(TOKEN), said::toString);
    }

    /// A line break at the end of a variable doesn't count, as of a file.
    @Test
    @NeedsRoot
    void areWrittenForTheConsulUserAlone() throws IOException {
        Path mounted = Files.writeString(scenario.home().resolve("token"), TOKEN + "\n");
        scenario.with("CONSUL_ENCRYPT", KEY + "\r\n").with("CONSUL_ACL_AGENT_TOKEN_FILE", mounted.toString());
        scenario.with("CONSUL_LAUNCHER_MODE", "exec");
        // What the launcher wrote is not the user's, so the next start writes it again.
        for (int start = 0; start < 2; start++) {
            Outcome outcome = scenario.run("agent");

            assertEquals(
                    "{\"encrypt\":\"" + KEY + "\",\"acl\":{\"tokens\":{\"agent\":\"" + TOKEN + "\"}}}\n",
                    Files.readString(file()));
            assertEquals(Scenario.CONSUL + " 600", Scenario.ownerAndMode(file()));
            assertHidden(outcome);
            outcome.assertTells("encrypt from CONSUL_ENCRYPT, acl.tokens.agent from CONSUL_ACL_AGENT_TOKEN_FILE");
        }

        scenario.without("CONSUL_ENCRYPT", "CONSUL_ACL_AGENT_TOKEN_FILE");
        assertEquals(List.of(), configFiles(scenario.run("agent")), "they go with their variables");
    }

    /// The files of the last start's `-config-file` flags.
    private static List<Path> configFiles(Outcome outcome) {
        return outcome.exits(0).calls("consul").getLast().arguments().stream()
                .filter(word -> word.startsWith("-config-file="))
                .map(word -> Path.of(word.split("=", 2)[1]))
                .toList();
    }

    @Test
    void endWithASupervisedAgent() {
        scenario.with("CONSUL_ENCRYPT", KEY).programs().does("consul", "cat \"${2#-config-file=}\"\n");

        Outcome outcome = scenario.run("agent");

        assertTrue(outcome.stdout().contains(KEY), outcome::toString);
        assertFalse(Files.exists(configFiles(outcome).getFirst().resolveSibling("")));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @NeedsRoot
    void needNeitherMemoryNorTheConfigurationDirectoryToBeWritable(boolean hasMemory) {
        Path readOnly = hasMemory ? scenario.config() : Path.of("/dev/shm");
        scenario.owned(Scenario.CONSUL_UID, Scenario.CONSUL_GID)
                .prepared("mount --bind -o ro " + readOnly + " " + readOnly)
                .with("CONSUL_ENCRYPT", KEY)
                .programs()
                .does("consul", "cat \"${2#-config-file=}\"\n");

        Outcome outcome = scenario.run("agent").exits(0);

        assertTrue(outcome.stdout().contains(KEY), outcome::toString);
        assertEquals(List.of(), Unchecked.list(scenario.config()));
    }

    /// In exec mode nobody removes them, as after a kill.
    @Test
    @NeedsRoot
    void leaveNoCopyOnTheConfigurationsVolumeIfMemoryIsFull() {
        scenario.prepared("mount --bind -o ro /dev /dev", "mount -t tmpfs -o size=4k tmpfs /dev/shm")
                .with("CONSUL_ENCRYPT", KEY)
                .with("CONSUL_LAUNCHER_MODE", "exec");

        Path passed = configFiles(scenario.run("agent")).getFirst();

        assertEquals(List.of(), Unchecked.list(scenario.config()));
        assertTrue(passed.startsWith(scenario.data()) && Files.exists(passed), passed::toString);

        scenario.without("CONSUL_ENCRYPT").prepared("mount -t tmpfs tmpfs /dev/shm");
        scenario.run("agent").exits(0);
        assertFalse(Files.exists(passed), "the next start removes it, wherever it has room itself");
    }

    /// Consul lets a later file win.
    @Test
    void comeBeforeTheUsersFilesAndOnlyThoseThatAnEarlyOneEmptiesAfterThemToo() throws IOException {
        Files.writeString(scenario.config().resolve("base.json"), "{\"encrypt\": \"\"}");
        scenario.with("CONSUL_ENCRYPT", KEY)
                .with("CONSUL_ACL_DEFAULT_TOKEN", TOKEN)
                .with("CONSUL_LAUNCHER_MODE", "exec");

        Outcome outcome = scenario.run("agent", "-config-dir=" + scenario.config());

        assertEquals("-config-file=" + file(), outcome.argv().get(1));
        Path last = configFiles(outcome).getLast();
        assertEquals("-config-file=" + last, outcome.argv().getLast());
        assertEquals("{\"encrypt\":\"" + KEY + "\"}\n", Files.readString(last));

        scenario.with("CONSUL_LOCAL_CONFIG", "{\"encrypt\": \"\"}");
        assertEquals(1, configFiles(scenario.run("agent")).size(), "a late empty key wins");
    }

    @Test
    void areNotLostToAnEmptyKeyWhereNoFlagCanFollow() throws IOException {
        Files.writeString(scenario.config().resolve("base.json"), "{\"encrypt\": \"\"}");

        scenario.with("CONSUL_ENCRYPT", KEY)
                .refuses(78, "agent", "-config-dir=" + scenario.config(), "--")
                .assertOneError("encrypt", "remove");
    }

    @Test
    void leaveWhatTheUserConfiguresAlone() throws IOException {
        Path hcl = Files.writeString(
                scenario.config().resolve("consul.hcl"), "encrypt = \"" + KEY + "\"\nacl { tokens { agent = \"a\" } }");
        scenario.with("CONSUL_ENCRYPT", KEY)
                .with("CONSUL_LAUNCHER_MODE", "exec")
                .with("CONSUL_ACL_AGENT_TOKEN", TOKEN)
                .with("CONSUL_ACL_DEFAULT_TOKEN", TOKEN);

        Outcome outcome = scenario.run("agent");

        assertEquals("{\"acl\":{\"tokens\":{\"default\":\"" + TOKEN + "\"}}}\n", Files.readString(file()));
        outcome.assertTells("CONSUL_ENCRYPT not used: encrypt in ", "consul.hcl");
        outcome.assertTells("CONSUL_ACL_AGENT_TOKEN not used: acl.tokens.agent in ", "consul.hcl");
        assertHidden(outcome);

        Files.delete(hcl);
        outcome = scenario.without("CONSUL_ACL_DEFAULT_TOKEN")
                .with("CONSUL_LOCAL_CONFIG", "{\"acl\": {\"tokens\": [{\"agent\": 1}]}}")
                .run("agent", "-encrypt=" + KEY);
        assertEquals(List.of(), configFiles(outcome));
        outcome.assertTells("CONSUL_ACL_AGENT_TOKEN not used: acl.tokens.agent in CONSUL_LOCAL_CONFIG");
    }

    /// Rule 15: the launcher adds nothing to `consul agent`, but says what it starts.
    @ParameterizedTest
    @ValueSource(strings = {"plan agent", "plan --json agent", "run agent", "run consul agent"})
    void areHiddenInArgumentsAndVariablesHoweverTheCommandIsShown(String command) {
        scenario.with("CONSUL_CLIENT", "127.0.0.1 -encrypt=" + KEY)
                .with("CONSUL_BIND", "-bind=127.0.0.1 -encrypt " + KEY)
                .with("CONSUL_RETRY_JOIN", "\"provider=aws secret_access_key=" + TOKEN + "\"");
        Stream<String> secret = Stream.of(
                "-encrypt",
                KEY,
                "-hcl",
                "acl { tokens { agent = \"" + TOKEN + "\" } }",
                "-retry-join",
                "http://user:" + TOKEN + "@host/?token=" + TOKEN);

        try (Running running = scenario.startLauncher(
                Stream.concat(Stream.of(command.split(" ")), secret).toArray(String[]::new))) {
            Running.Finished finished = running.await().exits(0);

            assertTrue(finished.toString().contains("***"), finished::toString);
            assertHidden(finished);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "CONSUL_HTTP_ADDR, http://user:HUNTER2@127.0.0.1:1, run agent",
        "CONSUL_HTTP_ADDR, ftp://host:8500/?token=HUNTER2, ready",
        "AWS_ENDPOINT_URL, http://user:HUNTER2@host, plan agent",
        "AWS_ENDPOINT_URL_EC2, http://host?token=HUNTER2, doctor agent",
        "AWS_EC2_METADATA_SERVICE_ENDPOINT, http://user:HUNTER2@host?token=HUNTER2, plan agent",
        "ECS_CONTAINER_METADATA_URI_V4, http://host?token=HUNTER2, plan agent",
        "AWS_CONTAINER_CREDENTIALS_FULL_URI, http://user:HUNTER2@127.0.0.1:1/x?token=HUNTER2, doctor agent",
        "HTTPS_PROXY, ftp://user:HUNTER2@host, doctor agent",
        "CONSUL_RETRY_JOIN, 'http://user:HUNTER2@host,b', plan agent",
    })
    @NeedsRoot
    void areHiddenInUrls(String variable, String url, String command) {
        scenario.with("AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://127.0.0.1:1")
                .with(variable, url)
                .with("CONSUL_METADATA", variable.contains("METADATA") ? "auto" : "none")
                .with("TAG_KEY", "Role")
                .with("TAG_VALUE", "consul")
                .with("AWS_REGION", "eu-central-1")
                .inOwnNetwork();

        try (Running running = scenario.startLauncher(command.split(" "))) {
            String said = running.await().toString();

            assertTrue(said.contains(variable), said);
            assertFalse(said.contains("HUNTER2"), said);
        }
    }

    /// An HTTP client refuses a token with a control character, when it is too late.
    @Test
    void areNeverShownWhereTheyAreWrong() throws IOException {
        Path wrong = Files.writeString(scenario.home().resolve("token"), "HUN\rTER2\n");
        Outcome outcome = scenario.with("CONSUL_ENCRYPT", "SFVOVEVSMg==")
                .with("CONSUL_ACL_AGENT_TOKEN", "HUN\nTER2")
                .with("CONSUL_ACL_DEFAULT_TOKEN", "HUN\tTER2")
                .with("CONSUL_ACL_REPLICATION_TOKEN_FILE", wrong.toString())
                .with("CONSUL_HTTP_TOKEN", "HUN\rTER2")
                .refuses(78, "agent");

        for (String variable : List.of(
                "CONSUL_ENCRYPT",
                "CONSUL_ACL_AGENT_TOKEN",
                "CONSUL_ACL_DEFAULT_TOKEN",
                "CONSUL_ACL_REPLICATION_TOKEN_FILE")) {
            outcome.assertTells("[ERROR]", variable);
        }
        assertFalse(outcome.toString().contains("HUN") || outcome.toString().contains("SFVO"), outcome::toString);

        scenario.without("CONSUL_ENCRYPT", "CONSUL_ACL_AGENT_TOKEN", "CONSUL_ACL_DEFAULT_TOKEN")
                .without("CONSUL_ACL_REPLICATION_TOKEN_FILE")
                .with("CONSUL_ENCRYPT_FILE", "/nowhere/gossip")
                .with("CONSUL_HTTP_TOKEN", "é")
                .refuses(78, "agent")
                .assertTells("CONSUL_HTTP_TOKEN")
                .assertTells("[ERROR]", "/nowhere/gossip");
    }

    /// Consul passes its environment on to script checks and watch handlers.
    @ParameterizedTest
    @ValueSource(strings = {"supervise", "exec"})
    void keepTheTlsKeyAndTheManagementTokenOutOfConsulsEnvironment(String mode) throws GeneralSecurityException {
        byte[] key = KeyPairGenerator.getInstance("EC")
                .generateKeyPair()
                .getPrivate()
                .getEncoded();
        String body = Base64.getMimeEncoder().encodeToString(key);
        scenario.with("CONSUL_TLS_KEY", "-----BEGIN PRIVATE KEY-----\n" + body + "\n-----END PRIVATE KEY-----")
                .with("CONSUL_ACL_MANAGEMENT_TOKEN", TOKEN)
                .with("CONSUL_ACL_POLICY", "allow")
                .with("CONSUL_LAUNCHER_MODE", mode);

        Call agent = scenario.run("agent").exits(0).calls("consul").getLast();
        List<String> inherited = agent.environment().stream()
                .map(variable -> variable.split("=", 2)[0])
                .filter(name -> name.startsWith("CONSUL_TLS_") || name.startsWith("CONSUL_ACL_"))
                .toList();

        assertEquals(List.of("CONSUL_ACL_POLICY"), inherited);
    }
}

package consul.launcher.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.contract.Scenario.Outcome;
import consul.launcher.host.container.ConfigFile;
import consul.launcher.host.container.ConfigWriter;
import consul.launcher.host.container.Privileges;
import consul.launcher.testkit.ServerCertificate;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import okhttp3.tls.HeldCertificate;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Two agents with one configuration directory, and a data directory each.
final class SharedConfigProcessIT extends WithScenario {

    private static final String LOCAL = "CONSUL_LOCAL_CONFIG";
    private static final String MODE = "CONSUL_LAUNCHER_MODE";
    private static final String TOKEN = "CONSUL_ACL_AGENT_TOKEN";
    private static final String REMEDY = "a CONSUL_CONFIG_DIR of its own";

    @AutoClose
    private final Scenario later =
            new Scenario().with("CONSUL_CONFIG_DIR", scenario.config().toString());

    private final Path secrets = scenario.config().resolve("launcher-secrets.json");

    /// No launcher then sees the end of the first agent, so that agent needn't go on running.
    @BeforeEach
    void startTheFirstAgentInExecMode() {
        scenario.with(MODE, "exec");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            supervise | agent -server             | {}               | agent
            exec      | agent -server             | {}               | agent
            supervise | agent                     | {"server": true} | agent
            supervise | agent -node=a             | {}               | agent -node=b
            supervise | agent -server             | {}               | agent -dev
            supervise | consul agent -server      | {}               | consul agent
            supervise | /usr/bin/env consul agent | {}               | agent
            """)
    void keepsTheLocalConfigurationOfARunningAgent(String mode, String first, String local, String second)
            throws IOException {
        scenario.with(MODE, mode).with(LOCAL, local);
        try (var _ = new SignalledAgent(scenario, first.split(" "))) {
            later.with(MODE, mode).runs(second).exits(0);
            later.runs(second).exits(0);

            assertEquals(local + "\n", Files.readString(scenario.localConfig()));
        }
    }

    @Test
    void keepsTheSecretsOfAnotherAgentAndSaysThatConsulReadsThem() {
        scenario.with(TOKEN, "servers").runs("agent -server").exits(0);

        Outcome client = later.runs("agent").exits(0);

        assertTrue(Files.exists(secrets), client::toString);
        client.assertTells("[WARN]", secrets + " is from another agent (server)", REMEDY);
    }

    @Test
    void keepsTheTlsFilesOfAnotherAgent() {
        HeldCertificate authority =
                new HeldCertificate.Builder().certificateAuthority(0).build();
        HeldCertificate own = new HeldCertificate.Builder()
                .signedBy(authority)
                .addSubjectAlternativeName("server.dc1.consul")
                .build();
        new ServerCertificate(authority, own).variables().forEach(scenario::with);
        scenario.runs("agent -server").exits(0);

        later.runs("agent").exits(0);

        assertEquals(
                3, Unchecked.list(scenario.config().resolve("launcher-tls")).size());
    }

    @Test
    void keepsTheChecksThatAnotherAgentHandsOverUntilTheyAreAbandoned() throws IOException {
        Path checks = scenario.config().resolve("launcher-checks.json");
        var file = new ConfigFile(checks, new ConfigWriter("client", scenario.data()));
        file.writeSecret("{}", new Privileges.Kept("a test"), Assertions::fail);

        later.runs("agent -server").exits(0).assertTells("[WARN]", checks + " is from another agent (client)");
        assertTrue(Files.exists(checks));

        Files.setLastModifiedTime(checks, FileTime.from(Instant.now().minusSeconds(600)));
        later.runs("agent -server").exits(0);
        assertFalse(Files.exists(checks));
    }

    @Test
    void derivesNoFlagThatWouldOverrideTheKeptLocalConfiguration() {
        scenario.with(LOCAL, "{\"client_addr\": \"127.0.0.1\"}").runs("agent -server");

        Outcome client = later.runs("agent").exits(0);

        assertFalse(client.calls("consul").getLast().arguments().contains("-client=0.0.0.0"), client::toString);
    }

    @ParameterizedTest
    @CsvSource({"CONSUL_LOCAL_CONFIG, {}, { }", "CONSUL_ACL_AGENT_TOKEN, servers, clients"})
    void warnsOnceWhenItReplacesOtherContentsOfAnotherAgent(String variable, String first, String second) {
        scenario.with(variable, first).runs("agent -server").exits(0);

        Outcome client = later.with(variable, second).runs("agent").exits(0);

        assertEquals(1, warningsOfSharing(client), client::toString);
        client.assertTells("is from another agent (server), and this agent needs other contents there");
    }

    @Test
    void saysNothingIfBothNeedTheSameContents() {
        scenario.with(LOCAL, "{}").with(TOKEN, "same").runs("agent -server").exits(0);

        Outcome client = later.with(LOCAL, "{}").with(TOKEN, "same").runs("agent");

        assertEquals(0, warningsOfSharing(client.exits(0)), client::toString);
    }

    /// As when a container is created anew, and only its configuration directory is a named volume.
    @ParameterizedTest
    @ValueSource(strings = {"agent -server", "agent -node=a"})
    void removesItsOwnFilesAlthoughItsDataDirectoryIsNew(String command) {
        scenario.with(LOCAL, "{}").with(TOKEN, "gone").runs(command).exits(0);

        later.runs(command + " -log-level=warn").exits(0);

        assertEquals(List.of(), Unchecked.list(scenario.config()));
    }

    @Test
    void removesItsOwnFilesAlthoughItsRoleAndNameAreNew() {
        scenario.with(LOCAL, "{}").with(TOKEN, "gone").runs("agent -server").exits(0);

        scenario.without(LOCAL, TOKEN).runs("agent -node=renamed").exits(0);

        assertEquals(List.of(), Unchecked.list(scenario.config()));
    }

    @Test
    void removesTheFilesOfASupervisedAgentThatHasEnded() {
        scenario.without(MODE).with(LOCAL, "{}").with(TOKEN, "gone");
        scenario.runs("agent -server -node=first").exits(0);

        later.runs("agent -node=second").exits(0);

        assertEquals(List.of(), Unchecked.list(scenario.config()));
    }

    @Test
    void removesWhatACommandOfConsulHasLeft() {
        scenario.with(LOCAL, "{}").runs("validate x").exits(0);

        later.runs("agent -server").exits(0);

        assertEquals(List.of(), Unchecked.list(scenario.config()));
    }

    private static long warningsOfSharing(Outcome start) {
        return start.lines("WARN").stream()
                .filter(line -> line.contains(REMEDY))
                .count();
    }
}

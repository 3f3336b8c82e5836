package consul.launcher.contract;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.contract.Scenario.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Settings that are needed only once the agent runs, or its quorum is lost: what is wrong with them is said at the
/// start, when an operator is there to read it.
final class SettingsProcessIT extends WithScenario {

    private static final List<String> WRONG = List.of(
            "CONSUL_HTTP_ADDR=consul:http",
            "CONSUL_HTTP_SSL=maybe",
            "CONSUL_HTTP_SSL_VERIFY=maybe",
            "AWS_ENDPOINT_URL=localhost:4566",
            "CONSUL_QUORUM_RECOVERY=yes");

    @Test
    void namesFiveOfManyConfigurationFilesAndCountsTheOthers() throws IOException {
        for (int file = 100; file < 300; file++) {
            Files.writeString(scenario.config().resolve(file + ".json"), "{}");
        }

        scenario.run("agent").exits(0).assertTells("Consul reads ", "/104.json and 195 more");
    }

    /// `eu-west-1a` is a zone.
    @Test
    void stopTheStartOnlyWhereItDependsOnThem() {
        WRONG.forEach(scenario::with);
        scenario.with("TAG_KEY", "Role").with("TAG_VALUE", "consul");

        Outcome outcome = scenario.run("agent").exits(0);

        WRONG.forEach(wrong -> outcome.assertTells("[WARN]", wrong.replaceFirst("=.*", "")));
        scenario.with("AWS_REGION", "eu-west-1a")
                .with("AWS_ENDPOINT_URL_EC2", "ec2.eu-central-1.amazonaws.com")
                .refuses(78, "agent")
                .assertTells("[ERROR]", "AWS_REGION")
                .assertTells("AWS_ENDPOINT_URL_EC2");
    }

    /// What the user's own command line or configuration sets anyway.
    @ParameterizedTest
    @CsvSource({
        "supervise, AWS_ENDPOINT_URL=??, agent, nobody asks the EC2 API without a tag",
        "supervise, CONSUL_HTTP_ADDR=??, agent -dev, nothing is derived",
        "supervise, CONSUL_HTTP_ADDR=??, consul members, no agent",
        "exec, CONSUL_HTTP_ADDR=??, agent, nobody watches",
        "supervise, CONSUL_HTTP_TOKEN_FILE=??, agent, a token may be made by help of this agent",
        "supervise, CONSUL_SERVER=host.example, agent -server -bootstrap-expect=3, it loses",
        "supervise, TAG_KEY=a, agent -retry-join b, it loses",
        "supervise, CONSUL_ENCRYPT=none, agent -encrypt=pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=, it loses",
        "supervise, CONSUL_ENCRYPT_FILE=/nowhere, agent -encrypt=pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=, it"
                + " loses",
        "supervise, CONSUL_ENCRYPT=none, agent -dev, nothing is derived",
        "supervise, AWS_EC2_METADATA_SERVICE_ENDPOINT=none, agent, nobody asks it",
        "supervise, AWS_METADATA_SERVICE_TIMEOUT=none, agent, nobody asks it",
    })
    void stopNothingWhereTheyAreNotUsed(String mode, String wrong, String command, String why) {
        Outcome outcome =
                scenario.with("CONSUL_LAUNCHER_MODE", mode).with(wrong).runs(command);

        assertEquals(0, outcome.exitCode(), () -> why + ": " + outcome);
    }

    @ParameterizedTest
    @CsvSource({
        "CONSUL_BIND_INTERFACE, nosuch0, 1, 2",
        "CONSUL_SERVER, wrong, 78, 2",
        "CONSUL_METADATA, wrong, 78, 1",
        "CONSUL_UI, true, 69, 1"
    })
    @DisplayName("an instance that can't be found out is told with all other problems, where it could be asked for")
    void hideNoErrorOfTheMetadataService(String name, String value, int exitCode, int errors) {
        scenario.with("CONSUL_METADATA", "ec2")
                .with("AWS_EC2_METADATA_SERVICE_ENDPOINT", "http://127.0.0.1:1")
                .with("AWS_METADATA_SERVICE_NUM_ATTEMPTS", "1")
                .with(name, value);

        Outcome outcome = scenario.refuses(exitCode, "agent");

        assertEquals(errors, outcome.lines("ERROR").size(), outcome::toString);
        assertEquals(
                !name.equals("CONSUL_METADATA"),
                outcome.lines("ERROR").getLast().contains("can't find out who this instance is"),
                outcome::toString);
    }

    /// Java puts U+FFFD in the place of bytes that are not UTF-8.
    @ParameterizedTest
    @CsvSource({
        "TAG_VALUE TAG_KEY CONSUL_RETRY_JOIN CONSUL_BIND CONSUL_CLIENT, UTF-8, 78",
        "CONSUL_ACL_AGENT_TOKEN CONSUL_ACL_DEFAULT_TOKEN, ASCII, 78",
        "CONSUL_DATA_DIR CONSUL_CONFIG_DIR, UTF-8, 78",
        "CONSUL_LOCAL_CONFIG, UTF-8, 1",
    })
    void stopTheStartWhereTheyAreNotUtf8(String names, String encoding, int exitCode) {
        scenario.with("TAG_KEY", "Role")
                .with("TAG_VALUE", "consul")
                .startedBy(
                        "sh",
                        "-c",
                        "for name in " + names + "; do export \"$name=$(printf 'a\\377')\"; done; exec \"$@\"",
                        "sh");

        Outcome outcome = scenario.refuses(exitCode, "agent");

        for (String name : names.split(" ")) {
            outcome.assertTells("[ERROR]", name, encoding);
        }
    }

    @Tag("outside-the-image")
    @Test
    @NeedsRoot
    void stopTheStartWhereTheHomeIsNotUtf8() {
        withHome("/h\\xff");

        scenario.refuses(1, "agent").assertTells("[ERROR]", "home directory", "/etc/passwd", "UTF-8");
    }

    @Test
    @NeedsRoot
    void keepAHomeThatIsNotAscii() {
        withHome("/hömé");
        scenario.programs().does("consul", "echo \"$HOME\"\n");

        assertEquals("/hömé\n", scenario.run("agent").stdout());
    }

    /// @param home as `sed` writes it
    private void withHome(String home) {
        Path passwd = scenario.home().resolve("passwd");
        String changed = passwd + ".changed";
        scenario.prepared(
                "sed 's|Linux User,,,:[^:]*|Linux User,,,:" + home + "|' " + passwd + " >" + changed,
                "cat " + changed + " >" + passwd);
    }

    @Test
    @DisplayName("a name close to one of ours is asked about, also beside the problem that it makes")
    void areAskedAboutWhereTheirNamesAreMisspelt() {
        scenario.with("CONSUL_QUORUM_RECOVRY", "auto");
        for (String command : List.of("agent", "consul agent -data-dir=/tmp")) {
            Outcome outcome = scenario.runs(command).exits(0);

            outcome.assertTells("[WARN]", "CONSUL_QUORUM_RECOVRY", "did you mean CONSUL_QUORUM_RECOVERY?");
        }
        scenario.with("CONSUL_SERVER", "true")
                .with("BOOTSTRAP_EXPCET", "3")
                .refuses(78, "agent")
                .assertTells("BOOTSTRAP_EXPCET", "did you mean BOOTSTRAP_EXPECT?");
    }

    @Test
    void areNamedWhereAClientHasNoServerToJoin() {
        scenario.runs("agent").assertTells("[INFO]", "no server to join is set");
    }

    @Test
    void areNamedWhereTheCommandLineIsTheUsersAlone() {
        scenario.with("CONSUL_ENCRYPT", "pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=")
                .with("CONSUL_ACL_AGENT_TOKEN_FILE", "/nowhere")
                .with("TAG_KEY", "Role")
                .with("TAG_VALUE", "consul")
                .with("CONSUL_BIND_INTERFACE", Scenario.NO_INTERFACE);

        Outcome outcome = scenario.runs("consul agent -data-dir=" + scenario.data());

        assertEquals(List.of("agent", "-data-dir=" + scenario.data()), outcome.argv());
        assertEquals(2, outcome.lines("WARN").size(), outcome::toString);
        outcome.assertTells("[WARN]", "gossip key not working: Consul doesn't get CONSUL_ENCRYPT");
        outcome.assertTells(
                "[WARN]",
                "not passed to Consul: CONSUL_BIND_INTERFACE, TAG_KEY, TAG_VALUE, CONSUL_ENCRYPT,"
                        + " CONSUL_ACL_AGENT_TOKEN_FILE; begin it with 'agent' to have them passed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"-dev", "-help"})
    void areNotNamedWhereNothingWouldBePassedAnyway(String flag) {
        assertEquals(
                List.of(),
                scenario.with("TAG_KEY", "Role").run("consul", "agent", flag).lines("WARN"));
    }
}

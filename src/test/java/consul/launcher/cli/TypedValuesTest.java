package consul.launcher.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.command.AgentRole;
import consul.launcher.common.protocol.Duty;
import consul.launcher.common.settings.RecoveryMode;
import consul.launcher.common.time.Durations;
import consul.launcher.watch.duty.DutyProfile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Variables as people and their tools write them. `;` separates variables.
final class TypedValuesTest {

    private static final String SERVER = "CONSUL_SERVER=true;BOOTSTRAP_EXPECT=3;TAG_KEY=a;TAG_VALUE=b;";

    @TempDir
    Path home;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            CONSUL_RETRY_JOIN | "10.0.0.1 10.0.0.2"              | 10.0.0.1 10.0.0.2
            CONSUL_RETRY_JOIN | 10.0.0.1, 10.0.0.2,              | 10.0.0.1 10.0.0.2
            CONSUL_RETRY_JOIN | [10.0.0.1]                       | 10.0.0.1
            CONSUL_RETRY_JOIN | [::1],[::2]                      | '[::1]' '[::2]'
            CONSUL_RETRY_JOIN | a b # the servers' names         | a b
            CONSUL_RETRY_JOIN | ["provider=aws tag_key=a,b","c"] | 'provider=aws tag_key=a,b' c
            CONSUL_RETRY_JOIN | "'provider=aws tag_key=a' c"     | 'provider=aws tag_key=a' c
            CONSUL_BIND       | "-bind=10.0.0.1 -node=a"         | -bind=10.0.0.1 -node=a
            CONSUL_BIND       | "{{ GetInterfaceIP "eth0" }}"    | {{ GetInterfaceIP "eth0" }}
            CONSUL_CLIENT     | '-client 127.0.0.1'              | -client 127.0.0.1
            CONSUL_CLIENT     | 127.0.0.1, 10.0.0.1              | 127.0.0.1 10.0.0.1
            CONSUL_CLIENT     | -client=127.0.0.1,10.0.0.1       | 127.0.0.1 10.0.0.1
            """)
    void understandsListsInQuotesWithCommasAndInBrackets(String name, String typed, String clean) {
        assertEquals(
                plan(name + "=" + clean).starts().words(),
                plan(name + "=" + typed).words());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            CONSUL_RETRY_JOIN="provider=aws tag_value=a #1"   | provider=aws tag_value=a #1
            CONSUL_RETRY_JOIN='provider=aws tag_value="a b"'  | provider=aws tag_value="a b"
            CONSUL_RETRY_JOIN=[fd00::1]                       | [fd00::1]
            CONSUL_CLIENT='-client=127.0.0.1 10.0.0.1'        | -client=127.0.0.1 10.0.0.1
            CONSUL_BIND='-hcl=datacenter="a"'                 | -hcl=datacenter="a"
            CONSUL_BIND="{{ GetInterfaceIP \\"eth0\\" }}"     | -bind={{ GetInterfaceIP "eth0" }}
            """)
    void keepsQuotesAndBracketsThatMakeOneWord(String variable, String word) {
        List<String> words = plan(variable).words();

        assertTrue(words.stream().anyMatch(each -> each.endsWith(word)), words::toString);
    }

    @ParameterizedTest
    @ValueSource(strings = {"CONSUL_CONFIG_DIR", "CONSUL_DATA_DIR"})
    void createsNoDirectoryWithACommentInItsNameButUsesOneThatExists(String name) throws IOException {
        Path directory = home.resolve("consul # ours");

        plan(name + "=" + directory).isRefused().says(name, "comment");
        Files.createDirectory(directory);
        plan(name + "=" + directory).starts().says(name, "comment");
    }

    @Test
    void warnsOfAConfigurationDirectoryThatIsMissing() {
        plan("CONSUL_CONFIG_DIR=" + home + "/confg").starts().says("CONSUL_CONFIG_DIR", "doesn't exist");
    }

    @Test
    void keepsATagWithACommentAndWarns() {
        PlannedAgent agent =
                plan("TAG_KEY=a;TAG_VALUE=main # the cluster").starts().says("TAG_VALUE", "comment");

        assertEquals(
                "main # the cluster",
                agent.settings().agent().tag().orElseThrow().value());
    }

    @Test
    void showsInvisibleCharacters() {
        plan("CONSUL_METADATA=no\u200bne").says("CONSUL_METADATA is 'no<U+200B>ne'");
    }

    @Test
    void completesAGossipKeyWithoutItsPadding() {
        String key = "pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s";

        assertEquals(List.of(key + "="), plan("CONSUL_ENCRYPT=" + key).secrets());
    }

    @Test
    void takesNoJsonForTheLaunchersToken() {
        PlannedAgent agent = plan("CONSUL_HTTP_TOKEN={\"a\":\"b\"}").starts().says("CONSUL_HTTP_TOKEN", "JSON");

        assertEquals(List.of(), agent.secrets());
    }

    @Test
    void takesQuotesInATokensFileOff() throws IOException {
        Path file = Files.writeString(home.resolve("token"), "\"abc\"\n");

        assertEquals(List.of("abc"), plan("CONSUL_HTTP_TOKEN_FILE=" + file).secrets());
    }

    @ParameterizedTest
    @ValueSource(strings = {"CONSUL_DISABLE_PERM_MGMT", "CONSUL_ALLOW_PRIVILEGED_PORTS"})
    void warnsThatFalseCountsAsSet(String name) {
        plan(name + "=false").starts().says(name, "counts as set");
    }

    @ParameterizedTest
    @CsvSource({
        "CONSUL_ENCRYPT_KEY, CONSUL_ENCRYPT",
        "CONSUL_GOSSIP_ENCRYPTION_KEY, CONSUL_ENCRYPT",
        "CONSUL_GOSSIP_KEY_FILE, CONSUL_ENCRYPT_FILE",
        "CONSUL_JOIN, CONSUL_RETRY_JOIN",
        "CONSUL_TOKEN, CONSUL_HTTP_TOKEN"
    })
    void namesTheRightVariableForOneOfAnotherImage(String name, String meant) {
        plan(name + "=x").starts().says(name, "did you mean " + meant + "?");
    }

    @ParameterizedTest
    @CsvSource({"1min, PT1M", "1 min, PT1M", "1d, PT24H", "1 hour 30 Minutes, PT1H30M"})
    void understandsUnitsOfTimeInWords(String text, Duration expected) {
        assertEquals(
                expected,
                plan("CONSUL_SNAPSHOT_INTERVAL=" + text).settings().snapshot().interval());
    }

    @ParameterizedTest
    @CsvSource({
        "BOOTSTRAP_EXPECT, 3",
        "BOOTSTRAP_EXPECT, 0",
        "CONSUL_SERVER, host:8500",
        "CONSUL_SERVER, consul",
        "CONSUL_UI, http://host/ui",
        "CONSUL_HTTP_ADDR, tcp://user:password@host",
        "CONSUL_STOP_TIMEOUT, long",
        "CONSUL_DATA_DIR_WAIT, long",
        "TAG_KEY, a"
    })
    void startsAClientDespiteAVariableThatItDoesNotNeed(String name, String value) {
        PlannedAgent agent = plan(name + "=" + value).starts().says(name);

        assertEquals(plan("A=b").words(), agent.words());
    }

    @ParameterizedTest
    @ValueSource(strings = {"yes", "ture", "true # ours", "${SERVER}"})
    void doesNotGuessTheRole(String value) {
        plan("CONSUL_SERVER=" + value).isRefused().says("CONSUL_SERVER");
    }

    @ParameterizedTest
    @ValueSource(strings = {"CONSUL_QUORUM_RECOVERY_MAX_LOSS", "CONSUL_QUORUM_RECOVERY_CONFIRM"})
    void onlyAdvisesWhereALimitOfTheRecoveryIsWrong(String name) {
        PlannedAgent agent = plan(SERVER + "CONSUL_QUORUM_RECOVERY=auto;" + name + "=x")
                .starts()
                .says(name);

        assertEquals(RecoveryMode.ADVISE, agent.settings().recovery().mode());
    }

    @Test
    void deletesNoSnapshotWhereTheirNumberIsWrong() {
        assertEquals(
                0,
                plan(SERVER + "CONSUL_SNAPSHOT_RETAIN=1,000")
                        .starts()
                        .settings()
                        .snapshot()
                        .retain());
    }

    @ParameterizedTest
    @CsvSource({
        "AWS_ENDPOINT_URL, ''",
        "AWS_ENDPOINT_URL_S3, TAG_CHECK FIRST_JOIN REJOIN LAUNCH_HOOK QUORUM",
        "CONSUL_SNAPSHOT_INTERVAL, TAG_CHECK FIRST_JOIN REJOIN LAUNCH_HOOK QUORUM",
        "AWS_ENDPOINT_URL_AUTO_SCALING, TAG_CHECK FIRST_JOIN REJOIN QUORUM SNAPSHOT"
    })
    void hasNoDutyThatNeedsAWrongVariable(String name, String duties) {
        String features = "CONSUL_SNAPSHOT_URL=s3://bucket;CONSUL_LAUNCH_HOOK=in;";
        PlannedAgent agent = plan(SERVER + features + name + "=x").starts().says(name);

        DutyProfile profile = DutyProfile.of(
                AgentRole.SERVER, agent.settings(), agent.result().discovery(), Optional.empty());

        assertEquals(duties, profile.duties().stream().map(Duty::name).collect(Collectors.joining(" ")));
    }

    @Test
    void readsATimeOfManyPartsAndRefusesAValueAboveTheLimit() {
        assertEquals(Optional.of(Duration.ofMinutes(500)), Durations.parse("1s".repeat(30_000)));
        plan("CONSUL_AUTOSCALING_GROUP=" + "a".repeat(65_537)).says("CONSUL_AUTOSCALING_GROUP", "65536");
    }

    private PlannedAgent plan(String assignments) {
        Map<String, String> variables = new HashMap<>();
        for (String assignment : assignments.split(";", -1)) {
            String[] parts = assignment.split("=", 2);
            variables.put(parts[0], parts[1]);
        }
        return PlannedAgent.of(home, variables);
    }
}

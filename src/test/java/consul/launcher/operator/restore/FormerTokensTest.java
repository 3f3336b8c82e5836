package consul.launcher.operator.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.AclClient;
import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Environment;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.archive.UnknownFormatException;
import consul.launcher.testkit.SnapshotFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import okio.Buffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Which changes of the token variables keep a snapshot from being restored unasked.
final class FormerTokensTest {
    private static final String MANAGEMENT = "CONSUL_ACL_MANAGEMENT_TOKEN";
    private static final String AGENT = "CONSUL_ACL_AGENT_TOKEN";
    private static final String DEFAULT = "CONSUL_ACL_DEFAULT_TOKEN";

    private static final int TOKEN_KIND = 17;

    @TempDir
    private Path directory;

    /// With a key before the tokens.
    private final Buffer state = new Buffer().write(SnapshotFile.state(2));

    private final Map<String, String> variables =
            new HashMap<>(Map.of(MANAGEMENT, secret(1), AGENT, secret(2), DEFAULT, secret(3)));

    private boolean isSecondary;

    @Test
    void namesNothingAfterALossWithTheSameSecrets() throws IOException {
        addTokens(1, 2, 3);

        assertEquals(List.of(), changed());
    }

    @Test
    void namesEveryVariableOfAClusterThatWasRebuiltWithNewSecrets() throws IOException {
        addTokens(4, 5, 6);

        assertEquals(List.of(MANAGEMENT, AGENT, DEFAULT), changed());
    }

    @Test
    void namesOnlyTheVariableThatHasChanged() throws IOException {
        addTokens(1, 5, 3);

        assertEquals(List.of(AGENT), changed());
    }

    @ParameterizedTest
    @ValueSource(strings = {"Master Token", "Initial Management Token", "Bootstrap Token (Global Management)"})
    void knowsAManagementTokenByEachOfConsulsDescriptions(String description) throws IOException {
        addToken(4, description, "");

        assertEquals(List.of(MANAGEMENT), changed());
    }

    @Test
    void namesNoSecretThatWasRotatedBeforeTheSnapshot() throws IOException {
        addTokens(4, 5, 6);
        addTokens(1, 2, 3);
        addTokens(7, 8, 9);

        assertEquals(List.of(), changed());
    }

    @Test
    void namesNoVariableWhoseTokenWasNotCreatedYet() throws IOException {
        addToken(1, "Initial Management Token", "");
        addToken(3, AclClient.DESCRIPTION, "consul-default");
        addToken(5, "a user's own", "consul-agent");

        assertEquals(List.of(), changed());
    }

    @Test
    void namesNothingInASnapshotWithoutTokens() throws IOException {
        assertEquals(List.of(), changed());
    }

    @Test
    void namesNoVariableThatIsUnsetNow() throws IOException {
        addTokens(1, 2, 6);
        variables.remove(DEFAULT);
        assertEquals(List.of(), changed());

        variables.clear();
        assertEquals(List.of(), changed());
    }

    @Test
    void namesNothingInASecondaryDatacenter() throws IOException {
        addTokens(4, 5, 6);
        isSecondary = true;

        assertEquals(List.of(), changed());
    }

    @Test
    void comparesTheSecretInAFileAsConsulGetsIt() throws IOException {
        addTokens(1, 2, 3);
        Path file = passAsFile(MANAGEMENT, secret(1).replace("-", "") + "\n");
        assertEquals(List.of(), changed());

        Files.writeString(file, secret(4));
        assertEquals(List.of(MANAGEMENT + "_FILE"), changed());
    }

    @Test
    void takesAnInvalidSecretForNoUnsetOneAndDoesNotQuoteIt() throws IOException {
        passAsFile(MANAGEMENT, "hunter2");

        String message = assertThrows(SnapshotException.class, this::changed).getMessage();

        assertTrue(message.contains(MANAGEMENT + "_FILE"), message);
        assertFalse(message.contains("hunter2"), message);
    }

    @Test
    void refusesATokenWhosePoliciesAreNoList() {
        state.writeByte(TOKEN_KIND).writeByte(0x81);
        addTexts("Policies", "none");

        assertThrows(UnknownFormatException.class, this::changed);
    }

    private List<String> changed() throws IOException {
        Path snapshot = SnapshotFile.write(
                directory.resolve("snapshot"), 10, state.snapshot().toByteArray());
        return FormerTokens.changedVariables(
                snapshot, Settings.read(new Environment(variables)).security(), isSecondary);
    }

    private Path passAsFile(String variable, String content) throws IOException {
        Path file = Files.writeString(directory.resolve("secret"), content);
        variables.remove(variable);
        variables.put(variable + "_FILE", file.toString());
        return file;
    }

    private void addTokens(int management, int agent, int ofApplications) {
        addToken(management, "Initial Management Token", "global-management");
        addToken(agent, AclClient.DESCRIPTION, "consul-agent");
        addToken(ofApplications, AclClient.DESCRIPTION, "consul-default");
    }

    /// A map of three fields, of which the last is a list of one map.
    private void addToken(int number, String description, String policy) {
        state.writeByte(TOKEN_KIND).writeByte(0x83);
        addTexts("SecretID", secret(number), "Description", description, "Policies");
        state.writeByte(0x91).writeByte(0x81);
        addTexts("Name", policy);
    }

    private void addTexts(String... texts) {
        for (String text : texts) {
            state.writeByte(0xd9).writeByte(text.length()).writeUtf8(text);
        }
    }

    private static String secret(int number) {
        return "11111111-2222-3333-4444-55555555555" + number;
    }
}

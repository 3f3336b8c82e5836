package consul.launcher.operator.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.operator.store.FileSnapshotStore;
import consul.launcher.operator.store.StoredSnapshot;
import consul.launcher.testkit.FakeAgent;
import consul.launcher.testkit.SnapshotFile;
import consul.launcher.testkit.Unchecked;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import mockwebserver3.MockResponse;
import okio.Buffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SnapshotSaverTest {
    private static final String PATH = "/v1/snapshot";
    private static final String RESET =
            "failed to decode response: read tcp 172.131.100.101:51261->172.131.100.102:8300:"
                    + " read: connection reset by peer";

    @AutoClose
    private final FakeAgent agent = new FakeAgent("1", 1);

    @TempDir
    private Path directory;

    @TempDir
    private Path temporary;

    @Test
    void saysWhatToDoWhereNoAgentAnswers() {
        var none = new ApiAnswer.Unreachable<>("no answer from http://127.0.0.1:8500: Connection refused", false);

        assertEquals(
                "Consul can't be asked who it is: no answer from http://127.0.0.1:8500: Connection refused: start the"
                        + " agent, or set CONSUL_HTTP_ADDR to where it listens",
                assertThrows(SnapshotException.class, () -> ConsulAnswers.value(none, "who it is"))
                        .getMessage());
    }

    @Test
    void storesAnIntactSnapshot() throws IOException {
        answerWith(intact());

        assertEquals(List.of(save()), stored());
        assertEquals(1, agent.asked(PATH));
    }

    @Test
    void asksAgainWhenTheLeaderResetsTheConnection() throws IOException {
        answerWith(error(RESET), intact());

        assertEquals(List.of(save()), stored());
    }

    @Test
    void asksAgainForASnapshotThatWasCutOff() throws IOException {
        answerWith(cutOff(), intact());

        assertEquals(List.of(save()), stored());
    }

    @Test
    void storesNothingAndPointsToTheLeaderWhenEverySnapshotIsCutOff() throws IOException {
        answerWith(cutOff());

        String message = assertThrows(SnapshotException.class, this::save).getMessage();

        assertTrue(message.contains("is not a complete Consul snapshot"), message);
        assertTrue(message.endsWith("take it on the leader"), message);
        assertEquals(List.of(), stored());
    }

    @Test
    void asksOnlyOnceAfterAnyOtherError() {
        answerWith(error("No cluster leader"));

        assertThrows(SnapshotException.class, this::save);
        assertEquals(1, agent.asked(PATH));
    }

    /// A snapshot holds all tokens.
    @AfterEach
    void leavesNoTemporaryCopy() {
        assertEquals(List.of(), Unchecked.list(temporary));
    }

    /// The last response is repeated.
    private void answerWith(MockResponse... responses) {
        agent.onAsked = question -> {
            if (question.equals(PATH)) {
                int count = (int) Math.min(agent.asked(PATH), responses.length);
                agent.next.put(PATH, responses[count - 1]);
            }
        };
    }

    private MockResponse intact() throws IOException {
        return new MockResponse.Builder().body(new Buffer().write(archive())).build();
    }

    private MockResponse cutOff() throws IOException {
        byte[] archive = archive();
        Buffer half = new Buffer().write(archive, 0, archive.length / 2);
        return new MockResponse.Builder().body(half).build();
    }

    private static MockResponse error(String text) {
        return new MockResponse.Builder().code(500).body(text).build();
    }

    private byte[] archive() throws IOException {
        return Files.readAllBytes(SnapshotFile.write(directory.resolve("sent"), 10, SnapshotFile.state(2)));
    }

    private StoredSnapshot save() throws SnapshotException {
        var store = new FileSnapshotStore(directory);
        return new SnapshotSaver(agent.open(), store, 0, temporary, InstantSource.system(), (_, _) -> {}).save();
    }

    private List<StoredSnapshot> stored() throws SnapshotException {
        return new FileSnapshotStore(directory).list();
    }
}

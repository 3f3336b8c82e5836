package consul.launcher.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class NewServerTest {

    private static final Instant FIRST = Instant.parse("2026-12-17T12:00:00Z");
    private static final Instant LATER = FIRST.plusSeconds(60);

    @TempDir
    private Path data;

    @Test
    void isNewWithoutRaftStateAndStaysSoWhenItIsRestarted() throws IOException {
        assertEquals(Optional.of(FIRST), NewServer.since(data, FIRST));

        NewServer.mark(data, FIRST);
        writeRaftState();

        assertEquals(Optional.of(FIRST), NewServer.since(data, LATER));
    }

    @Test
    void isNotNewWithRaftStateOfBefore() throws IOException {
        writeRaftState();

        assertEquals(Optional.empty(), NewServer.since(data, LATER));
    }

    @Test
    void isNewAgainWhereTheRaftStateIsGone() throws IOException {
        NewServer.mark(data, FIRST);
        Files.createDirectory(data.resolve("raft"));

        assertEquals(Optional.of(LATER), NewServer.since(data, LATER));
    }

    @Test
    void isNoMoreOnceItsClusterIsSettled() throws IOException {
        NewServer.mark(data, FIRST);
        writeRaftState();

        NewServer.settled(data);

        assertEquals(Optional.empty(), NewServer.since(data, LATER));
    }

    private void writeRaftState() throws IOException {
        Files.createDirectory(data.resolve("raft"));
        Files.writeString(data.resolve("raft/raft.db"), "");
    }
}

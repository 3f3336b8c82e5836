package consul.launcher.agent.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class NodeIdMarkTest {

    private static final String ID = "a1-b2";
    private static final Instant MADE = Instant.parse("2026-11-22T12:00:00Z");

    @TempDir
    private Path data;

    @Test
    void keepsTheTimeOfANewIdWhenItsFileIsCopied() throws IOException {
        var mark = new NodeIdMark(files(), /* isNewNode= */ true);
        mark.poll();
        storeId(MADE);
        mark.poll();

        storeId(MADE.plusSeconds(3600));
        mark.poll();

        assertEquals(Optional.of(MADE), NodeIdMark.madeAt(files(), ID));
    }

    @Test
    void knowsNoTimeOfAnIdThatIsNotNew() throws IOException {
        storeId(MADE);

        new NodeIdMark(files(), /* isNewNode= */ false).poll();

        assertEquals(Optional.empty(), NodeIdMark.madeAt(files(), ID));
    }

    @ParameterizedTest
    @ValueSource(strings = {"other 2026-11-22T12:00:00Z", ID, ID + " 2026-11"})
    void ignoresAMarkThatIsDamagedOrOfAnotherId(String text) throws IOException {
        files().write("launcher/node-id-made", text);

        assertEquals(Optional.empty(), NodeIdMark.madeAt(files(), ID));
    }

    private void storeId(Instant at) throws IOException {
        Path file = Files.writeString(data.resolve("node-id"), ID);
        Files.setLastModifiedTime(file, FileTime.from(at));
    }

    private LauncherFiles files() {
        return new LauncherFiles(data);
    }
}

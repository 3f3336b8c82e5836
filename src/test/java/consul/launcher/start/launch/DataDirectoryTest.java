package consul.launcher.start.launch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import consul.launcher.testkit.RecordedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DataDirectoryTest {

    @TempDir
    private Path data;

    private final RecordedLog log = new RecordedLog();

    @Test
    void deletesOnlyTheServiceAndTheCheckOfARestoreThatWasWaiting() throws IOException {
        List<Path> obsolete = register("0a", "consul-restore");
        List<Path> others = register("0b", "consul-snapshot");

        DataDirectory.deleteRestoreService(data, log.log());

        assertEquals(
                others,
                Stream.concat(obsolete.stream(), others.stream())
                        .filter(Files::exists)
                        .toList());
        assertEquals("", log.toString());
    }

    private List<Path> register(String hash, String id) throws IOException {
        return List.of(
                write("services", hash, "{\"Service\": {\"ID\": \"" + id + "\"}}"),
                write("checks", hash, "{\"Check\": {\"ServiceID\": \"" + id + "\"}}"));
    }

    private Path write(String directory, String name, String json) throws IOException {
        return Files.writeString(
                Files.createDirectories(data.resolve(directory)).resolve(name), json);
    }
}

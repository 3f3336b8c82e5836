package consul.launcher.operator.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import consul.launcher.common.settings.Settings;
import consul.launcher.common.variable.Environment;
import consul.launcher.operator.archive.SnapshotArchive;
import consul.launcher.operator.archive.SnapshotException;
import consul.launcher.testkit.S3Server;
import consul.launcher.testkit.SnapshotFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Against an S3 server of somebody else's, which checks signatures.
@Tag("slow")
final class S3SnapshotStoreProcessIT {

    private static final String ADDRESS = "127.0.91.1";

    @TempDir
    private Path home;

    private static SnapshotStore store(S3Server server, String url, String secret) throws SnapshotException {
        Map<String, String> variables = new HashMap<>(server.environment());
        variables.put("CONSUL_SNAPSHOT_URL", url);
        variables.merge("AWS_SECRET_ACCESS_KEY", secret, String::concat);
        return SnapshotStore.open(Settings.read(new Environment(variables)), (_, _) -> {});
    }

    private static String failure(SnapshotStore store) {
        return assertThrows(SnapshotException.class, store::list).getMessage();
    }

    @Test
    void keepsSnapshotsAndTexts() throws IOException {
        Path file = SnapshotFile.write(home.resolve("a.snap"), 9, SnapshotFile.state(2));
        SnapshotArchive archive = SnapshotArchive.read(file);
        SnapshotName name = SnapshotName.of(archive, Instant.now(), "dc1", "1.21.0+ent");
        try (S3Server server = S3Server.start(home, ADDRESS, "bucket")) {
            SnapshotStore store = store(server, "s3://bucket/a b~*'(é)/%2F/+".replaceAll("[ é]", ""), "");
            assertEquals(List.of(), store.list());
            assertEquals(Optional.empty(), store.readText("cluster"));

            StoredSnapshot stored = store.put(name, file);
            store.writeText("cluster", "zwei ü");

            assertEquals(List.of(stored), store.list());
            assertEquals(Optional.of("zwei ü"), store.readText("cluster"));

            Path copy = home.resolve("copy");
            store.get(stored.name(), copy);
            assertArrayEquals(Files.readAllBytes(file), Files.readAllBytes(copy));

            store.delete(stored.name().toString());
            assertEquals(List.of(), store.list());

            SnapshotStore stranger = store(server, "s3://bucket", "x");
            assertTrue(failure(stranger).contains("SignatureDoesNotMatch"), () -> failure(stranger));
            SnapshotStore missing = store(server, "s3://nowhere", "");
            assertTrue(
                    failure(missing).endsWith("create the bucket, or correct CONSUL_SNAPSHOT_URL"),
                    () -> failure(missing));
        }
    }
}

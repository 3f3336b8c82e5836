package consul.launcher.agent.data;

import consul.launcher.common.files.DirectoryListing;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;

/// Opens files that Consul's user owns. The launcher may be root, so it opens regular files only, and no link.
public final class ConsulFiles {

    private ConsulFiles() {}

    static InputStream open(Path file) throws IOException {
        if (!Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new IOException(file + " is no regular file");
        }
        return Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS);
    }

    /// The file's text; empty if it can't be read or has more bytes than the limit.
    public static String text(Path file, int limit) {
        try (InputStream in = open(file)) {
            byte[] bytes = in.readNBytes(limit + 1);
            return bytes.length > limit ? "" : new String(bytes, StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "";
        }
    }

    /// The directory's entries; none if it can't be listed.
    static List<Path> entries(Path directory) {
        try {
            return DirectoryListing.of(directory);
        } catch (IOException e) {
            return List.of();
        }
    }
}

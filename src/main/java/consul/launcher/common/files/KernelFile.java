package consul.launcher.common.files;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/// Reads files of `/proc` and `/sys`. One that can't be read counts as empty: its process has ended or belongs to
/// another user, or this kernel lacks it.
public final class KernelFile {

    private KernelFile() {}

    public static String text(Path file) {
        try {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return "";
        }
    }

    /// The rest of the first line that begins with the key.
    public static Optional<String> field(Path file, String key) {
        return text(file)
                .lines()
                .filter(line -> line.startsWith(key))
                .findFirst()
                .map(line -> line.substring(key.length()).strip());
    }
}

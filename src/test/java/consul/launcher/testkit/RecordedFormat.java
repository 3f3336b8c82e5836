package consul.launcher.testkit;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// The recording of each format of the stored state, in `src/test/resources/formats`. Its README lists them.
public final class RecordedFormat {

    /// For `@MethodSource`: the formats that `bin/lib/record-state` has recorded.
    public static final String SINCE_4 = "consul.launcher.testkit.RecordedFormat#since4";

    private static final Path ROOT = Path.of("src/test/resources/formats");

    private RecordedFormat() {}

    public static List<Integer> since4() {
        return since(4);
    }

    /// That format and the later ones, the oldest first.
    public static List<Integer> since(int first) {
        return Unchecked.list(ROOT).stream()
                .filter(Files::isDirectory)
                .map(directory -> Integer.valueOf(directory.getFileName().toString()))
                .filter(format -> format >= first)
                .sorted()
                .toList();
    }

    /// The directory of a format. Only for reading.
    public static Path path(int format) {
        return ROOT.resolve(Integer.toString(format));
    }

    /// @param state a directory of a format, such as `2/start`
    public static void copy(String state, Path to) {
        Command.of("cp", "-r", ROOT.resolve(state) + "/.", to).run().exits(0);
    }
}

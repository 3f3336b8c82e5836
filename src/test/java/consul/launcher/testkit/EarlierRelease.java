package consul.launcher.testkit;

import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;

/// The files that earlier releases wrote, in `src/test/resources/earlier-releases`.
public final class EarlierRelease {

    /// For `@MethodSource`: the version of each release whose state `bin/lib/record-state` has recorded.
    public static final String RECORDED = "consul.launcher.testkit.EarlierRelease#recorded";

    private static final Path ROOT = Path.of("src/test/resources/earlier-releases");

    private EarlierRelease() {}

    /// The oldest first.
    public static List<String> recorded() {
        return Unchecked.list(ROOT).stream()
                .filter(Files::isDirectory)
                .map(directory -> directory.getFileName().toString())
                .filter(name -> name.contains("."))
                .sorted(Comparator.comparing(Version::parse))
                .toList();
    }

    /// The path of a file or directory there, such as `0.3.0/store`. Only for reading.
    public static Path path(String name) {
        return ROOT.resolve(name);
    }

    /// @param state a directory there, such as `f3ecaa7/start`
    public static void copy(String state, Path to) {
        Command.of("cp", "-r", path(state) + "/.", to).run().exits(0);
    }
}

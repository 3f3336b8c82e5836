package consul.launcher.testkit;

import java.nio.file.Path;

/// The files that earlier releases wrote, in `src/test/resources/earlier-releases`.
public final class EarlierRelease {

    private EarlierRelease() {}

    /// @param state a directory there, such as `f3ecaa7/start`
    public static void copy(String state, Path to) {
        Command.of("cp", "-r", "src/test/resources/earlier-releases/" + state + "/.", to)
                .run()
                .exits(0);
    }
}

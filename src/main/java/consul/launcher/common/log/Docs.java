package consul.launcher.common.log;

import java.io.File;
import java.nio.file.Path;

/// The pages of the documentation, for messages. The build installs them beside the launcher's jar.
public final class Docs {

    private static final Path JAR_IN_IMAGE = Path.of("/opt/consul-launcher/consul-launcher.jar");

    private Docs() {}

    /// The absolute path of a page such as `recovery.md`.
    public static Path page(String name) {
        return jar().resolveSibling("docs").resolve(name);
    }

    /// The starter script puts the jar first on the class path.
    private static Path jar() {
        Path first = Path.of(System.getProperty("java.class.path", "").split(File.pathSeparator, 2)[0]);
        return first.endsWith("consul-launcher.jar") ? first.toAbsolutePath().normalize() : JAR_IN_IMAGE;
    }

    public static String runbook(String section) {
        return page("runbook.md") + "#" + section;
    }

    public static String troubleshooting(String section) {
        return page("troubleshooting.md") + "#" + section;
    }
}

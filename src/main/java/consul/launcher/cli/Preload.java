package consul.launcher.cli;

import java.math.BigDecimal;
import java.security.Security;

/// Initialises two slow parts of the JDK on a second processor while the settings are read. okhttp lists the security
/// providers, and Jackson's parser needs `BigDecimal`. The AOT cache covers neither, and they are a quarter of a start.
public final class Preload {

    private Preload() {}

    public static void start() {
        try {
            Thread.ofPlatform().daemon().name("preload").start(Preload::initialise);
        } catch (OutOfMemoryError e) {
            // The limit on threads is reached. The start goes on, only slower.
        }
    }

    private static void initialise() {
        try {
            var _ = Security.getProviders();
            var _ = BigDecimal.ONE;
        } catch (RuntimeException | Error e) {
            // The thread that needs these classes reports the failure.
        }
    }
}

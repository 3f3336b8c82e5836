package consul.launcher.cli;

import java.math.BigDecimal;
import java.security.Security;
import java.text.DateFormat;

/// Initialises slow parts of the JDK on a second processor, in the order in which the start needs them. slf4j reads its
/// settings from the jar and formats a date, okhttp lists the security providers, and Jackson's parser needs
/// `BigDecimal`. The AOT cache covers none of that.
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
            var _ = Preload.class.getResource("/simplelogger.properties");
            var _ = DateFormat.getInstance();
            var _ = Security.getProviders();
            var _ = BigDecimal.ONE;
        } catch (RuntimeException | Error e) {
            // The thread that needs these classes reports the failure.
        }
    }
}

package consul.launcher.config;

import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.simple.SimpleServiceProvider;

/// The launcher's log: one line for each event, with secrets in URLs masked. `simplelogger.properties` gives it
/// Consul's own form, so that one parser reads both: `2026-11-22T21:19:28.850Z [INFO]  launcher: …`.
public final class Log {

    private final BiConsumer<Level, String> out;
    private final boolean repeats;
    private volatile String last = "";

    /// @param out gets the level, and what follows it in the line
    public Log(BiConsumer<Level, String> out) {
        this(out, true);
    }

    private Log(BiConsumer<Level, String> out, boolean repeats) {
        this.out = out;
        this.repeats = repeats;
    }

    public static Log toSlf4j() {
        // Throws if the provider's jar can't be opened. slf4j would go on, and drop every line.
        var _ = new SimpleServiceProvider();
        Logger logger = LoggerFactory.getLogger("launcher");
        return new Log((level, line) -> logger.atLevel(level).log(line));
    }

    /// The same log for something that is polled: it drops a message that equals the one before.
    public Log withoutRepetitions() {
        return new Log(out, false);
    }

    public void info(String message) {
        write(Level.INFO, message);
    }

    public void warn(String message) {
        write(Level.WARN, message);
    }

    public void error(String message) {
        write(Level.ERROR, message);
    }

    private void write(Level level, String text) {
        if (!repeats && text.equals(last)) {
            return;
        }
        last = text;
        // Masked here too, since messages of libraries quote variables.
        String masked = UrlMasker.inText(text);
        String oneLine = masked.replace("\n", "\\n").replaceAll("\\p{Cc}", "?");
        // Consul pads the shorter levels to the width of ERROR.
        String padding = level == Level.ERROR ? "" : " ";
        out.accept(level, padding + "launcher: " + oneLine);
    }
}

package consul.launcher.common.log;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.simple.SimpleServiceProvider;

/// The launcher's log: one [safe line][ScreenText#line] for each event. `simplelogger.properties` gives it
/// Consul's own form, so that one parser reads both: `2026-11-22T21:19:28.850Z [INFO]  launcher: …`.
public final class Log {

    private static final PrintStream STDERR =
            new PrintStream(new FileOutputStream(FileDescriptor.err), false, StandardCharsets.UTF_8);

    private final LogOutput out;
    private final LoggedFaults faults;
    private final boolean repeats;
    private volatile String last = "";

    /// @param out gets the level, and what follows it in the line
    public Log(BiConsumer<Level, String> out) {
        this(new LogOutput(out, out), new LoggedFaults(), true);
    }

    private Log(LogOutput out, LoggedFaults faults, boolean repeats) {
        this.out = out;
        this.faults = faults;
        this.repeats = repeats;
    }

    public static Log toSlf4j() {
        // Throws if the provider's jar can't be opened. slf4j would go on, and drop every line.
        var _ = new SimpleServiceProvider();
        Logger logger = LoggerFactory.getLogger("launcher");
        var out = new LogOutput((level, line) -> logger.atLevel(level).log(line), (_, line) -> printWhole(line));
        return new Log(out, new LoggedFaults(), true);
    }

    /// Bypasses slf4j, whose form is fixed at its start. One write keeps Consul's output out of the line.
    private static void printWhole(String line) {
        STDERR.writeBytes((line + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /// Chooses between text and JSON, also for the logs that were derived from this one.
    public void setJson(boolean json) {
        out.setJson(json);
    }

    public boolean isJson() {
        return out.isJson();
    }

    public LoggedFaults faults() {
        return faults;
    }

    /// The same log for something that is polled: it drops a message that equals the one before.
    public Log withoutRepetitions() {
        return new Log(out, faults, false);
    }

    /// The caller decides whether `CONSUL_LAUNCHER_DEBUG` asks for it.
    public void debug(String message) {
        write(Level.DEBUG, message);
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

    /// Runs work whose failure must not stop Consul or other work, and logs the failure. An OutOfMemoryError is caught
    /// too, since the next attempt may need less memory.
    ///
    /// @param activity for the message, such as `watching the agent`
    public void guard(String activity, Runnable work) {
        try {
            work.run();
        } catch (RuntimeException | Error e) {
            bug(activity, e);
        }
    }

    /// Logs an unexpected exception, either as the operating system limit that caused it, or as a bug.
    public void bug(String activity, Throwable thrown) {
        // One cause, such as a lack of memory, is a repetition wherever it strikes.
        write(Level.ERROR, activity + thrown, ResourceLimits.explain(thrown, activity));
    }

    /// Warns of a lasting fault, unless it has already been logged since the topic was last [fixed][#fixed].
    ///
    /// @param fault identifies the fault, whatever the wording of the message
    public void warnOnce(String topic, String fault, String message) {
        if (faults.add(topic, fault)) {
            warn(message);
        }
    }

    /// Logs that a topic's faults are fixed, if it had any.
    public void fixed(String topic, String message) {
        if (faults.clear(topic)) {
            info(message);
        }
    }

    /// Writes the status line, which is JSON in either form of the log.
    public void status(String mark, Map<String, Long> figures) {
        out.writeStatus(mark, figures);
    }

    private void write(Level level, String text) {
        write(level, text, text);
    }

    /// @param kind equal for the messages that count as repetitions
    private void write(Level level, String kind, String text) {
        if (!repeats && kind.equals(last)) {
            return;
        }
        last = kind;
        out.write(level, ScreenText.line(text));
    }
}

package consul.launcher.cli;

import consul.launcher.launch.LauncherContext;
import consul.launcher.operator.snapshot.TransferProgress;
import java.io.IOException;
import java.nio.file.Files;

/// One line of a terminal that says how far a command got; nothing where the output goes elsewhere.
final class ProgressLine implements TransferProgress {

    /// Moves to the beginning of the line and clears it.
    private static final String CLEAR = "\r\033[K";

    private static final long PAUSE_NANOS = 200_000_000;

    private final LauncherContext context;
    private final boolean terminal;
    private String step = "";
    private long shown;

    ProgressLine(LauncherContext context) {
        this.context = context;
        this.terminal = isTerminal(context);
    }

    private static boolean isTerminal(LauncherContext context) {
        try {
            String out =
                    Files.readSymbolicLink(context.proc().resolve("self/fd/1")).toString();
            return out.startsWith("/dev/pts/") || out.startsWith("/dev/tty") || out.equals("/dev/console");
        } catch (IOException e) {
            return false;
        }
    }

    @Override
    public void at(String now, long bytes) {
        long time = System.nanoTime();
        if (terminal && (!now.equals(step) || time - shown > PAUSE_NANOS)) {
            step = now;
            shown = time;
            context.print(CLEAR + now + (bytes > 0 ? ", " + SnapshotCommand.bytes(bytes) : "") + " …");
        }
    }

    void clear() {
        if (terminal) {
            context.print(CLEAR);
        }
    }
}

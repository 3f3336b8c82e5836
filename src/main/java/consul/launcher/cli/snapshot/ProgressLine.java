package consul.launcher.cli.snapshot;

import consul.launcher.cli.terminal.Terminal;
import consul.launcher.operator.store.TransferProgress;
import consul.launcher.start.context.LauncherContext;

/// Shows a transfer's progress in one line of a terminal. Prints nothing if stdout is no terminal.
final class ProgressLine implements TransferProgress {

    /// Moves to the beginning of the line and clears it.
    private static final String CLEAR = "\r\033[K";

    private static final long PAUSE_NANOS = 200_000_000;

    private final LauncherContext context;
    private final boolean terminal;
    private String shownStep = "";
    private long shownAtNanos;

    ProgressLine(LauncherContext context) {
        this.context = context;
        this.terminal = Terminal.device(context).isPresent();
    }

    @Override
    public void at(String step, long bytes) {
        long now = System.nanoTime();
        boolean justShown = step.equals(shownStep) && now - shownAtNanos <= PAUSE_NANOS;
        if (!terminal || justShown) {
            return;
        }
        shownStep = step;
        shownAtNanos = now;
        String amount = bytes > 0 ? ", " + SnapshotText.bytes(bytes) : "";
        context.printLaidOut(CLEAR + step + amount + " …");
    }

    void clear() {
        if (terminal) {
            context.printLaidOut(CLEAR);
        }
    }
}

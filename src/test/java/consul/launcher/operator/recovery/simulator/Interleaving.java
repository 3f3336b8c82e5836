package consul.launcher.operator.recovery.simulator;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Lets the polls of several launchers take turns in any order. A poll that waits in a nested step of the history goes
/// on only after all later polls have ended, which would hide the races of an agreement.
///
/// Each poll has a thread, but only one thread runs at a time, so a seed always tells the same history.
final class Interleaving {

    private static final class Poll {
        final Semaphore turn = new Semaphore(0);
        long due;
    }

    private final SplittableRandom random;
    private final LongSupplier clock;
    private final List<Poll> paused = new ArrayList<>();
    private final Semaphore historysTurn = new Semaphore(0);

    private @Nullable Poll running;
    private @Nullable Throwable failure;
    private boolean hasEnded;

    Interleaving(SplittableRandom random, LongSupplier clock) {
        this.random = random;
        this.clock = clock;
    }

    /// Returns when the work has ended or pauses.
    void start(Runnable work) {
        running = new Poll();
        Thread.startVirtualThread(() -> {
            try {
                work.run();
            } catch (RuntimeException | Error e) {
                failure = e;
            } finally {
                historysTurn.release();
            }
        });
        awaitRunning();
    }

    /// Whether the caller is such work.
    boolean isInside() {
        return running != null;
    }

    /// @param seconds 0 lets only the others act
    void pause(int seconds) {
        Poll poll = running;
        if (poll == null || hasEnded) {
            return;
        }
        poll.due = clock.getAsLong() + seconds;
        paused.add(poll);
        historysTurn.release();
        poll.turn.acquireUninterruptibly();
    }

    void resumeDue() {
        for (List<Poll> due = due(); !due.isEmpty(); due = due()) {
            Poll next = due.get(random.nextInt(due.size()));
            paused.remove(next);
            running = next;
            next.turn.release();
            awaitRunning();
        }
    }

    /// Leaves no thread behind.
    ///
    /// @param kill makes the paused work end without any effect
    void end(Runnable kill) {
        if (!paused.isEmpty()) {
            hasEnded = true;
            kill.run();
            resumeDue();
        }
    }

    private List<Poll> due() {
        return paused.stream()
                .filter(poll -> hasEnded || poll.due <= clock.getAsLong())
                .toList();
    }

    private void awaitRunning() {
        historysTurn.acquireUninterruptibly();
        running = null;
        if (failure != null) {
            throw new AssertionError("a launcher has failed at second " + clock.getAsLong(), failure);
        }
    }
}

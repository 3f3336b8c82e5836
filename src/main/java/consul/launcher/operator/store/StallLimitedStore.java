package consul.launcher.operator.store;

import consul.launcher.agent.api.Deadline;
import consul.launcher.operator.archive.SnapshotException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/// A [FileSnapshotStore] that fails where that would hang, as on an EFS that doesn't answer.
///
/// No write begins while an earlier one hangs, so a late write can't replace a newer one. A call on a mount that was
/// replaced may never end, so other calls are tried again. Each may leave a thread behind, so the pauses double.
/// For one thread.
final class StallLimitedStore implements SnapshotStore {

    private static final Duration LIMIT = Duration.ofSeconds(20);

    private interface Call {
        void make() throws SnapshotException;
    }

    private final SnapshotStore store;
    private final Path directory;
    private final Duration limit;

    private CompletableFuture<?> lastCall = CompletableFuture.completedFuture(true);
    private CompletableFuture<?> lastWrite = lastCall;
    private Duration pause;
    private Deadline nextTry = new Deadline(Duration.ZERO);

    StallLimitedStore(Path directory) {
        this(new FileSnapshotStore(directory), directory, LIMIT);
    }

    /// @param limit for how long a call may make no progress
    StallLimitedStore(SnapshotStore store, Path directory, Duration limit) {
        this.store = store;
        this.directory = directory;
        this.limit = limit;
        this.pause = limit;
    }

    @Override
    public void visitFiles(Visitor visitor) throws SnapshotException {
        var visited = new AtomicLong();
        Visitor counting = (name, size) -> {
            visited.incrementAndGet();
            return visitor.visit(name, size);
        };
        await(begin(() -> store.visitFiles(counting)), visited::get);
    }

    /// Has no limit, since its progress can't be seen.
    @Override
    public StoredSnapshot put(SnapshotName name, Path archive) throws SnapshotException {
        return store.put(name, archive);
    }

    @Override
    public void copy(String name, Path to) throws SnapshotException {
        await(begin(() -> store.copy(name, to)), to.toFile()::length);
    }

    @Override
    public void delete(String name) throws SnapshotException {
        write(() -> store.delete(name));
    }

    @Override
    public Optional<String> readText(String name) throws SnapshotException {
        var text = new AtomicReference<String>();
        await(begin(() -> store.readText(name).ifPresent(text::set)), () -> 0);
        return Optional.ofNullable(text.get());
    }

    @Override
    public void writeText(String name, String text) throws SnapshotException {
        write(() -> store.writeText(name, text));
    }

    private void write(Call call) throws SnapshotException {
        if (!lastWrite.isDone()) {
            throw new SnapshotException("a write to " + directory + " hangs: check its mount and its file server."
                    + " If those work, restart this server");
        }
        lastWrite = begin(call);
        await(lastWrite, () -> 0);
    }

    private CompletableFuture<?> begin(Call call) throws SnapshotException {
        if (!lastCall.isDone()) {
            if (!nextTry.hasPassed()) {
                throw stalled();
            }
            pause = pause.multipliedBy(2);
        }
        lastCall = Deadline.inBackground(() -> {
            try {
                call.make();
                return true;
            } catch (SnapshotException e) {
                throw new CompletionException(e);
            }
        });
        return lastCall;
    }

    /// @param progress changes for as long as the call gets on
    private void await(CompletableFuture<?> call, LongSupplier progress) throws SnapshotException {
        while (true) {
            long before = progress.getAsLong();
            try {
                call.get(limit.toMillis(), TimeUnit.MILLISECONDS);
                return;
            } catch (TimeoutException e) {
                if (progress.getAsLong() == before) {
                    nextTry = new Deadline(pause);
                    throw stalled();
                }
            } catch (ExecutionException e) {
                if (e.getCause() instanceof SnapshotException failure) {
                    throw failure;
                }
                throw new IllegalStateException(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new SnapshotException("the wait for " + directory + " was interrupted");
            }
        }
    }

    private SnapshotException stalled() {
        return new SnapshotException(
                directory + " hasn't answered for " + limit.toSeconds() + " s: check its mount and its file server");
    }
}

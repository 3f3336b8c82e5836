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
import java.util.function.LongSupplier;

/// A [FileSnapshotStore] that fails where that would hang, as on an EFS that doesn't answer.
///
/// No call begins while one that was given up still hangs, so a late write can't replace a newer one. For one thread.
final class StallLimitedStore implements SnapshotStore {

    private static final Duration LIMIT = Duration.ofSeconds(20);

    private interface Call<T> {
        T make() throws SnapshotException;
    }

    private interface Action {
        void run() throws SnapshotException;
    }

    private final SnapshotStore store;
    private final Path directory;
    private final Duration limit;

    private CompletableFuture<?> last = CompletableFuture.completedFuture(true);

    StallLimitedStore(Path directory) {
        this(directory, LIMIT);
    }

    /// @param limit for how long a call may make no progress
    StallLimitedStore(Path directory, Duration limit) {
        this.store = new FileSnapshotStore(directory);
        this.directory = directory;
        this.limit = limit;
    }

    @Override
    public void visitFiles(Visitor visitor) throws SnapshotException {
        var visited = new AtomicLong();
        Visitor counting = (name, size) -> {
            visited.incrementAndGet();
            return visitor.visit(name, size);
        };
        run(() -> store.visitFiles(counting), visited::get);
    }

    /// Has no limit, since its progress can't be seen.
    @Override
    public StoredSnapshot put(SnapshotName name, Path archive) throws SnapshotException {
        return store.put(name, archive);
    }

    @Override
    public void copy(String name, Path to) throws SnapshotException {
        run(() -> store.copy(name, to), to.toFile()::length);
    }

    @Override
    public void delete(String name) throws SnapshotException {
        run(() -> store.delete(name), () -> 0);
    }

    @Override
    public Optional<String> readText(String name) throws SnapshotException {
        return call(() -> store.readText(name), () -> 0);
    }

    @Override
    public void writeText(String name, String text) throws SnapshotException {
        run(() -> store.writeText(name, text), () -> 0);
    }

    private void run(Action action, LongSupplier progress) throws SnapshotException {
        Call<Boolean> withResult = () -> {
            action.run();
            return true;
        };
        var _ = call(withResult, progress);
    }

    /// @param progress changes for as long as the call gets on
    private <T> T call(Call<T> call, LongSupplier progress) throws SnapshotException {
        if (!last.isDone()) {
            throw stalled();
        }
        CompletableFuture<T> result = Deadline.inBackground(() -> {
            try {
                return call.make();
            } catch (SnapshotException e) {
                throw new CompletionException(e);
            }
        });
        last = result;
        return await(result, progress);
    }

    private <T> T await(CompletableFuture<T> result, LongSupplier progress) throws SnapshotException {
        while (true) {
            long before = progress.getAsLong();
            try {
                return result.get(limit.toMillis(), TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                if (progress.getAsLong() == before) {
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

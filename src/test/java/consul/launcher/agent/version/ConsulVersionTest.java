package consul.launcher.agent.version;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import consul.launcher.host.container.CommandRunner;
import consul.launcher.testkit.Eventually;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class ConsulVersionTest {

    private final AtomicInteger calls = new AtomicInteger();

    @Test
    void doesNotRunAHangingCommandAgainForAThreadThatWaitedForIt() throws InterruptedException {
        var timeout = new CompletableFuture<Void>();
        CommandRunner runner = ConsulVersion.askingOnce(_ -> {
            calls.incrementAndGet();
            timeout.join();
            throw new IOException("no end within 10 s");
        });
        Thread first = askAndWait(runner);
        Thread second = askAndWait(runner);

        timeout.complete(null);
        first.join();
        second.join();

        assertEquals(1, calls.get());
    }

    private static Thread askAndWait(CommandRunner runner) {
        Thread thread = Thread.ofPlatform().daemon().start(() -> {
            var _ = ConsulVersion.ask(runner);
        });
        Eventually.until("the thread to wait", () -> thread.getState() != Thread.State.RUNNABLE);
        return thread;
    }

    @Test
    void asksAgainAfterAFailureAndKeepsTheAnswer() {
        CommandRunner runner = ConsulVersion.askingOnce(_ -> {
            if (calls.incrementAndGet() == 1) {
                throw new IOException("no end within 10 s");
            }
            return new CommandRunner.Result(0, "Consul v1.8.7");
        });

        assertEquals(Optional.empty(), ConsulVersion.ask(runner));
        assertEquals(Optional.of(new ConsulVersion(1, 8, 7)), ConsulVersion.ask(runner));
        assertEquals(Optional.of(new ConsulVersion(1, 8, 7)), ConsulVersion.ask(runner));
        assertEquals(2, calls.get());
    }

    @Test
    void passesOnThatTheLimitOnThreadsIsReached() {
        CommandRunner runner = ConsulVersion.askingOnce(_ -> {
            throw new OutOfMemoryError("unable to create native thread");
        });

        assertThrows(OutOfMemoryError.class, () -> ConsulVersion.ask(runner));
    }
}

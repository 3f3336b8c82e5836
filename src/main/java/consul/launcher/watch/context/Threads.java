package consul.launcher.watch.context;

import consul.launcher.common.log.Log;
import java.util.concurrent.CountDownLatch;

/// Starts daemon threads. An interface, so that tests can imitate the failure when a container's thread limit is
/// reached.
public interface Threads {

    Threads DAEMON = (name, work) -> Thread.ofPlatform().daemon().name(name).start(work);

    /// Work that blocks, and so needs its own thread.
    interface Work {
        void run() throws InterruptedException;
    }

    void start(String name, Runnable work);

    /// Logs a failure of the work as a bug in that activity. The latch opens when the work has ended.
    default CountDownLatch start(String name, String activity, Log log, Work work) {
        CountDownLatch done = new CountDownLatch(1);
        start(name, () -> {
            try {
                work.run();
            } catch (RuntimeException | Error e) {
                log.bug(activity, e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } finally {
                done.countDown();
            }
        });
        return done;
    }
}

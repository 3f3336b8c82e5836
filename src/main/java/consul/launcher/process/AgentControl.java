package consul.launcher.process;

import java.io.IOException;
import java.util.function.IntPredicate;

/// Stops a supervised Consul for a recovery and starts it again, while the launcher goes on. Both block, and are for
/// one thread; if that thread ends in between, so does the launcher.
public interface AgentControl {

    /// Ends Consul by KILL, since by any other signal its configuration may make it leave, and returns when it is
    /// gone.
    ///
    /// @throws IOException if it can't be killed, or is being stopped already
    void stop() throws IOException;

    /// Starts the same command again, and returns when it runs.
    ///
    /// @throws IOException if it can't be started; the launcher ends then
    void start() throws IOException;

    /// Starts the same command again, where Consul may not survive its start.
    ///
    /// @param restart gets the exit code, on the supervisor's thread, if Consul ends by itself; true restarts it
    default void start(IntPredicate restart) throws IOException {
        start();
    }
}

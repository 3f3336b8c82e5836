package consul.launcher.host.process;

import java.io.IOException;
import java.util.Optional;
import java.util.Set;

/// Stops a supervised Consul and starts it again, while the launcher keeps running. The default methods are
/// those of a Consul whose process is out of reach.
public interface AgentControl {

    /// Ends Consul by KILL, since another signal may make it leave the cluster. Returns when it has ended.
    ///
    /// @throws IOException if it can't be killed, or is being stopped already
    void pause() throws IOException;

    /// Starts the command again, and returns when it runs.
    ///
    /// @throws IOException if it can't be started; the launcher ends then
    void resume() throws IOException;

    /// As [#resume], but leaves these arguments out of the command, for this start only.
    void resumeWithout(Set<String> words) throws IOException;

    /// Consul's process id; empty while none runs.
    default Optional<Long> pid() {
        return Optional.empty();
    }

    /// Sends KILL, and returns at once: it waits for no other thread, and logs nothing. Consul is started again when it
    /// has ended, unless it is being stopped or leaves.
    ///
    /// @return false if the launcher may not signal Consul
    default boolean killAndRestart() {
        return false;
    }
}

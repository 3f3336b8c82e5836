package consul.launcher.host.process;

import java.io.IOException;

/// Stops a supervised Consul and starts it again, while the launcher keeps running. All methods block.
public interface AgentControl {

    /// Ends Consul by KILL, since another signal may make it leave the cluster. Returns when it has ended.
    ///
    /// @throws IOException if it can't be killed, or is being stopped already
    void pause() throws IOException;

    /// Starts the command again, and returns when it runs.
    ///
    /// @throws IOException if it can't be started; the launcher ends then
    void resume() throws IOException;

    /// As [#resume], but leaves one argument out of the command, for this start only.
    void resumeWithout(String word) throws IOException;
}

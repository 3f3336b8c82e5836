package consul.launcher.protocol;

import java.io.IOException;

/// What the operator may have the launcher do to Consul's process. Each method blocks until it is done.
public interface ConsulControl {

    /// Kills Consul. If the operator ends or hangs afterwards, the launcher starts Consul with its old state.
    void stop() throws IOException;

    /// Takes back the plan that was written since the stop, if any, and starts Consul. Does nothing if Consul runs.
    void startAsBefore() throws IOException;

    /// Starts Consul, which takes in the `raft/peers.json` of this plan.
    void startWithPlan(String hash) throws IOException;
}

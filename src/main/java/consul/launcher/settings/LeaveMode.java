package consul.launcher.settings;

/// `CONSUL_LEAVE`: whether an agent that is told to stop leaves the cluster first.
public enum LeaveMode {
    /// A client leaves; a server leaves if its instance is going away and the cluster keeps its quorum without it.
    AUTO,
    /// Leaves whatever the consequences.
    ALWAYS,
    /// Never leaves.
    NEVER
}

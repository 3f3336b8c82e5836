package consul.launcher.operator.recovery.simulator;

/// As a [Weakness], for the restore of a lost cluster.
enum RestoreWeakness {
    NONE,
    /// A server overlooks the notes that name another plan than its own.
    OVERLOOKS_DISSENT,
    /// A server is a voter as soon as it has the snapshot.
    NOT_HELD_BACK,
    /// All states have the same checksum.
    ONE_CHECKSUM,
    /// A store that fails counts as empty.
    FAILURE_IS_EMPTY,
    /// The launcher leaves a snapshot in place that Consul dies of.
    NO_ROLLBACK
}

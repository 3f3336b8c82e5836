package consul.launcher.operator.recovery.simulator;

/// A way in which data is still lost, or an empty cluster is bootstrapped beside it, although the launchers do all that
/// they are built to do. The oracles tell these from violations, `SimulatorTest` bounds how often they come, and a test
/// of `EmptyClusterTest` or `StatedLossTest` shows each.
enum Gap {
    /// A server without a launcher has bootstrapped.
    NO_LAUNCHER,

    /// The server with the data has no tag.
    NO_TAG,

    /// EC2 has never answered the server that has bootstrapped, in five minutes.
    NO_EC2,

    /// Without hooks: the server with the data ran, but was silent and unknown to the new servers. They waited only two
    /// minutes, since it wasn't older than most of them.
    NO_HOOKS,

    /// The disk of a terminated instance came with a new one, after the bootstrap.
    OLD_DISK,

    /// The loss is understated: EC2 called a living instance terminated, which then died before EC2 answered again. A
    /// proof of death takes two answers, but its time is that of the first.
    DEAD_TOO_EARLY
}

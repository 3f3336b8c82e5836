package consul.launcher.operator.recovery;

/// A way in which data is still lost, or an empty cluster is ready, although the launchers do all that they are built
/// to do. The oracles tell these from violations, `SimulatorTest` bounds how often they come, and a test of
/// `EmptyClusterTest` or `StatedLossTest` shows each.
enum Gap {
    /// The data is replaced: the survivor's Consul already ran when it could first reach the empty cluster's leader.
    /// Only a start is guarded.
    SURVIVOR_RUNS,

    /// The data is replaced: at the survivor's start the empty cluster's log was as long as the one that the survivor
    /// had last recorded as committed.
    OUTGROWN,

    /// The data is replaced, or the empty cluster is ready: at the deciding moment EC2 or an agent refused to answer,
    /// or the leader had no tag.
    UNANSWERED,

    /// The data is replaced: the survivor, or a founder that counted it, runs without a launcher.
    NO_LAUNCHER,

    /// The empty cluster is ready: a server that joins it later can't tell that it is new. Only founders wait.
    JOINER_READY,

    /// The loss is understated: EC2 called a living instance terminated, which then died before EC2 answered again. A
    /// proof of death takes two answers, but its time is that of the first.
    DEAD_TOO_EARLY
}

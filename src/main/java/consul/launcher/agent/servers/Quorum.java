package consul.launcher.agent.servers;

/// Raft's rule: a leader needs more than half of the voters.
public final class Quorum {

    private Quorum() {}

    /// How many votes are a majority of this number of voters.
    public static int of(int voters) {
        return voters / 2 + 1;
    }

    public static boolean isReached(long count, long voters) {
        return count >= of(Math.toIntExact(voters));
    }
}

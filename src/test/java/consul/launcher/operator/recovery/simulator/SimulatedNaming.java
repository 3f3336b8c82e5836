package consul.launcher.operator.recovery.simulator;

/// How the servers of a simulated cluster get their node names.
enum SimulatedNaming {
    /// After the instance, at each start.
    INSTANCE,
    /// After the first instance of the disk, which keeps the name when it moves.
    KEPT,
    /// By the user.
    FREE,
    /// Host names, and every third server has neither a launcher nor node metadata.
    HALF_MOVED;

    /// @param mayBlock whether the history may be one that can't be recovered
    static SimulatedNaming of(long seed, boolean mayBlock) {
        if (mayBlock && seed % 8 == 0) {
            return HALF_MOVED;
        }
        return switch ((int) (seed % 3)) {
            case 0 -> INSTANCE;
            case 1 -> KEPT;
            default -> FREE;
        };
    }

    /// @param number how many servers were launched before this one
    void name(SimulatedServer server, int number) {
        if (this == INSTANCE || server.disk.nodeName.isEmpty()) {
            server.disk.nodeName = this == INSTANCE || this == KEPT ? server.id : "host-" + number;
        }
        server.name = server.disk.nodeName;
        server.hasMetadata = this != HALF_MOVED || number % 3 != 0;
    }
}

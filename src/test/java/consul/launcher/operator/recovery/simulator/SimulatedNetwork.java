package consul.launcher.operator.recovery.simulator;

/// What can't cross between the two sides of a partition. Gossip runs by UDP; raft and the HTTP API run by TCP.
final class SimulatedNetwork {

    enum Cut {
        ALL,
        TCP,
        GOSSIP
    }

    Cut cut = Cut.ALL;

    boolean carriesTcp(int side, int otherSide) {
        return side == otherSide || cut == Cut.GOSSIP;
    }

    boolean carriesGossip(int side, int otherSide) {
        return side == otherSide || cut == Cut.TCP;
    }
}

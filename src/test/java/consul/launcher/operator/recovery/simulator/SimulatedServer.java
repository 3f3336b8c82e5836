package consul.launcher.operator.recovery.simulator;

import consul.launcher.operator.aws.Ec2Instance.State;
import java.util.ArrayList;
import java.util.List;

/// An instance, and the Consul server on it.
final class SimulatedServer {

    static final long NEVER = Long.MIN_VALUE / 2;

    private record Change(long at, State state) {}

    final String id;
    final long launched;
    /// Its last launch. A start after a stop counts as one.
    long started;

    boolean tagged = true;

    /// Its node name, and whether its node metadata has its instance id.
    String name = "";

    boolean hasMetadata = true;
    String address;
    SimulatedDisk disk;

    State state = State.PENDING;
    private final List<Change> changes = new ArrayList<>();
    /// When the machine itself is off, which comes before EC2 says so.
    long dies = Long.MAX_VALUE;

    long boots;
    long terminates = Long.MAX_VALUE;

    boolean up;
    int group;
    boolean deniesAcl;
    boolean leader;
    long electedAt;
    String leaderAddress = "";
    long heard = NEVER;
    /// What Consul tells as its last contact; it forgets it when it restarts.
    long contact = NEVER;

    /// When it, or somebody it could reach, was or knew a leader.
    long couldSeeLeader = NEVER;

    int patience;
    /// For how many steps it gets no entries although it is in contact.
    int lags;
    /// Until when its disk takes no raft entry and no vote, while it answers every heartbeat.
    long stalledUntil = NEVER;
    /// Whether that disk is full, so that the launcher can't write either.
    boolean isFull;
    /// When it got a termination notice.
    long noticedAt = NEVER;

    SimulatedGossip gossip = new SimulatedGossip();
    /// That of its last Consul process.
    SimulatedGossip lastGossip = gossip;

    SimulatedBootstrap bootstrap = new SimulatedBootstrap();

    /// Whether its Consul runs with its real `-bootstrap-expect`.
    boolean mayBootstrap;

    private final SimulatedNetwork network;

    SimulatedServer(String id, String address, SimulatedDisk disk, SimulatedNetwork network, long now) {
        this.network = network;
        this.id = id;
        this.address = address;
        this.disk = disk;
        this.launched = now;
        this.started = now;
        change(State.PENDING, now);
    }

    void change(State to, long now) {
        state = to;
        changes.add(new Change(now, to));
    }

    boolean isGone() {
        return state == State.TERMINATED;
    }

    boolean isGoneFor(long seconds, long now) {
        return isGone() && now - changes.getLast().at() >= seconds;
    }

    boolean isEnding() {
        return state == State.SHUTTING_DOWN || isGone();
    }

    boolean isStalled(long now) {
        return now < stalledUntil;
    }

    boolean hasNotice() {
        return noticedAt != NEVER;
    }

    /// Only a launcher acts on a termination notice.
    boolean wantsToLeave() {
        return hasNotice() && hasMetadata && up;
    }

    /// What EC2 says, behind by `lag`; null-free: `UNKNOWN` where it doesn't list it.
    State seen(long now, long lag) {
        if (isGoneFor(3600, now)) {
            return State.UNKNOWN;
        }
        State seen = State.UNKNOWN;
        for (Change change : changes) {
            if (change.at() <= now - lag) {
                seen = change.state();
            }
        }
        return seen;
    }

    boolean reaches(SimulatedServer other) {
        return up && canAsk(other);
    }

    /// By HTTP, for which the own Consul needn't run.
    boolean canAsk(SimulatedServer other) {
        return other != this && other.up && network.carriesTcp(group, other.group);
    }

    boolean gossipsWith(SimulatedServer other) {
        return up && other != this && other.up && network.carriesGossip(group, other.group);
    }

    /// The process ends: by a stop, a kill, or with its machine.
    void down() {
        up = false;
        leader = false;
        leaderAddress = "";
        contact = NEVER;
        heard = NEVER;
        lastGossip = gossip;
        gossip = new SimulatedGossip();
        bootstrap = new SimulatedBootstrap();
    }

    boolean knowsLeader(long now) {
        return up && (leader || (!leaderAddress.isEmpty() && now - heard <= 4));
    }
}

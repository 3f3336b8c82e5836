package consul.launcher.operator.recovery.simulator;

import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.data.RestoredSnapshot.State;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A data directory: raft state, node id, and what the launcher keeps there. It can outlive its instance.
final class SimulatedDisk {

    /// One entry of a raft log; the same object in every log that has it, so two logs that have it agree up to it.
    static final class Entry {

        static final long NEVER = -1;

        final long term;
        /// [SimulatedConfig#NONE] for a client's write.
        final SimulatedConfig config;
        /// When it was first acknowledged, in seconds.
        long committedAt = NEVER;

        Entry(long term, SimulatedConfig config) {
            this.term = term;
            this.config = config;
        }

        boolean isConfig() {
            return !config.isNone();
        }
    }

    /// Raft's order for elections.
    static final Comparator<SimulatedDisk> BEST_LOG_FIRST = Comparator.comparingLong(SimulatedDisk::lastTerm)
            .thenComparingInt(disk -> disk.log.size())
            .reversed();

    final String raftId;

    /// The node name of its last start; empty before the first.
    String nodeName = "";

    long term;
    final List<Entry> log = new ArrayList<>();
    private final List<Integer> configs = new ArrayList<>();
    /// A configuration from peers.json, which stands in a snapshot behind the first entries.
    SimulatedConfig recovered = SimulatedConfig.NONE;

    int recoveredAt;
    int commit;
    /// When Consul first started with it.
    long begun = Entry.NEVER;

    /// Of the restored snapshot, which stands here as the first entry of the log.
    State restored = State.ABSENT;

    /// By name below the data directory.
    final Map<String, String> files = new HashMap<>();

    SimulatedDisk(String raftId) {
        this.raftId = raftId;
        files.put("node-id", raftId);
    }

    boolean isBlank() {
        return log.isEmpty();
    }

    void append(Entry entry) {
        log.add(entry);
        if (entry.isConfig()) {
            configs.add(log.size());
        }
    }

    private void truncate(int size) {
        while (log.size() > size) {
            log.removeLast();
        }
        while (!configs.isEmpty() && configs.getLast() > size) {
            configs.removeLast();
        }
    }

    /// The index of the latest configuration.
    int configIndex() {
        int last = configs.isEmpty() ? 0 : configs.getLast();
        return Math.max(last, recovered.isNone() ? 0 : recoveredAt);
    }

    SimulatedConfig config() {
        int last = configs.isEmpty() ? 0 : configs.getLast();
        if (!recovered.isNone() && recoveredAt >= last) {
            return recovered;
        }
        if (last == 1 && restored == State.HELD_BACK) {
            SimulatedConfig voters = log.getFirst().config;
            return voters.with(
                    new RaftServer(raftId, voters.slot(raftId).orElseThrow().address(), false));
        }
        return last == 0 ? SimulatedConfig.NONE : log.get(last - 1).config;
    }

    /// What `/v1/status/peers` lists. A server that is held back leaves itself out.
    List<String> peers() {
        return config().slots().stream()
                .filter(slot -> slot.voter() || restored != State.HELD_BACK)
                .map(RaftServer::address)
                .toList();
    }

    /// Whether raft has stored anything beside the restored snapshot.
    boolean hasOtherData() {
        return log.size() > (restored == State.ABSENT ? 0 : 1);
    }

    void takeOutRestored() {
        truncate(0);
        commit = 0;
        restored = State.ABSENT;
    }

    long lastTerm() {
        return log.isEmpty() ? 0 : log.getLast().term;
    }

    boolean has(Entry entry, int index) {
        return log.size() > index && log.get(index) == entry;
    }

    boolean isRelatedTo(SimulatedDisk other) {
        return isBlank() || other.isBlank() || log.getFirst() == other.log.getFirst();
    }

    /// Whether one of these servers has a configuration that has nobody in common with this one's.
    boolean sharesNoServerWith(List<SimulatedServer> others) {
        return others.stream()
                .map(other -> other.disk.config())
                .anyMatch(theirs -> config().slots().stream().noneMatch(slot -> theirs.names(slot.id())));
    }

    /// Current Consul doesn't even listen to a candidate that is no voter of its own configuration.
    boolean listensTo(SimulatedDisk candidate) {
        return isBlank() || config().isVoter(candidate.raftId);
    }

    /// Raft's rule for whom to vote for.
    boolean isAtLeastAsGoodAs(SimulatedDisk other) {
        return BEST_LOG_FIRST.compare(this, other) <= 0;
    }

    /// AppendEntries; and the snapshot, which has the configuration from peers.json, only where the log is too far
    /// behind. A survivor with the same log learns of that configuration with its next change.
    void follow(SimulatedDisk leader) {
        int common = Math.min(log.size(), leader.log.size());
        while (common > 0 && log.get(common - 1) != leader.log.get(common - 1)) {
            common--;
        }
        if (common < Math.max(recoveredAt, leader.recoveredAt)) {
            recovered = leader.recovered;
            recoveredAt = leader.recoveredAt;
        }
        truncate(common);
        for (int i = common; i < leader.log.size(); i++) {
            append(leader.log.get(i));
        }
        commit = Math.max(Math.min(commit, log.size()), Math.min(leader.commit, log.size()));
    }

    /// Consul starts and finds our peers.json: the whole log is committed under the new configuration.
    void ingest(SimulatedConfig config) {
        recovered = config;
        recoveredAt = log.size();
        commit = log.size();
    }
}

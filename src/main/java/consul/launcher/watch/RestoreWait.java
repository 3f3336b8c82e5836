package consul.launcher.watch;

import consul.launcher.config.Log;
import consul.launcher.consul.ApiAnswer;
import consul.launcher.consul.StateClient;
import consul.launcher.datadir.NewServerMark;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Keeps a new server from being ready until it is settled whether its cluster gets the state of a lost one.
final class RestoreWait {

    /// How long the leader has to announce a restore. A leader that takes no snapshots never does.
    private static final Duration LONGEST_SILENCE = Duration.ofSeconds(30);

    private final StateClient state;
    private final NewServerMark mark;
    private final InstantSource clock;
    private final Log log;

    private boolean over;
    private @Nullable Instant firstPoll;

    RestoreWait(WatchedAgent agent, Log log) {
        this.state = new StateClient(agent.client());
        this.mark = new NewServerMark(agent.files().data());
        this.clock = agent.clock();
        this.log = log;
        this.over = !agent.awaitsRestore();
    }

    boolean isOver() {
        return over;
    }

    /// For each poll with a leader.
    void poll() {
        if (over) {
            return;
        }
        if (firstPoll == null) {
            firstPoll = clock.instant();
            log.info("not ready yet: this cluster is new, and may get the state of a lost one");
        }
        boolean nobodyBegan = clock.instant().isAfter(firstPoll.plus(LONGEST_SILENCE)) && !exists(StateClient.BLANK_ID);
        if (nobodyBegan || exists(StateClient.CLUSTER_ID)) {
            end();
        }
    }

    /// For each poll of the leader: tells all servers to go on waiting. Its operator does that too, but may be slow to
    /// start or hang, and a single write to a server that is ready too early rules the restore out.
    void announce() {
        if (!over && !exists(StateClient.BLANK_ID)) {
            var _ = state.create(StateClient.BLANK_ID, UUID.randomUUID().toString());
        }
    }

    private void end() {
        over = true;
        try {
            mark.delete();
        } catch (IOException e) {
            log.warn("can't record that this server awaits no restore: " + e.getMessage());
        }
    }

    /// A key that can't be read counts as absent.
    private boolean exists(String key) {
        return state.key(key, true) instanceof ApiAnswer.Ok(Optional<String> value) && value.isPresent();
    }
}

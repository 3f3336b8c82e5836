package consul.launcher.watch;

import consul.launcher.config.Durations;
import consul.launcher.config.Log;
import consul.launcher.consul.AgentStatus;
import consul.launcher.consul.ApiAnswer;
import consul.launcher.consul.ConsulClient;
import consul.launcher.consul.StateClient;
import consul.launcher.operator.snapshot.SnapshotRound;
import consul.launcher.operator.snapshot.SnapshotRound.Report;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Starts the rounds in which the leader's launcher takes snapshots, each in a short-lived process, so that nothing of
/// them stays in this one. Holds the readiness of a server that began without state until it is settled whether its
/// cluster gets the state of a lost one.
public final class SnapshotSchedule {

    private static final Duration FIRST_PAUSE = Duration.ofSeconds(5);
    private static final Duration LONGEST_PAUSE = Duration.ofSeconds(60);

    /// How long the leader's launcher has to begin with a restore. An older one takes no snapshots, and never does.
    private static final Duration LONGEST_SILENCE = Duration.ofSeconds(30);

    public interface Rounds {

        /// Starts a round.
        Process start(ConsulClient agent) throws IOException;

        Report report() throws IOException;

        /// Whether this server began without state, and nothing is settled yet.
        boolean isUndecided();

        void settled() throws IOException;
    }

    private final Rounds rounds;
    private final ConsulClient agent;
    private final StateClient state;
    private final InstantSource clock;
    private final Log log;

    private volatile @Nullable Process round;
    private Optional<String> ownAddress = Optional.empty();
    private Instant next = Instant.MIN;
    private int attempts;

    /// Whether the service may be registered here.
    private boolean shown = true;

    private boolean undecided;
    private Optional<Instant> undecidedSince = Optional.empty();
    private String said = "";

    public SnapshotSchedule(Rounds rounds, ConsulClient agent, InstantSource clock, Log log) {
        this.rounds = rounds;
        this.agent = agent;
        this.state = new StateClient(agent);
        this.clock = clock;
        this.log = log;
        this.undecided = rounds.isUndecided();
    }

    /// The regular poll. Asks the agent only if something is to be found out, and waits for nothing else.
    ///
    /// @return whether the server may be ready, as far as snapshots go
    boolean poll(AgentStatus status) {
        Process last = round;
        if (last != null && !last.isAlive()) {
            round = null;
            finish(last.exitValue());
        }
        if (status.hasLeader()) {
            if (status.knownLeader().equals(ownAddress())) {
                lead();
            } else if (shown && ownAddress.isPresent()) {
                shown = !(state.deregister(SnapshotRound.SERVICE) instanceof ApiAnswer.Ok);
                next = Instant.MIN;
                attempts = 0;
            }
            undecided = undecided && !isSettled();
        }
        return !undecided;
    }

    void stop() {
        Process last = round;
        if (last != null) {
            last.destroy();
        }
    }

    private Optional<String> ownAddress() {
        if (ownAddress.isEmpty()) {
            ownAddress = agent.self().toOptional().map(self -> self.member().raftAddress());
        }
        return ownAddress;
    }

    private void lead() {
        shown = true;
        if (round == null && !clock.instant().isBefore(next)) {
            try {
                round = rounds.start(agent);
            } catch (IOException e) {
                tryAgain("no snapshot can be taken: " + e.getMessage());
            }
        }
    }

    private void finish(int exitCode) {
        try {
            if (exitCode != 0) {
                tryAgain("no snapshot was taken: the process for it ended with exit code " + exitCode);
                return;
            }
            Report report = rounds.report();
            if (report.next().isEmpty()) {
                tryAgain(report.trouble());
            } else {
                next = report.next().get();
                attempts = 0;
                say(report.trouble());
            }
        } catch (IOException e) {
            tryAgain("what came of a snapshot can't be read: " + e.getMessage());
        }
    }

    private void tryAgain(String trouble) {
        next = clock.instant().plus(Durations.backoff(FIRST_PAUSE, LONGEST_PAUSE, attempts++));
        say(trouble);
    }

    private void say(String trouble) {
        if (!trouble.equals(said) && !trouble.isEmpty()) {
            log.warn(trouble);
        }
        said = trouble;
    }

    private boolean isSettled() {
        Instant now = clock.instant();
        if (undecidedSince.isEmpty()) {
            undecidedSince = Optional.of(now);
            log.info("not ready yet: this cluster is new, and may get the state of a lost one");
        }
        boolean silent = now.isAfter(undecidedSince.get().plus(LONGEST_SILENCE)) && !exists(StateClient.BLANK_ID);
        if (!silent && !exists(StateClient.CLUSTER_ID)) {
            return false;
        }
        try {
            rounds.settled();
        } catch (IOException e) {
            say("that nothing is to be restored can't be kept: " + e.getMessage());
        }
        return true;
    }

    /// A key that can't be read counts as absent.
    private boolean exists(String key) {
        return state.key(key, true).toOptional().flatMap(value -> value).isPresent();
    }
}

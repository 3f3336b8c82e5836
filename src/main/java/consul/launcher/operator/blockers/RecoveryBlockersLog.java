package consul.launcher.operator.blockers;

import static consul.launcher.common.protocol.Prerequisite.SERVERS_ANSWER;

import consul.launcher.common.log.Log;
import consul.launcher.common.protocol.Prerequisite.Observation;
import consul.launcher.common.variable.Problem;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Logs each server that would block a quorum recovery once, and logs when none is left.
public final class RecoveryBlockersLog {

    /// Gossip shows a server as alive for up to half a minute after it has died, so a few missed answers are no fault.
    private static final int SILENT_ROUNDS = 3;

    /// The time after a change of the servers or the leader in which twice the rounds are needed. Each such change
    /// starts a round at once, so a server that restarts in a deployment can miss several within seconds.
    private static final Duration SETTLING_TIME = Duration.ofSeconds(30);

    private final Log log;

    /// For how many rounds in a row each server has been silent.
    private final Map<String, Integer> silences = new HashMap<>();

    private final Set<String> loggedUnidentified = new HashSet<>();
    private final Set<String> loggedSilent = new HashSet<>();
    private String loggedInstances = "";

    public RecoveryBlockersLog(Log log) {
        this.log = log;
    }

    /// What the next operator must know, so that it repeats no line.
    public record Memory(Map<String, Integer> silences, RecoveryBlockers logged, String instances) {}

    public Memory memory() {
        return new Memory(
                Map.copyOf(silences), new RecoveryBlockers(loggedUnidentified, loggedSilent), loggedInstances);
    }

    public void restore(Memory memory) {
        silences.putAll(memory.silences());
        loggedUnidentified.addAll(memory.logged().unidentified());
        loggedSilent.addAll(memory.logged().silent());
        loggedInstances = memory.instances();
    }

    /// Logs what [BlockingInstances] has found, unless it was the last such line.
    public void warnOfInstances(Problem problem) {
        if (!problem.line().equals(loggedInstances)) {
            loggedInstances = problem.line();
            log.warn(loggedInstances);
        }
    }

    public void forgetInstances() {
        loggedInstances = "";
    }

    /// The logged problems that still exist.
    public Observation observe() {
        List<Problem> gaps = new RecoveryBlockers(loggedUnidentified, loggedSilent).problems();
        String fault = gaps.isEmpty() ? loggedInstances : gaps.getFirst().line();
        return fault.isEmpty() ? SERVERS_ANSWER.holds("nothing would block it") : SERVERS_ANSWER.fails(fault);
    }

    /// @param sinceChange the time from the last change of the servers or the leader to this round
    public void update(RecoveryBlockers gaps, Duration sinceChange) {
        silences.keySet().retainAll(gaps.silent());
        if (gaps.equals(RecoveryBlockers.NONE)) {
            logFixed();
            return;
        }
        boolean hasSettled = sinceChange.compareTo(SETTLING_TIME) >= 0;
        int neededRounds = hasSettled ? SILENT_ROUNDS : 2 * SILENT_ROUNDS;
        Set<String> silent = new HashSet<>();
        for (String name : gaps.silent()) {
            int rounds = silences.merge(name, 1, Integer::sum);
            if (rounds >= neededRounds) {
                silent.add(name);
            }
        }
        silent.removeAll(loggedSilent);
        Set<String> unidentified = new HashSet<>(gaps.unidentified());
        unidentified.removeAll(loggedUnidentified);

        new RecoveryBlockers(unidentified, silent).problems().forEach(problem -> log.warn(problem.line()));
        loggedSilent.addAll(silent);
        loggedUnidentified.addAll(unidentified);
    }

    private void logFixed() {
        if (!loggedUnidentified.isEmpty() || !loggedSilent.isEmpty()) {
            log.info("quorum recovery now covers every server");
        }
        loggedUnidentified.clear();
        loggedSilent.clear();
    }
}

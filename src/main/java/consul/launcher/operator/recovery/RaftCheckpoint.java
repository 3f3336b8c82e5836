package consul.launcher.operator.recovery;

import consul.launcher.consul.Agents;
import consul.launcher.consul.ApiAnswer;

/// The raft snapshot that the own agent takes during one outage.
///
/// Consul splits an entry above 512 KiB, and panics if it replays the parts while it takes `peers.json` in. It doesn't
/// replay what a snapshot covers. The snapshot is taken early, because a Consul that is restarted without a leader
/// doesn't apply its log and so can't take one any more.
final class RaftCheckpoint {

    private static final int MAX_ATTEMPTS = 3;

    private final Agents agents;

    private ApiAnswer<?> outcome = new ApiAnswer.Unreachable<>("Consul has had no leader since its start", false);
    private int attempts;

    RaftCheckpoint(Agents agents) {
        this.agents = agents;
    }

    /// Takes the snapshot, unless that is done or has failed too often.
    void take() {
        if (outcome instanceof ApiAnswer.Ok || attempts >= MAX_ATTEMPTS) {
            return;
        }
        attempts++;
        outcome = agents.takeSnapshot();
    }

    /// The token may have got the rule since the warning.
    void retryIfDenied() {
        if (outcome instanceof ApiAnswer.Denied) {
            outcome = agents.takeSnapshot();
        }
    }

    /// The paragraph below a plan if there is no snapshot; empty text if there is one. The plan isn't blocked: few logs
    /// have such an entry, and the panic changes nothing on disk.
    String warning() {
        if (outcome instanceof ApiAnswer.Ok) {
            return "";
        }
        String warning = "Consul took no snapshot for this recovery (" + outcome.describe() + "). If a value near"
                + " 512 KiB is in its raft log, Consul dies of the plan and is started again with its old state";
        if (outcome instanceof ApiAnswer.Denied) {
            warning += ". To prevent that, give the launcher a management token, or run consul snapshot save -stale"
                    + " FILE on this server with one before the plan is applied";
        }
        return "\n" + warning + "\n";
    }
}

package consul.launcher.dispatch;

import consul.launcher.consul.Agents;
import consul.launcher.consul.ApiAnswer;
import consul.launcher.datadir.BootstrapMark;
import consul.launcher.datadir.RecoveryFiles;
import consul.launcher.datadir.StoredNode;
import consul.launcher.health.Health;
import consul.launcher.log.Log;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/// The launcher's part in the rule that a cluster is bootstrapped only if no earlier one can exist. A server without
/// raft data runs with `bootstrap_expect` 0 until it has joined a cluster, or until its operator has it restarted to
/// bootstrap one. This class ends an attempt that leads to nothing, also if the operator has died meanwhile.
public final class DeferredBootstrap {

    /// Without raft data Consul opens its API within seconds.
    private static final Duration LONGEST_SILENCE = Duration.ofMinutes(1);

    private final Agents agents;
    private final ConsulPause consul;
    private final RecoveryFiles files;
    private final Log log;

    private boolean isDeferred;
    private boolean hasAnswered;
    private Optional<Instant> firstPoll = Optional.empty();

    /// @param isDeferred whether Consul was started so
    public DeferredBootstrap(boolean isDeferred, Agents agents, ConsulPause consul, RecoveryFiles files, Log log) {
        this.isDeferred = isDeferred;
        this.agents = agents;
        this.consul = consul;
        this.files = files;
        this.log = log.withoutRepetitions();
    }

    /// For each poll. Returns whether the bootstrap is still deferred.
    public boolean poll(Health health) {
        if (isDeferred && !consul.isPaused()) {
            try {
                advance(health);
            } catch (IOException e) {
                log.warn("the bootstrap of a new cluster can't go on: " + e.getMessage());
            }
        }
        return isDeferred;
    }

    private void advance(Health health) throws IOException {
        firstPoll = firstPoll.or(() -> Optional.of(health.now()));
        boolean isWatched = health.leader().state() != Health.Leader.UNWATCHED;
        if (isWatched && agents.peers() instanceof ApiAnswer.Ok(List<String> peers)) {
            hasAnswered = true;
            if (!peers.isEmpty()) {
                end();
                return;
            }
        }
        if (hasAnswered) {
            consul.endOverdueBootstrap();
        } else if (health.now().isAfter(firstPoll.orElseThrow().plus(LONGEST_SILENCE))) {
            leaveItToConsul();
        }
    }

    /// No operator runs for an agent whose API can't be asked. Its cluster must get a leader all the same.
    private void leaveItToConsul() throws IOException {
        if (!new StoredNode(files.data(), Optional.empty()).hasBeenInCluster()) {
            log.warn("the launcher can't ask its own agent, and so can't rule out an earlier cluster: restarting"
                    + " Consul, which bootstraps one as soon as enough servers have joined");
            consul.restartToBootstrap();
        }
        end();
    }

    private void end() {
        isDeferred = false;
        try {
            new BootstrapMark(files).delete();
        } catch (IOException e) {
            // The next start defers the bootstrap again, which changes nothing for a server with raft data.
        }
    }
}

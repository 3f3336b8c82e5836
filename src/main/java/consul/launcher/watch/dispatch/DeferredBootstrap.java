package consul.launcher.watch.dispatch;

import consul.launcher.agent.api.PeerList;
import consul.launcher.agent.data.BootstrapReport;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.MarkFile;
import consul.launcher.agent.data.NewServerMark;
import consul.launcher.agent.data.ReportLine;
import consul.launcher.agent.data.RestoreJournal;
import consul.launcher.agent.data.StoredNode;
import consul.launcher.agent.servers.Agents;
import consul.launcher.common.log.Log;
import consul.launcher.watch.duty.AgentState;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/// The launcher's part of the rule that a cluster is bootstrapped only if no earlier cluster can exist. A server
/// without raft data runs with `bootstrap_expect` 0 until it has joined a cluster, or until its operator has it
/// restarted to bootstrap one. A restore counts as a part of that bootstrap. This class ends a bootstrap attempt that
/// doesn't succeed, even if the operator has died meanwhile.
public final class DeferredBootstrap {

    /// Without raft data Consul opens its API within seconds.
    private static final Duration LONGEST_SILENCE = Duration.ofMinutes(1);

    /// Longer than the operator's slowest check of EC2 and the other servers, even if the operator is killed a few
    /// times.
    private static final Duration LONGEST_WAIT_FOR_OPERATOR = Duration.ofMinutes(5);

    private final boolean mayRestore;
    private final Optional<String> owner;
    private final Agents agents;
    private final ConsulPause consul;
    private final LauncherFiles files;
    private final Log log;

    private boolean isDeferred;
    private boolean hasAnswered;
    private Optional<Instant> firstPoll = Optional.empty();

    /// @param isDeferred whether Consul was started with `bootstrap_expect` 0
    /// @param mayRestore whether the store may have a snapshot that the first leader must have
    /// @param owner this instance's id if the server is a new node
    public DeferredBootstrap(
            boolean isDeferred,
            boolean mayRestore,
            Optional<String> owner,
            Agents agents,
            ConsulPause consul,
            LauncherFiles files,
            Log log) {
        this.isDeferred = isDeferred;
        this.mayRestore = mayRestore;
        this.owner = owner;
        this.agents = agents;
        this.consul = consul;
        this.files = files;
        this.log = log.withoutRepetitions();
    }

    /// Call at each poll. Returns whether the bootstrap is still deferred.
    public boolean poll(AgentState agentState, boolean operatorHasReplied) {
        if (isDeferred && !consul.isPaused()) {
            try {
                advance(agentState, operatorHasReplied);
            } catch (IOException e) {
                log.warn("the bootstrap of a new cluster can't continue: " + e.getMessage());
            }
        }
        return isDeferred;
    }

    private void advance(AgentState agentState, boolean operatorHasReplied) throws IOException {
        firstPoll = firstPoll.or(() -> Optional.of(agentState.now()));
        boolean isWatched = agentState.leader().state() != AgentState.Leader.UNWATCHED;
        PeerList peers = isWatched ? PeerList.of(agents.peers()) : PeerList.UNKNOWN;
        hasAnswered |= peers != PeerList.UNKNOWN;
        if (peers == PeerList.SOME) {
            adoptData();
            if (!new RestoreJournal(files).exists()) {
                end();
            }
            return;
        }
        if (new RestoreJournal(files).exists()) {
            // The operator has begun, and a large snapshot keeps both it and Consul silent for minutes.
            consul.endOverdueBootstrap();
            return;
        }
        Duration waited = Duration.between(firstPoll.orElseThrow(), agentState.now());
        if (!hasAnswered && waited.compareTo(LONGEST_SILENCE) > 0) {
            leaveItToConsul("can't ask the local agent");
        } else if (!operatorHasReplied && waited.compareTo(LONGEST_WAIT_FOR_OPERATOR) > 0) {
            leaveItToConsul("gets no answer from its operator");
        } else {
            consul.endOverdueBootstrap();
        }
    }

    /// Lets Consul bootstrap by itself. No operator is going to decide, and the cluster must still get a leader, unless
    /// that would hide a lost cluster's data.
    private void leaveItToConsul(String why) throws IOException {
        if (mayRestore) {
            var line = new ReportLine(
                    "bootstrap blocked: the launcher " + why + ", and so can't look for a lost cluster's data",
                    Optional.of("see 'consul-launcher doctor'; for an empty cluster, set CONSUL_SNAPSHOT_RESTORE=off"));
            log.warn(line.text());
            new BootstrapReport(files).write(new BootstrapReport.Wait(BootstrapReport.Cause.EARLIER_CLUSTER, line));
            return;
        }
        if (!new StoredNode(files.data(), Optional.empty()).hasBeenInCluster()) {
            log.warn("the launcher " + why + ", and so can't rule out an earlier cluster: restarting Consul, which"
                    + " bootstraps one as soon as enough servers have joined");
            consul.restartToBootstrap();
        }
        end();
    }

    /// The operator does this only after a poll has seen a leader, and a new server may lose its leader before that.
    private void adoptData() {
        try {
            if (owner.isPresent()) {
                files.adopt(owner.get());
            }
        } catch (IOException e) {
            // The operator tries again once there is a leader, and warns.
        }
    }

    private void end() {
        isDeferred = false;
        try {
            MarkFile.deferredBootstrap(files).delete();
            new NewServerMark(files.data()).delete();
            new BootstrapReport(files).delete();
        } catch (IOException e) {
            // The next start defers the bootstrap again, which changes nothing for a server with raft data.
        }
    }
}

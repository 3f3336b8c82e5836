package consul.launcher.watch.raftlog;

import consul.launcher.agent.api.ApiAnswer;
import consul.launcher.agent.api.ApiAnswer.Failed;
import consul.launcher.agent.api.ApiAnswer.Ok;
import consul.launcher.agent.api.Member;
import consul.launcher.agent.api.RaftServer;
import consul.launcher.agent.api.RaftStats;
import consul.launcher.agent.data.CaughtUpMark;
import consul.launcher.agent.data.LauncherFiles;
import consul.launcher.agent.data.MarkFile;
import consul.launcher.agent.servers.AgentReport;
import consul.launcher.agent.servers.Agents;
import consul.launcher.common.log.Log;
import consul.launcher.common.time.Backoff;
import consul.launcher.watch.health.AgentObservation;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Records the last time at which this server's raft log was known to be complete. That time limits how many writes a
/// recovery can lose. The launcher does this, because it must happen before an outage, while no operator runs.
public final class RaftLogTracker {

    private static final Duration SAVE_INTERVAL = Duration.ofSeconds(30);
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(6);

    /// How long an unknown leader's log is waited for. One that stays slow must not keep this server from being ready.
    private static final Duration LONGEST_WAIT_FOR_LEADER = Duration.ofSeconds(15);

    private final Agents agents;
    private final LauncherFiles files;
    private final InstantSource clock;
    private final Log log;

    /// Has a short limit, since a recovery counts each pause as time whose writes may be lost.
    private final Backoff backoff = Backoff.afterDenials(Duration.ofMinutes(2));

    private RaftLogCompleteness completeness;
    private boolean hasDiverged;
    /// The leader that was last asked for its log.
    private String askedLeader = "";
    /// Until then this server counts as behind, since that leader is slow and may be another cluster's.
    private Instant leaderAwaitedUntil = Instant.MIN;
    private String ownAddress = "";
    private List<RaftServer> configuration = List.of();
    private Instant nextSave = Instant.MIN;

    public RaftLogTracker(Agents agents, LauncherFiles files, InstantSource clock, Log log) {
        this.agents = agents;
        this.files = files;
        this.clock = clock;
        this.log = log.withoutRepetitions();
        this.completeness = RaftLogCompleteness.atStart(load(files, clock.instant()));
        this.hasDiverged = MarkFile.diverged(files).exists();
    }

    /// A time in the future comes from a wrong clock, and would make the possible loss look smaller, so it is deleted.
    private static Optional<CaughtUpMark> load(LauncherFiles files, Instant now) {
        try {
            Optional<CaughtUpMark> saved = CaughtUpMark.read(files);
            if (saved.isPresent() && saved.get().at().isAfter(now)) {
                files.delete(CaughtUpMark.FILE);
                return Optional.empty();
            }
            return saved;
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    public Optional<Instant> completeAt() {
        return completeness.complete().map(CaughtUpMark::at);
    }

    /// The servers of the log's latest raft configuration, at the last comparison.
    public List<RaftServer> configuration() {
        return configuration;
    }

    public boolean isBehind() {
        Instant now = clock.instant();
        return now.isBefore(leaderAwaitedUntil) || completeness.isBehind(now);
    }

    /// Whether the server has followed the leader of another cluster with this log.
    public boolean hasDiverged() {
        return hasDiverged;
    }

    public void update(AgentObservation seen) {
        if (!hasDiverged) {
            compareIfDue(seen);
        }
        if (hasDiverged) {
            log.error(ServerStartRule.divergence(files));
        }
    }

    private void compareIfDue(AgentObservation seen) {
        if (!seen.hasLeader() || backoff.isPaused(clock.instant())) {
            return;
        }
        Optional<CaughtUpMark> before = completeness.complete();
        compareWith(seen.knownLeader().orElseThrow());
        if (!completeness.complete().equals(before)) {
            save(completeness.complete().orElseThrow());
        }
    }

    /// Reads the leader's log first, so that the local log has had time to reach the same entry.
    private void compareWith(String leader) {
        Instant asked = clock.instant();
        Optional<RaftStats> leadersLog = leader.equals(ownAddress) ? Optional.empty() : logOf(leader);
        Instant now = clock.instant();
        ApiAnswer<AgentReport> answer = agents.self();
        if (answer instanceof ApiAnswer.Denied) {
            backoff.failed(now);
        }
        if (!(answer instanceof ApiAnswer.Ok(AgentReport self))) {
            return;
        }
        backoff.reset();
        ownAddress = self.address();
        RaftStats ownLog = self.raft();
        configuration = ownLog.configuration();
        if (ownAddress.equals(leader)) {
            leaderAwaitedUntil = Instant.MIN;
            leadersLog = Optional.of(ownLog).filter(RaftStats::isLeader);
        }
        if (ownLog.lastContact().isEmpty()) {
            return;
        }
        var contact = new RaftLogCompleteness.Contact(
                leader, now.minus(ownLog.lastContact().get()));
        if (leadersLog.isEmpty()) {
            completeness = completeness.after(contact, ownLog);
            return;
        }
        checkSameCluster(leader, leadersLog.get());
        completeness = completeness.after(contact, ownLog, leadersLog.get(), asked);
    }

    /// Empty if the leader can't be asked, or is no longer the leader.
    private Optional<RaftStats> logOf(String leader) {
        String host = Member.host(leader);
        ApiAnswer<AgentReport> answer = agents.ask(Set.of(host), LEADER_TIMEOUT)
                .getOrDefault(host, new ApiAnswer.Unreachable<>("no answer", /* sent= */ false));
        if (!answer.isLate()) {
            leaderAwaitedUntil = Instant.MIN;
        } else if (!leader.equals(askedLeader) && !isInConfiguration(leader)) {
            leaderAwaitedUntil = clock.instant().plus(LONGEST_WAIT_FOR_LEADER);
        }
        askedLeader = leader;
        return switch (answer) {
            case Ok(AgentReport report) -> Optional.of(report.raft()).filter(RaftStats::isLeader);
            // The log isn't recorded as complete then. The server stays ready, since many leaders can never be asked.
            case Failed<?> _ -> Optional.empty();
        };
    }

    private boolean isInConfiguration(String address) {
        return configuration.stream().anyMatch(server -> server.address().equals(address));
    }

    private void checkSameCluster(String leader, RaftStats leadersLog) {
        Optional<CaughtUpMark> mark = completeness.complete();
        if (leader.equals(ownAddress) || mark.isEmpty() || !mark.get().isMissingFrom(leadersLog.lastIndex())) {
            return;
        }
        log.error("the leader " + leader + " lacks entries that this server has seen committed, up to index "
                + mark.get().index() + ": it leads another cluster");
        hasDiverged = true;
        try {
            MarkFile.diverged(files).write();
        } catch (IOException e) {
            log.warn(
                    "can't record that the leader is another cluster's, so a restart may forget it: " + e.getMessage());
        }
    }

    private void save(CaughtUpMark mark) {
        if (clock.instant().isBefore(nextSave)) {
            return;
        }
        nextSave = clock.instant().plus(SAVE_INTERVAL);
        try {
            mark.write(files);
        } catch (IOException e) {
            log.warn("can't save when this server's log was last complete: " + e.getMessage());
        }
    }
}

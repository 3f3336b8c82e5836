package consul.launcher.health;

import consul.launcher.config.Log;
import consul.launcher.consul.AgentReport;
import consul.launcher.consul.AgentStatus;
import consul.launcher.consul.Agents;
import consul.launcher.consul.ApiAnswer;
import consul.launcher.consul.Member;
import consul.launcher.consul.RaftStats;
import consul.launcher.datadir.RecoveryFiles;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;

/// Keeps the last time at which this server's raft log was known to be complete, which bounds the loss of a recovery.
/// That must be watched before an outage, when no operator runs.
final class LogTracker {

    private static final Duration SAVE_INTERVAL = Duration.ofSeconds(30);
    private static final Duration LEADER_TIMEOUT = Duration.ofSeconds(6);

    /// Consul logs each refusal as an error.
    private static final Duration DENIED_INTERVAL = Duration.ofMinutes(2);

    private final Agents agents;
    private final RecoveryFiles files;
    private final InstantSource clock;
    private final Log log;

    private LogCompleteness completeness = LogCompleteness.UNKNOWN;
    private Optional<Instant> completeAt;
    private String ownAddress = "";
    private Instant nextSave = Instant.MIN;
    private Instant nextComparison = Instant.MIN;

    LogTracker(Agents agents, RecoveryFiles files, InstantSource clock, Log log) {
        this.agents = agents;
        this.files = files;
        this.clock = clock;
        this.log = log.withoutRepetitions();
        this.completeAt = load(files, clock.instant());
    }

    /// A time in the future comes from a wrong clock, and would make a loss look smaller. It is deleted.
    private static Optional<Instant> load(RecoveryFiles files, Instant now) {
        try {
            Optional<Instant> saved = files.completeAt();
            if (saved.isPresent() && saved.get().isAfter(now)) {
                files.delete(RecoveryFiles.COMPLETE);
                return Optional.empty();
            }
            return saved;
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    Optional<Instant> completeAt() {
        return completeAt;
    }

    void update(AgentStatus status) {
        if (!status.hasLeader()) {
            return;
        }
        String leader = status.knownLeader().orElseThrow();
        Optional<Duration> sinceContact = status.sinceContact();
        if (completeness.caughtUp() && sinceContact.isPresent()) {
            completeness = completeness.afterContact(clock.instant().minus(sinceContact.get()), leader);
        } else if (!clock.instant().isBefore(nextComparison)) {
            compareWithLeader(leader);
        }
        if (completeness.caughtUp()) {
            save(completeness.contact());
        }
    }

    /// The leader's log is read first, so that the own log has had the time to reach that end.
    private void compareWithLeader(String leader) {
        boolean needsLeadersLog = !completeness.caughtUp() && !leader.equals(ownAddress);
        Optional<RaftStats> leadersLog = needsLeadersLog ? logOf(leader) : Optional.empty();
        Instant now = clock.instant();
        ApiAnswer<AgentReport> answer = agents.self();
        if (answer instanceof ApiAnswer.Denied) {
            nextComparison = now.plus(DENIED_INTERVAL);
        }
        if (!(answer instanceof ApiAnswer.Ok(AgentReport self))) {
            return;
        }
        ownAddress = self.address();
        RaftStats ownLog = self.raft();
        if (ownAddress.equals(leader)) {
            if (ownLog.state().equals("Leader")) {
                completeness = completeness.afterCatchingUp(now, leader);
            }
        } else if (ownLog.lastContact().isPresent()) {
            Instant contact = now.minus(ownLog.lastContact().get());
            if (leadersLog.isPresent() && LogCompleteness.reaches(ownLog, leadersLog.get())) {
                completeness = completeness.afterCatchingUp(contact, leader);
            } else {
                completeness = completeness.afterContact(contact, leader);
            }
        }
    }

    private Optional<RaftStats> logOf(String leader) {
        String host = Member.host(leader);
        if (agents.ask(Set.of(host), LEADER_TIMEOUT).get(host) instanceof ApiAnswer.Ok(AgentReport report)) {
            return Optional.of(report.raft());
        }
        return Optional.empty();
    }

    private void save(Instant contact) {
        completeAt = Optional.of(contact);
        if (clock.instant().isBefore(nextSave)) {
            return;
        }
        nextSave = clock.instant().plus(SAVE_INTERVAL);
        try {
            files.writeComplete(contact);
        } catch (IOException e) {
            log.warn("can't save when this server's log was last complete: " + e.getMessage());
        }
    }
}

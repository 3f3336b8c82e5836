package consul.launcher.status;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// All that `status` shows, and what follows from it. Pure.
///
/// @param clients empty if the agent doesn't list its members
public record ClusterStatus(
        Vitals vitals, ServerTable servers, Optional<Clients> clients, Verdict snapshots, Verdict recovery) {

    /// The thresholds of the templates' alarms.
    private static final int FEWEST_CERTIFICATE_DAYS = 30;

    private static final int FULL_DISK_PERCENT = 85;

    /// As monitoring plugins have them, the worst last.
    public enum Level {
        OK,
        WARNING,
        CRITICAL
    }

    public record Clients(long alive, long failed) {}

    /// A state in words, which is told as a warning unless it is good.
    public record Verdict(boolean good, String text) {
        public static final Verdict LATE = new Verdict(false, "unknown: no answer in time");
    }

    /// @param section of the runbook
    public record Finding(Level level, String text, String section) {}

    /// Empty if the agent is silent.
    public Optional<Boolean> hasLeader() {
        boolean isSilent = !vitals.hasLeader() && clients.isEmpty();
        return isSilent ? Optional.empty() : Optional.of(vitals.hasLeader());
    }

    public Level level() {
        return findings().stream()
                .map(Finding::level)
                .max(Comparator.naturalOrder())
                .orElse(Level.OK);
    }

    /// The worst first.
    public List<Finding> findings() {
        List<Finding> found = new ArrayList<>();
        if (!vitals.hasLeader()) {
            found.add(ofMissingLeader());
        }
        if (vitals.waitsForPerson()) {
            String what = vitals.hasLeader() ? "a restore" : "a recovery's plan";
            found.add(new Finding(Level.CRITICAL, what + " waits", "waiting"));
        }
        vitals.certificateDays().flatMap(ClusterStatus::ofCertificate).ifPresent(found::add);
        if (vitals.hasLeader()) {
            ofTolerance().ifPresent(found::add);
            ofRecovery().ifPresent(found::add);
        }
        if (!snapshots.good()) {
            found.add(warning("snapshots are old or can't be read", "old-snapshot"));
        }
        ofDisk().ifPresent(found::add);
        found.sort(Comparator.comparing(Finding::level).reversed());
        return found;
    }

    private Finding ofMissingLeader() {
        return hasLeader().isPresent()
                ? new Finding(Level.CRITICAL, "this agent knows no leader", "no-leader")
                : new Finding(
                        Level.CRITICAL,
                        "this agent doesn't answer in time, so ask again or ask another server",
                        "first");
    }

    private static Optional<Finding> ofCertificate(long days) {
        if (days < 0) {
            return Optional.of(new Finding(Level.CRITICAL, "the certificate has expired", "certificate"));
        }
        return days < FEWEST_CERTIFICATE_DAYS
                ? Optional.of(warning("the certificate expires soon", "certificate"))
                : Optional.empty();
    }

    private Optional<Finding> ofTolerance() {
        if (vitals.failureTolerance().isEmpty() || clients.isEmpty()) {
            return Optional.of(warning("the cluster's members or their health can't be read", "no-tolerance"));
        }
        if (vitals.failureTolerance().get() == 0) {
            return Optional.of(warning("one more failed server ends the quorum", "no-tolerance"));
        }
        if (servers.survivesZone().orElse(false)) {
            return Optional.empty();
        }
        return Optional.of(warning(whyNoZoneMayFail(), "no-tolerance"));
    }

    private String whyNoZoneMayFail() {
        Optional<ServerTable.Row> silent = servers.rows().stream()
                .filter(row -> row.votes() && !row.answers())
                .findFirst();
        if (silent.isPresent()) {
            return "the voter " + silent.get().name() + " doesn't answer, or isn't alive";
        }
        return servers.survivesZone().isPresent()
                ? "the loss of one zone may end the quorum"
                : "the servers' zones aren't known";
    }

    private Optional<Finding> ofRecovery() {
        if (recovery.equals(Verdict.LATE)) {
            return Optional.of(warning("it isn't known whether a recovery would work, so ask again", "first"));
        }
        return recovery.good()
                ? Optional.empty()
                : Optional.of(warning("a lost quorum may not be recovered", "no-leader"));
    }

    private Optional<Finding> ofDisk() {
        if (vitals.diskPercent().isEmpty()) {
            return Optional.of(warning("the data directory's disk can't be read", "disk"));
        }
        boolean isFull = vitals.diskPercent().get() >= FULL_DISK_PERCENT;
        return isFull ? Optional.of(warning("the disk is nearly full", "disk")) : Optional.empty();
    }

    private static Finding warning(String text, String section) {
        return new Finding(Level.WARNING, text, section);
    }
}

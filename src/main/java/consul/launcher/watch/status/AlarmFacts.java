package consul.launcher.watch.status;

import consul.launcher.watch.health.PendingRestore;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/// What one server knows about the conditions that need an administrator. A value is empty if it can't be read, or
/// doesn't apply.
///
/// @param hasPlan whether a recovery plan is pending
/// @param restore empty while there is a leader
/// @param failureTolerance how many more voters may fail
/// @param snapshotOverdue only the leader reports this
/// @param diskPercent the used share of the data directory's disk
/// @param excessMinQuorum autopilot's setting, if it waits for an administrator to lower it
public record AlarmFacts(
        boolean hasLeader,
        boolean hasPlan,
        Optional<PendingRestore> restore,
        Optional<Integer> failureTolerance,
        Optional<Boolean> snapshotOverdue,
        Optional<Certificates> certificates,
        Optional<Integer> diskPercent,
        Optional<MinQuorum> excessMinQuorum) {

    /// The agent's certificates and their authorities.
    ///
    /// @param daysLeft until the first of them expires; negative afterwards
    /// @param isOverdue whether the renewal of any of them is overdue
    public record Certificates(long daysLeft, boolean isOverdue) {}

    public Optional<Long> certificateDays() {
        return certificates.map(Certificates::daysLeft);
    }

    /// Whether a recovery plan is pending, or a restore is blocked.
    public boolean waitsForDecision() {
        return hasPlan || restore.filter(PendingRestore::isBlocked).isPresent();
    }

    /// The fields of the status line. They are numbers, because metric filters need numbers. The templates rely on
    /// their names.
    public Map<String, Long> figures() {
        Map<String, Long> figures = new LinkedHashMap<>();
        figures.put("leader", number(hasLeader));
        figures.put("waiting", number(waitsForDecision() || excessMinQuorum.isPresent()));
        failureTolerance.ifPresent(count -> figures.put("tolerance", count.longValue()));
        snapshotOverdue.ifPresent(overdue -> figures.put("snapshot_overdue", number(overdue)));
        certificateDays().ifPresent(days -> figures.put("certificate_days", days));
        certificates.ifPresent(all -> figures.put("certificate_overdue", number(all.isOverdue())));
        diskPercent.ifPresent(percent -> figures.put("disk_percent", percent.longValue()));
        return figures;
    }

    private static long number(boolean holds) {
        return holds ? 1 : 0;
    }
}

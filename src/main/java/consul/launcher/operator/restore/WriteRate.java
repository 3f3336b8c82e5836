package consul.launcher.operator.restore;

import consul.launcher.operator.restore.RestoreIndex.Reached;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// How much a lost cluster is assumed to have written at most, judged by the indexes and times of its snapshots. Pure.
///
/// @param perSecond raft entries, on average
/// @param burst further entries at any time. They also allow for clocks that differ
record WriteRate(long perSecond, long burst) {

    /// Assumed if the snapshots show no rate. It also caps a measured one, which may include the rise of a restore
    /// that the store doesn't know of.
    static final WriteRate HIGHEST = new WriteRate(1000, 5_000_000);

    /// Each restore adds this for good. A cluster that is restored on each working day needs 33 years for 2^31 by it.
    private static final long SMALLEST_BURST = 250_000;

    /// A cluster may have become busier since its last snapshot.
    private static final int HEADROOM = 2;

    /// A week of hourly snapshots. In a store that keeps all, one busy hour would otherwise count forever.
    private static final int SNAPSHOTS_JUDGED = 7 * 24;

    /// A shorter time says little about the average, so it is joined with the time before it.
    private static final Duration SHORTEST_SPAN = Duration.ofMinutes(5);

    /// The entries that a cluster wrote in some time.
    private record Span(long entries, Duration time) {
        static final Span EMPTY = new Span(0, Duration.ZERO);

        static Span between(Reached from, Reached to) {
            Duration time = Duration.between(from.at(), to.at());
            // A restore is noted a moment after it has happened, and so maybe after the next snapshot.
            return new Span(to.index() - from.index(), time.isNegative() ? Duration.ZERO : time);
        }

        Span plus(Span other) {
            return new Span(entries + other.entries, time.plus(other.time));
        }
    }

    /// Twice the highest rate between two snapshots, and twice the most entries between two as a burst.
    ///
    /// @param snapshots those of one datacenter, the newest first
    /// @param restores in any order
    static WriteRate of(List<Reached> snapshots, List<Reached> restores) {
        List<Span> spans = spans(snapshots.stream().limit(SNAPSHOTS_JUDGED).toList(), restores);
        if (spans.isEmpty()) {
            return HIGHEST;
        }
        long perSecond = 1;
        long burst = SMALLEST_BURST;
        for (Span span : spans) {
            long entries = HEADROOM * span.entries();
            perSecond = Math.max(perSecond, Math.ceilDiv(entries, span.time().toSeconds()));
            burst = Math.max(burst, SMALLEST_BURST + entries);
        }
        return new WriteRate(Math.min(perSecond, HIGHEST.perSecond), Math.min(burst, HIGHEST.burst));
    }

    private static List<Span> spans(List<Reached> snapshots, List<Reached> restores) {
        List<Span> spans = new ArrayList<>();
        Span joined = Span.EMPTY;
        for (int i = 0; i + 1 < snapshots.size(); i++) {
            Reached later = snapshots.get(i);
            Span span = Span.between(startOfWrites(snapshots.get(i + 1), later, restores), later);
            // The index goes back if a snapshot is restored as it is.
            if (span.entries() >= 0) {
                joined = joined.plus(span);
            }
            if (joined.time().compareTo(SHORTEST_SPAN) >= 0) {
                spans.add(joined);
                joined = Span.EMPTY;
            }
        }
        return spans;
    }

    /// The last restore between two snapshots, or else the earlier snapshot. If a restore's rise counted as writes,
    /// each restore would double the next one's rise.
    private static Reached startOfWrites(Reached earlier, Reached later, List<Reached> restores) {
        return restores.stream()
                .filter(restore -> restore.index() > earlier.index() && restore.index() <= later.index())
                .filter(restore -> !restore.at().isBefore(earlier.at()))
                .max(Comparator.comparingLong(Reached::index))
                .orElse(earlier);
    }
}

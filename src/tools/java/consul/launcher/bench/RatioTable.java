package consul.launcher.bench;

import java.util.List;

/// A table of this launcher's times, and their ratios to those of other revisions.
final class RatioTable {

    private final StringBuilder text = new StringBuilder();

    RatioTable(String subject, List<String> revisions) {
        text.append("| ").append(subject).append(" | milliseconds |");
        revisions.forEach(revision -> text.append(" ratio to ").append(revision).append(" |"));
        text.append("\n|").append("---|".repeat(revisions.size() + 2)).append('\n');
    }

    /// @param times this launcher's, and then those of each revision, from the same rounds
    void add(String name, List<Samples> times) {
        Samples own = times.getFirst();
        text.append("| ").append(name).append(" | ").append(own.text(0)).append(" |");
        for (Samples other : times.subList(1, times.size())) {
            text.append(' ').append(own.over(other).text(2)).append(" |");
        }
        text.append('\n');
    }

    @Override
    public String toString() {
        return text.toString();
    }
}

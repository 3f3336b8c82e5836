package consul.launcher.operator.recovery;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/// Finds what a launcher logs twice in a row. It compares all lines of a poll with those of the last poll that had any,
/// since a plan has many. Times don't count, since a message may differ in nothing else.
public final class RepeatedLines {

    /// Parts of the lines that tell of a new event each time.
    private static final List<String> EVENTS = List.of(
            "was ordered by", "operator was killed", "restarting Consul", "stopping Consul", "Consul was not stopped");

    private static final Pattern TIME = Pattern.compile("T\\d\\d:\\d\\d:[\\d.]++Z");

    private final List<String> current = new ArrayList<>();
    private List<String> previous = List.of();
    private Object cluster = "";

    public void add(String line) {
        current.add(TIME.matcher(line).replaceAll(""));
    }

    /// What is logged again under another leader, with other servers or with other rights is news.
    ///
    /// @param seen equal for as long as these stay the same
    public void beginPoll(Object seen) {
        if (!seen.equals(cluster)) {
            cluster = seen;
            previous = List.of();
        }
    }

    /// Returns the first line of a message that was repeated.
    public Optional<String> endPoll() {
        if (current.isEmpty()) {
            return Optional.empty();
        }
        List<String> message = List.copyOf(current);
        current.clear();
        boolean isRepeated = message.equals(previous) && message.stream().noneMatch(RepeatedLines::isEvent);
        previous = message;
        return isRepeated ? Optional.of(message.getFirst()) : Optional.empty();
    }

    private static boolean isEvent(String line) {
        return EVENTS.stream().anyMatch(line::contains);
    }
}

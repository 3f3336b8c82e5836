package consul.launcher.agent.data;

import consul.launcher.common.text.IpAddress;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// The members of a gossip pool, as serf records them in `serf/local.snapshot` (LAN) or `serf/remote.snapshot` (WAN).
///
/// Serf appends `alive: NAME ADDRESS:PORT` and `not-alive: NAME` as it learns of them, and each start of the agent
/// begins with the agent itself. A file that has grown large is compacted: the members that are alive, in random order,
/// then three clocks. <https://github.com/hashicorp/serf/blob/master/serf/snapshot.go>
final class SerfSnapshot {

    /// Serf compacts the file at 256 bytes for each member, so this is enough for 16,000 members.
    private static final int MAX_SIZE = 4 << 20;

    private static final Pattern ALIVE = Pattern.compile("alive: (\\P{Cntrl}{1,255}) (\\S{1,64}):[0-9]{1,5}");
    private static final String NOT_ALIVE = "not-alive: ";
    private static final String LEAVE = "leave";

    /// A member's latest `alive` line.
    ///
    /// @param position higher for a later line; 0 for all lines of a compaction, whose order means nothing
    private record AliveEntry(String host, int position) {}

    private final Map<String, AliveEntry> alive = new TreeMap<>();
    private Optional<String> creator = Optional.empty();
    private boolean hasLeft;

    private SerfSnapshot() {}

    /// A file that is missing, unreadable, too large or a link has no members.
    static SerfSnapshot read(Path file) {
        SerfSnapshot snapshot = new SerfSnapshot();
        String text = ConsulFiles.text(file, MAX_SIZE);
        // A last line without a line break was only partly written, and serf ignores it too.
        snapshot.replay(text.substring(0, text.lastIndexOf('\n') + 1).lines().toList());
        return snapshot;
    }

    private void replay(List<String> lines) {
        int compacted = compactedLines(lines);
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            Matcher member = ALIVE.matcher(line);
            if (member.matches()) {
                hasLeft = false;
                alive.put(member.group(1), new AliveEntry(member.group(2), i < compacted ? 0 : i + 1));
                if (i == 0 && compacted == 0) {
                    creator = Optional.of(member.group(1));
                }
            } else if (line.startsWith(NOT_ALIVE)) {
                alive.remove(line.substring(NOT_ALIVE.length()));
            } else if (line.equals(LEAVE)) {
                hasLeft = true;
            }
        }
    }

    /// The number of member lines that Serf wrote when it last compacted the file; 0 if it never did.
    private static int compactedLines(List<String> lines) {
        int members = 0;
        while (members < lines.size() && lines.get(members).startsWith("alive: ")) {
            members++;
        }
        int lastClock = members + 2;
        boolean isCompacted = lastClock < lines.size() && lines.get(lastClock).startsWith("query-clock: ");
        return isCompacted ? members : 0;
    }

    /// The agent's name when it created the file; empty after a compaction.
    Optional<String> creator() {
        return creator;
    }

    /// The address at which the [#creator] was last seen.
    Optional<String> creatorsHost() {
        return creator.map(alive::get).map(AliveEntry::host);
    }

    /// Whether the agent left the pool when it last ran.
    boolean hasLeft() {
        return hasLeft;
    }

    Set<String> names() {
        return alive.keySet();
    }

    /// The members' addresses, the one that was last seen alive first.
    Stream<String> hosts() {
        return alive.values().stream()
                .sorted(Comparator.comparingInt(AliveEntry::position).reversed())
                .map(AliveEntry::host);
    }

    /// The members that were last seen at one of these addresses.
    Set<String> namesAt(Set<InetAddress> addresses) {
        Set<String> names = new TreeSet<>();
        alive.forEach((name, entry) -> {
            if (IpAddress.parse(entry.host()).filter(addresses::contains).isPresent()) {
                names.add(name);
            }
        });
        return names;
    }

    /// The one among these names that was last seen alive; empty if none was, or the file doesn't show their order.
    Optional<String> latestOf(Collection<String> names) {
        TreeMap<Integer, List<String>> byPosition = new TreeMap<>();
        for (String name : new TreeSet<>(names)) {
            AliveEntry entry = alive.get(name);
            if (entry != null) {
                byPosition
                        .computeIfAbsent(entry.position(), _ -> new ArrayList<>())
                        .add(name);
            }
        }
        if (byPosition.isEmpty()) {
            return Optional.empty();
        }
        List<String> latest = byPosition.lastEntry().getValue();
        return latest.size() == 1 ? Optional.of(latest.getFirst()) : Optional.empty();
    }
}

package consul.launcher.operator.snapshot;

import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The identity of a cluster and the instances that its servers ran on, as a line of text in the store.
///
/// @param id random; also in the cluster's KV, and so in each of its snapshots
/// @param at when it was written
record ClusterMarker(String id, Instant at, Set<String> servers) {

    /// The text in the store about the cluster whose snapshots are in it.
    static final String OWNER = "cluster";

    /// The text in the store about clusters that want to restore a snapshot, a line for each.
    static final String CLAIMS = "restore";

    ClusterMarker {
        servers = Set.copyOf(servers);
    }

    static String text(List<ClusterMarker> markers) {
        return markers.stream()
                .map(marker ->
                        marker.id + " " + marker.at + " " + String.join(" ", new TreeSet<>(marker.servers)) + "\n")
                .collect(Collectors.joining());
    }

    static List<ClusterMarker> read(Optional<String> text) {
        return text.orElse("")
                .lines()
                .map(line -> Arrays.asList(line.strip().split(" +")))
                .filter(words -> words.size() > 1)
                .map(words -> new ClusterMarker(
                        words.getFirst(), Instant.parse(words.get(1)), Set.copyOf(words.subList(2, words.size()))))
                .toList();
    }
}

package consul.launcher.operator.store;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The id of a cluster and the instances of its servers, as a line of text in the store.
///
/// @param id random; also in the cluster's KV, and so in each of its snapshots
/// @param at when it was written
/// @param servers instance ids, and the node name of each server whose instance isn't known
public record ClusterMarker(String id, Instant at, Set<String> servers) {

    /// The file in the store that names the cluster which owns the snapshots.
    public static final String OWNER = "cluster";

    public ClusterMarker {
        servers = Set.copyOf(servers);
    }

    public static String text(List<ClusterMarker> markers) {
        return markers.stream().map(ClusterMarker::line).collect(Collectors.joining());
    }

    public static List<ClusterMarker> read(Optional<String> text) {
        List<ClusterMarker> markers = new ArrayList<>();
        for (String line : text.orElse("").lines().toList()) {
            List<String> words = List.of(line.strip().split(" +"));
            if (words.size() >= 2) {
                Set<String> servers = Set.copyOf(words.subList(2, words.size()));
                markers.add(new ClusterMarker(words.get(0), Instant.parse(words.get(1)), servers));
            }
        }
        return markers;
    }

    private String line() {
        return id + " " + at + " " + String.join(" ", new TreeSet<>(servers)) + "\n";
    }
}

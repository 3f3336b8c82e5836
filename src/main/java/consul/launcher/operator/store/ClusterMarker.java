package consul.launcher.operator.store;

import consul.launcher.operator.archive.SnapshotException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// The id of a cluster and the instances of its servers, as a line of text in the store.
///
/// @param id random; also in the cluster's KV, and so in each of its snapshots
/// @param at when it was written
/// @param servers instance ids, and the node name of each server whose instance isn't known
public record ClusterMarker(String id, Instant at, Set<String> servers) {

    /// The file in the store that names the cluster which owns the snapshots.
    public static final String OWNER = "cluster";

    /// The files in the store that name the clusters that want to restore a snapshot. Each cluster has its own, so none
    /// overwrites another's claim.
    private static final Pattern CLAIM = Pattern.compile("restore-[0-9a-f-]{36}");

    public ClusterMarker {
        servers = Set.copyOf(servers);
    }

    public static List<ClusterMarker> claimsIn(SnapshotStore store) throws SnapshotException {
        List<ClusterMarker> claims = new ArrayList<>();
        for (String name : store.find(CLAIM.asMatchPredicate()).keySet()) {
            claims.addAll(read(store, name));
        }
        return claims;
    }

    /// Adds or renews this cluster's claim.
    public void claim(SnapshotStore store) throws SnapshotException {
        store.writeText("restore-" + hashOf(id), line());
    }

    /// What stands for a cluster in a file's name. Not the id itself, since anybody may write the key with the id.
    public static UUID hashOf(String id) {
        return UUID.nameUUIDFromBytes(id.getBytes(StandardCharsets.UTF_8));
    }

    public static String text(List<ClusterMarker> markers) {
        return markers.stream().map(ClusterMarker::line).collect(Collectors.joining());
    }

    private static List<ClusterMarker> read(SnapshotStore store, String name) throws SnapshotException {
        try {
            return read(store.readText(name));
        } catch (DateTimeException e) {
            throw SnapshotException.ofDamagedText(name);
        }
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

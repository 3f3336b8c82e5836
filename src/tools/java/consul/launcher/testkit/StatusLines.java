package consul.launcher.testkit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// The status lines that a cluster's agents have logged so far, as CloudWatch Logs would have them.
public record StatusLines(List<JsonNode> events) {
    public static StatusLines of(LocalCluster cluster) {
        var json = new ObjectMapper();
        return new StatusLines(cluster.agents().stream()
                .flatMap(agent -> agent.log().lines())
                .filter(line -> line.startsWith("{") && line.endsWith("}"))
                .distinct()
                .map(line -> Unchecked.io(() -> json.readTree(line)))
                .toList());
    }

    /// The names of those alarms that the lines raise at a time.
    public Set<String> raised(List<Alarm> alarms, Instant time) {
        return alarms.stream()
                .filter(alarm -> alarm.isRaised(events, time))
                .map(Alarm::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}

package consul.launcher.testkit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/// An alarm of a template with its metric filter, evaluated by the rules of CloudWatch's user guide. It has no delay of
/// its own, and takes a minute without data as the alarm's `TreatMissingData` says.
///
/// @param name the section of the runbook that its description names
/// @param members those of the status line whose filters feed its metric
public record Alarm(
        String name,
        Set<String> members,
        String statistic,
        String comparison,
        double threshold,
        int minutes,
        String missing) {

    private static final Pattern FILTER = Pattern.compile("\\{ \\$\\.mark = \"([^\"]+)\" && \\$\\.(\\w+) > -100000 }");
    private static final Pattern SECTION = Pattern.compile("runbook\\.md#([a-z-]+)");

    /// What `check-examples` puts in the place of the stack's id.
    public static final String MARK = "aws::stackid";

    /// Those of `cluster.yaml`, in the order of their names. Synchronized, since the first call may install packages.
    public static synchronized List<Alarm> ofTemplate() {
        String json = Command.of(
                        "bin/lib/check-examples", "docs/examples/cluster.yaml", "resources", "AlarmTopic=topic")
                .allowingDownloads()
                .run(Duration.ofMinutes(5))
                .exits(0)
                .stdout();
        JsonNode stack = Unchecked.io(() -> new ObjectMapper().readTree(json));
        Map<String, Set<String>> membersByMetric = new HashMap<>();
        for (JsonNode filter : stack.findParents("FilterPattern")) {
            JsonNode metric = filter.requiredAt("/MetricTransformations/0");
            String member = memberOf(
                    MARK,
                    filter.get("FilterPattern").asText(),
                    metric.get("MetricValue").asText());
            membersByMetric
                    .computeIfAbsent(metric.get("MetricName").asText(), _ -> new HashSet<>())
                    .add(member);
        }
        return stack.findParents("AlarmDescription").stream()
                .map(alarm -> new Alarm(
                        sectionIn(alarm.get("AlarmDescription").asText()),
                        membersByMetric.getOrDefault(alarm.get("MetricName").asText(), Set.of()),
                        alarm.get("Statistic").asText(),
                        alarm.get("ComparisonOperator").asText(),
                        alarm.get("Threshold").asDouble(),
                        alarm.get("EvaluationPeriods").asInt()
                                * alarm.get("Period").asInt()
                                / 60,
                        alarm.get("TreatMissingData").asText()))
                .sorted(Comparator.comparing(Alarm::name))
                .toList();
    }

    /// The member of the status line that a filter takes.
    ///
    /// @throws AssertionError unless the filter takes one member from the lines with this mark
    public static String memberOf(String mark, String pattern, String value) {
        Matcher filter = FILTER.matcher(pattern);
        if (!filter.matches() || !filter.group(1).equals(mark) || !value.equals("$." + filter.group(2))) {
            throw new AssertionError("a filter that isn't understood: " + List.of(mark, pattern, value));
        }
        return filter.group(2);
    }

    public static String sectionIn(String description) {
        return SECTION.matcher(description).results().findFirst().orElseThrow().group(1);
    }

    /// @param events the lines of the log group that are JSON
    public boolean isRaised(List<JsonNode> events, Instant now) {
        Instant end = now.truncatedTo(ChronoUnit.MINUTES);
        return IntStream.rangeClosed(1, minutes)
                .mapToObj(back -> eventsOf(events, end.minus(back, ChronoUnit.MINUTES)))
                .allMatch(this::isBreachedBy);
    }

    private static List<JsonNode> eventsOf(List<JsonNode> events, Instant minute) {
        return events.stream()
                .filter(event -> event.has("mark"))
                .filter(event -> Instant.parse(event.path("@timestamp").asText())
                        .truncatedTo(ChronoUnit.MINUTES)
                        .equals(minute))
                .toList();
    }

    /// Whether a minute with these events counts towards the alarm.
    public boolean isBreachedBy(List<JsonNode> events) {
        return breaches(events.stream()
                .filter(event -> event.path("mark").asText().equals(MARK))
                .flatMap(event -> members.stream().map(event::path))
                .filter(JsonNode::isNumber)
                .mapToDouble(JsonNode::asDouble)
                .summaryStatistics());
    }

    private boolean breaches(DoubleSummaryStatistics values) {
        if (values.getCount() == 0) {
            return missing.equals("breaching");
        }
        double value = switch (statistic) {
            case "Maximum" -> values.getMax();
            case "Minimum" -> values.getMin();
            case "SampleCount" -> (double) values.getCount();
            default -> throw new AssertionError(statistic);
        };
        return switch (comparison) {
            case "LessThanThreshold" -> value < threshold;
            case "GreaterThanOrEqualToThreshold" -> value >= threshold;
            default -> throw new AssertionError(comparison);
        };
    }
}

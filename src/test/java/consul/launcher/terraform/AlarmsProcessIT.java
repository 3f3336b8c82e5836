package consul.launcher.terraform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.contract.Needs;
import consul.launcher.testkit.Alarm;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The alarms of the module, beside those of `cluster.yaml`, which the drill raises.
@Tag("slow")
@Needs({"botocore.py", "yaml.py"})
final class AlarmsProcessIT {

    @Test
    void areThoseOfTheTemplate() {
        AppliedModule module = AppliedModule.get();
        String mark = module.variable("server", "CONSUL_STATUS_LOG");
        Map<String, Set<String>> membersByMetric = new HashMap<>();
        for (JsonNode filter : module.resources().required("aws_cloudwatch_log_metric_filter.status")) {
            JsonNode metric = filter.requiredAt("/metric_transformation/0");
            String member = Alarm.memberOf(
                    mark, filter.get("pattern").asText(), metric.get("value").asText());
            membersByMetric
                    .computeIfAbsent(metric.get("name").asText(), _ -> new HashSet<>())
                    .add(member);
        }

        List<Alarm> alarms = module.resources()
                .required("aws_cloudwatch_metric_alarm.status")
                .valueStream()
                .map(resource -> alarm(resource, membersByMetric))
                .filter(alarm -> !alarm.members().isEmpty())
                .toList();

        assertEquals(7, alarms.size());
        assertEquals(Alarm.ofTemplate(), alarms);
    }

    @Test
    void eachNamesASectionOfTheRunbook() {
        String runbook = Unchecked.read(Path.of("docs/runbook.md")).toLowerCase(Locale.ROOT);

        for (Alarm alarm : Alarm.ofTemplate()) {
            assertTrue(runbook.contains("\n## " + alarm.name().replace('-', ' ') + "\n"), alarm::name);
        }
    }

    private static Alarm alarm(JsonNode resource, Map<String, Set<String>> membersByMetric) {
        return new Alarm(
                Alarm.sectionIn(resource.get("alarm_description").asText()),
                membersByMetric.getOrDefault(resource.get("metric_name").asText(), Set.of()),
                resource.get("statistic").asText(),
                resource.get("comparison_operator").asText(),
                resource.get("threshold").asDouble(),
                resource.get("evaluation_periods").asInt()
                        * resource.get("period").asInt()
                        / 60,
                resource.get("treat_missing_data").asText());
    }
}

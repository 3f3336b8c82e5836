package consul.launcher.terraform;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import consul.launcher.testkit.Alarm;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// The alarms of the module, beside those of `cluster.yaml`, which the drill raises.
final class AlarmsProcessIT {

    @Test
    void areThoseOfTheTemplate() {
        AppliedModule module = AppliedModule.get();
        String mark = module.variable("server", "CONSUL_STATUS_LOG");
        Set<String> metrics = new HashSet<>();
        for (JsonNode filter : module.resources().required("aws_cloudwatch_log_metric_filter.status")) {
            JsonNode metric = filter.requiredAt("/metric_transformation/0");
            metrics.add(Alarm.metricOf(
                    mark,
                    filter.get("pattern").asText(),
                    metric.get("name").asText(),
                    metric.get("value").asText()));
        }

        List<Alarm> alarms = module.resources()
                .required("aws_cloudwatch_metric_alarm.status")
                .valueStream()
                .map(AlarmsProcessIT::alarm)
                .filter(alarm -> metrics.contains(alarm.metric()))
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

    private static Alarm alarm(JsonNode resource) {
        return new Alarm(
                Alarm.sectionIn(resource.get("alarm_description").asText()),
                resource.get("metric_name").asText(),
                resource.get("statistic").asText(),
                resource.get("comparison_operator").asText(),
                resource.get("threshold").asDouble(),
                resource.get("evaluation_periods").asInt()
                        * resource.get("period").asInt()
                        / 60,
                resource.get("treat_missing_data").asText());
    }
}

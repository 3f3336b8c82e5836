package consul.launcher.drill.stage;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import consul.launcher.testkit.LocalAgent;
import consul.launcher.testkit.Unchecked;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// What the shipped task definition and service of a role say, as far as the drill plays it.
///
/// @param environment without the variables that name a cluster, since each scenario has its own
/// @param check the health check's line of shell
/// @param restartAttemptPeriod for how long a container must have run to be restarted
public record ServiceTemplate(
        Map<String, String> environment,
        String check,
        Duration interval,
        Duration timeout,
        Duration startPeriod,
        int retries,
        Duration stopTimeout,
        Duration restartAttemptPeriod,
        int minimumHealthyPercent) {

    private static final Set<String> OF_THE_CLUSTER =
            Set.of("TAG_KEY", "TAG_VALUE", "BOOTSTRAP_EXPECT", "CONSUL_AUTOSCALING_GROUP");

    /// Reads the examples that come with a launcher, so that each revision is played with its own.
    public static ServiceTemplate of(Path launcher, LocalAgent.Role role) {
        return of(launcher, role.name().toLowerCase(Locale.ROOT));
    }

    /// That of the standby client.
    public static ServiceTemplate ofStandby(Path launcher) {
        return of(launcher, "client-standby");
    }

    private static ServiceTemplate of(Path launcher, String example) {
        String name = "docs/examples/" + example;
        JsonNode container = read(launcher.resolveSibling(name + "-task.json")).requiredAt("/containerDefinitions/0");
        JsonNode service = read(launcher.resolveSibling(name + "-service.json"));

        Map<String, String> environment = new TreeMap<>();
        for (JsonNode variable : container.required("environment")) {
            environment.put(
                    variable.required("name").asText(),
                    variable.required("value").asText());
        }
        environment.keySet().removeAll(OF_THE_CLUSTER);
        JsonNode check = container.required("healthCheck");
        return new ServiceTemplate(
                environment,
                shellLine(check.required("command")),
                Duration.ofSeconds(check.required("interval").asInt()),
                Duration.ofSeconds(check.required("timeout").asInt()),
                Duration.ofSeconds(check.required("startPeriod").asInt()),
                check.required("retries").asInt(),
                Duration.ofSeconds(container.required("stopTimeout").asInt()),
                Duration.ofSeconds(container
                        .requiredAt("/restartPolicy/restartAttemptPeriod")
                        .asInt()),
                service.requiredAt("/deploymentConfiguration/minimumHealthyPercent")
                        .asInt());
    }

    /// The words behind `CMD` or `CMD-SHELL`. Those of the examples need no quotes.
    private static String shellLine(JsonNode command) {
        return command.valueStream().skip(1).map(JsonNode::asText).collect(Collectors.joining(" "));
    }

    private static JsonNode read(Path file) {
        return Unchecked.io(() -> new ObjectMapper().readTree(file.toFile()));
    }

    /// The same on a faster clock. The timeouts stay, since they are the time that real processes get.
    ServiceTemplate fasterBy(int factor) {
        return new ServiceTemplate(
                environment,
                check,
                interval.dividedBy(factor),
                timeout,
                startPeriod.dividedBy(factor),
                retries,
                stopTimeout,
                restartAttemptPeriod.dividedBy(factor),
                minimumHealthyPercent);
    }

    /// The same, but the check may fail for so many times as long before the task is replaced.
    public ServiceTemplate morePatientBy(int factor) {
        return new ServiceTemplate(
                environment,
                check,
                interval,
                timeout,
                startPeriod.multipliedBy(factor),
                retries * factor,
                stopTimeout,
                restartAttemptPeriod,
                minimumHealthyPercent);
    }

    /// The same times and rules for a task of the official script, which has none of the launcher's variables.
    public ServiceTemplate forScript(String scriptCheck) {
        return new ServiceTemplate(
                Map.of(),
                scriptCheck,
                interval,
                timeout,
                startPeriod,
                retries,
                stopTimeout,
                restartAttemptPeriod,
                minimumHealthyPercent);
    }

    /// The same for a service of one task, which a deployment may always stop.
    public ServiceTemplate forOneTask() {
        return new ServiceTemplate(
                environment, check, interval, timeout, startPeriod, retries, stopTimeout, restartAttemptPeriod, 0);
    }

    /// For how long the check of a task that was healthy may fail.
    public Duration patience() {
        return interval.multipliedBy(retries);
    }
}
